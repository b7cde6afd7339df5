#!/usr/bin/env bash
# Scripts that were written for etcdctl, under a link of that name: with ETCDCTL_COMPAT, and unchanged but for a warning without it.
# shellcheck disable=SC1091,SC2154,SC2034,SC2016 # the file below defines and reads the variables; the programs expand their own
set -euo pipefail
. "$(dirname "$0")/expect.sh"

start_cluster "$SCRATCH"
wait_until is_healthy --endpoints "$endpoints"
export ETCDCTL_ENDPOINTS=$endpoints ETCDCTL_COMMAND_TIMEOUT=30s
mkdir "$SCRATCH/bin"
link=$SCRATCH/bin/etcdctl
ln -s "$ETCDC" "$link"
etcdctl() { ETCDC=$link etcdc "$@"; }
# Runs the link with nothing in PATH but its own folder.
alone() { ETCDC='env' etcdc PATH="$SCRATCH/bin" "$link" "$@"; }

# What works on etcd's files names etcdutl if that is missing, whatever the flags.
alone snapshot restore backup --name m1 --data-dir=d; expect_code 1; expect_err_has "etcdutl snapshot restore"
alone -w table snapshot --skip-hash-check status backup; expect_code 1; expect_err_has "etcdutl snapshot status"
alone --data-dir d snapshot restore backup; expect_code 1; expect_err_has "etcdutl snapshot restore"

# With a version, etcdutl gets the command, without the flags that it would refuse, and decides the exit code.
printf '#!/bin/sh\nprintf "[%%s]" "$@"\nexit 7\n' >"$SCRATCH/bin/etcdutl"
chmod +x "$SCRATCH/bin/etcdutl"
alone snapshot status backup; expect_code 1; expect_err_has ETCDCTL_COMPAT
ETCDCTL_COMPAT=3.7 alone --compat none snapshot status backup; expect_code 1
alone --compat 3.4 --endpoints a:1 --user=ann:secret --debug snapshot status 'a backup' --cacert ca.pem -w table
expect_code 7; expect_out "[snapshot][status][a backup][-w][table]"
ETCDCTL_COMPAT=3.7 alone snapshot restore --data-dir d -- --key; expect_out "[snapshot][restore][--data-dir][d][--][--key]"
alone defrag --data-dir=d --compat=3.5; expect_out "[defrag][--data-dir=d]"
alone put snapshot restore; expect_code 0; expect_out OK
alone check perf; expect_code 1; expect_err_has "not offered"

# The program of a lock leaves the input of a loop alone.
rounds() {
    out=$(printf 'a\nb\nc\n' | while read -r line; do "$@" lock job -- sh -c 'echo "$0" $(cat)' "$line"; done 2>"$SCRATCH/err")
    err=$(<"$SCRATCH/err")
}
ETCDCTL_COMPAT=3.7 rounds "$link"; expect_out $'a\nb\nc'; expect_err ""
rounds "$link"; expect_out "a b c"; expect_err_has "Warning: the program can read stdin"
ETCDCTL_COMPAT=none rounds "$link"; expect_out "a b c"; expect_err ""
rounds "$ETCDC" ctl; expect_out "a b c"; expect_err ""
etcdctl lock job true </dev/null; expect_code 0; expect_err ""

# So does that of a watch, which its failure ends.
etcdctl --compat 3.7 watch snapshot --rev 1 -- sh -c 'echo "<$(cat)>"; exit 1' <<<input; expect_out_has "<>"
etcdctl watch snapshot --rev 1 -- sh -c 'echo "<$(cat)>"; exit 1' <<<input; expect_out_has "<input>"; expect_err_has ETCDCTL_COMPAT

# expect_leader_in FIELD COUNT
expect_leader_in() { [ "$(awk -F ', ' -v field="$1" '{ print $field, NF }' <<<"$out")" = "true $2" ] || fail "expected true in field $1 of $2"; }
for version in 3.4 3.5; do ETCDCTL_COMPAT=$version etcdctl endpoint status; expect_leader_in 5 10; expect_err ""; done
for version in 3.6 3.7 none; do etcdctl endpoint status --compat $version; expect_leader_in 9 16; expect_err ""; done
etcdctl endpoint status --compat 3.4 -w table; expect_out_has "| DB SIZE | IS LEADER |"
etcdctl endpoint status; expect_leader_in 9 16; expect_err_has "not field 5"
out=$("$link" endpoint status 2>&1); expect_leader_in 9 16
etcdctl endpoint status -w json; expect_err ""
etcdc ctl endpoint status; expect_leader_in 9 16; expect_err ""
ETCDCTL_COMPAT=3.3 etcdctl endpoint status; expect_code 4; expect_err_has "ETCDCTL_COMPAT cannot be '3.3'"

# A command waits for an etcd that starts after its first attempt.
kill_etcd 0
etcdctl --dial-timeout=30s put a b; expect_code 1; expect_err_has "cannot connect"; expect_err_has ETCDCTL_COMPAT
etcdctl endpoint health; expect_code 1; expect_err_has ETCDCTL_COMPAT
etcdctl --compat 3.7 --command-timeout=100ms put a b; expect_code 1; expect_err_has "Error: context deadline exceeded"
commands=("put a b" "endpoint health" "member list" "lock job true" defrag "snapshot save $SCRATCH/backup") waiting=()
for i in "${!commands[@]}"; do
    read -ra words <<<"${commands[$i]}"
    timeout 60 "$link" --compat 3.7 --debug --dial-timeout=30s "${words[@]}" >"$SCRATCH/waiting$i" 2>&1 &
    waiting+=($!)
    wait_until grep -qs "cannot connect" "$SCRATCH/waiting$i"
done
start_etcd 0
for i in "${!commands[@]}"; do wait "${waiting[$i]}" || fail "${commands[$i]} has not waited: $(tail -n 3 "$SCRATCH/waiting$i")"; done
