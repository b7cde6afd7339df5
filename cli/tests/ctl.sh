#!/usr/bin/env bash
# What `etcdc ctl` does beyond etcdctl, or what needs a server of its own: lost locks, outages, alarms, progress.
# shellcheck disable=SC1091,SC2154,SC2016 # the file below defines the variables; the programs expand their own
set -euo pipefail
. "$(dirname "$0")/expect.sh"

start_cluster "$SCRATCH" --quota-backend-bytes 1000000
export ETCDCTL_ENDPOINTS=$endpoints ETCDCTL_COMMAND_TIMEOUT=30s
wait_until is_healthy --endpoints "$endpoints"
has_entries() { [ "$("$ETCDC" ctl get job/ --prefix --keys-only | grep -c .)" = "$1" ]; }
exit_code_of() { code=0; wait "$1" || code=$?; }

# Flags may precede "ctl", and win over variables.
ETCDCTL_ENDPOINTS=127.0.0.1:1 etcdc --endpoints "$endpoints" ctl put a 1; expect_code 0; expect_out OK
etcdc ctl put a 2 -w table; expect_code 4
etcdc ctl txn <<<$'\nput a "2\n\n'; expect_code 3; expect_err_has "line 2 of the transaction"
ETCDCTL_API=2 etcdc ctl del a; expect_code 1
etcdc ctl get a --print-value-only; expect_out 1
etcdc ctl get a --pasword=secret; expect_code 1; [[ $err != *secret* ]] || fail "the message has the password"
etcdc ctl get a --dial-timeout 5; expect_code 1; expect_err_has "not a duration"
etcdc ctl get a --endpoints ''; expect_code 128
# The first endpoint is valid, so the error is about the second, and nothing is sent.
etcdc ctl get a --endpoints no-port.invalid,bad:port; expect_code 128; expect_err_has "'bad:"
# An abbreviation must fit only one command.
etcdc ctl comp 1; expect_code 1
etcdc ctl compl bash; expect_code 0; expect_out_has "complete "
etcdc ctl lease grant --help; expect_code 0; expect_out_has "lease grant SECONDS"

# Advice names commands and flags, and keeps etcd's text.
etcdc ctl member remove abc; expect_code 1; expect_err_has "Error: etcdserver: member not found"; expect_err_has "; etcdc ctl member list shows"
etcdc ctl user get nobody; expect_code 1; expect_err_has "Error: etcdserver: user name not found"; expect_err_has "; etcdc ctl user list shows"

etcdc ctl txn <<<$'\nput a 2\nput a b c\n\n'; expect_code 128; expect_err_has "line 3 of the transaction: put takes KEY [VALUE]"

# A bad variable is named.
ETCDCTL_ENDPOINTS='' ETCD_ENDPOINTS=${endpoints#http://} etcdc ctl endpoint health; expect_code 0
[[ $out == "${endpoints#http://} is healthy"* ]] || fail "expected the endpoint as it was written"
for case in DIAL_TIMEOUT=5/1 INSECURE_TRANSPORT=perhaps/1 HEX=perhaps/1 MAX_RECV_BYTES=many/1 WRITE_OUT=yaml/4 CACERT=none.pem/128 \
    KEY=key.pem/128 ENDPOINTS=bad:port/128 "ENDPOINTS=ann:secret@${endpoints#http://}/128" \
    'API="2"/128' $'USER=secret\r/128' 'USER= secret/128' $'USER=\ufeffsecret/128' 'AUTH_JWT_TOKEN=secret # ours/128'; do
    (export "ETCDCTL_${case%/*}"; etcdc ctl get a; expect_code "${case##*/}"; expect_err_has "Error: ETCDCTL_${case%%=*}"
        [[ $err != *secret* ]] || fail "the message has the password")
done

# The exit code depends on the kind of flag. These names are refused before any lookup.
etcdc ctl get a --discovery-srv .; expect_code 1; expect_err_has "Error: --discovery-srv"
etcdc ctl get a --discovery-srv a.invalid --discovery-srv-name b.c; expect_code 1; expect_err_has "has a dot"
etcdc ctl get a --command-timeout 5 --endpoints bad:port; expect_code 1; expect_err_has "Error: --command-timeout"
etcdc ctl get a --command-timeout 5s --endpoints bad:port; expect_code 128; expect_err_has "Error: --endpoints"
etcdc ctl get a --key key.pem --dial-timeout 5; expect_code 1; expect_err_has "Error: --dial-timeout"
etcdc ctl get a --endpoints ,; expect_code 128; expect_err_has "Error: --endpoints"
etcdc ctl get a --cacert <(echo junk) --dial-timeout 1s; expect_code 128; expect_err_has "Error: --cacert"

# The library refuses an empty name by itself, and scripts know etcd's words for that.
etcdc ctl put '' 1; expect_code 1; expect_err_has "Error: etcdserver: key is not provided"
etcdc ctl txn <<<$'\ndel ""\n\n'; expect_code 1; expect_err_has "etcdserver: key is not provided"
etcdc ctl user delete ''; expect_code 1; expect_err_has "Error: etcdserver: user name is empty"
etcdc ctl role add ''; expect_code 1; expect_err_has "Error: etcdserver: role name is empty"

# A value is what was typed, in any letter case. A switch takes the words of the library.
ETCDCTL_INSECURE_SKIP_TLS_VERIFY=no ETCDCTL_HEX=Off etcdc ctl get a --print-value-only=YES; expect_code 0; expect_out 1
etcdc ctl get a -w JSON --max-recv-bytes 1MiB; expect_code 0; expect_out_has '"count":1'
etcdc ctl del a --prefix='"true"'; expect_code 1; expect_err_has "--prefix takes true or false"
etcdc ctl get a -w $'json\r'; expect_code 4; expect_err_has "--write-out cannot be 'json\x0d'"
etcdc ctl get a --limit ' 1'; expect_code 1; expect_err_has "--limit: ' 1'"
etcdc ctl get a --max-recv-bytes 1B; expect_code 1
etcdc ctl get a --max-recv-bytes 0; expect_code 0
etcdc ctl get a --prefix=; expect_code 1; expect_err_has "takes true or false"
for list in "\"$endpoints\"" "$endpoints $endpoints" "$endpoints,"; do
    etcdc ctl endpoint health --endpoints "$list"; expect_code 128; expect_err_has "Error: --endpoints"
done
ETCDCTL_ENDPOINTS=$endpoints, etcdc ctl get a; expect_code 128; expect_err_has "Error: ETCDCTL_ENDPOINTS"
etcdc ctl endpoint health --endpoints "$endpoints , $endpoints"; expect_code 0
etcdc ctl member add new --learner --peer-urls 'http://127.0.0.1:1 http://127.0.0.1:2'; expect_code 1
for scheme in '' http://; do
    etcdc ctl endpoint health --endpoints "${scheme}[127.0.0.1]:${endpoints##*:}"; expect_code 0
done

# A transaction loses the spaces of Unicode around its lines, and says when text is left over.
etcdc ctl txn <<<$'\u00a0\n\u3000put spaced v\u00a0w\u00a0\nput quoted "v\u00a0"\n\n\n \n'; expect_code 0; expect_err ""
etcdc ctl get spaced --print-value-only; expect_out $'v\u00a0w'
etcdc ctl get quoted --print-value-only; expect_out $'v\u00a0'
etcdc ctl txn <<<$'ver("z") = "1"\n\n\nput shifted yes\n\nput shifted no\n'; expect_code 3; expect_err_has "text after line 5"
etcdc ctl get shifted; expect_out ""
# Looking for that text does not wait for a writer that is still there.
mkfifo "$SCRATCH/open"
{ printf '\n\n\n' >&0; etcdc ctl txn; } <>"$SCRATCH/open"; expect_code 0; expect_err ""

# A waiter that is interrupted leaves the queue, and a holder that loses its lock stops its program.
"$ETCDC" ctl lock job --ttl 60 -- sh -c 'echo "$ETCD_LOCK_KEY"; exec sleep 600' >"$SCRATCH/held" 2>"$SCRATCH/holder" &
holder=$!
wait_until test -s "$SCRATCH/held"
"$ETCDC" ctl lock job --ttl 60 true 2>/dev/null &
wait_until has_entries 2
kill $!; exit_code_of $!; expect_code 1
has_entries 1 || fail "the waiter's entry is left"
etcdc ctl del "$(<"$SCRATCH/held")"; expect_out 1
wait_until grep -q lost "$SCRATCH/holder"
exit_code_of $holder; expect_code 1

# A watch waits for a future revision, and outlives its server.
revision=$("$ETCDC" ctl get a -w fields | sed -n 's/^"Revision" : //p')
"$ETCDC" ctl watch w --rev $((revision + 2)) >"$SCRATCH/watched" 2>/dev/null &
watch=$!
etcdc ctl put w early; etcdc ctl put w first
wait_until grep -q first "$SCRATCH/watched"
kill_etcd 0; start_etcd 0
wait_until is_healthy --endpoints "$endpoints"
etcdc ctl put w second
wait_until grep -q second "$SCRATCH/watched"
kill $watch
out=$(xargs <"$SCRATCH/watched"); expect_out "PUT w first PUT w second"

# Progress is shown only on a terminal.
on_terminal() { out=$(TERM=xterm python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$ETCDC" ctl "$@" </dev/null); }
on_terminal snapshot save "$SCRATCH/backup"; expect_out_has "(100 %)"
on_terminal defrag; expect_out_has "(1 of 1)"
etcdc ctl snapshot save "$SCRATCH/backup"; expect_code 0; expect_err ""

# A timeout that is given also limits defrag.
freeze_etcd 0
ETCDCTL_COMMAND_TIMEOUT=100ms etcdc ctl defrag; expect_code 1; expect_err_has "context deadline exceeded"
thaw_etcd 0

etcdc ctl endpoint status --endpoints "127.0.0.1:1,$endpoints"; expect_code 1; expect_out_has "$endpoints, "; expect_err_has "127.0.0.1:1"
etcdc ctl put large < <(head -c 1200000 /dev/zero); expect_code 1; expect_err_has "database space exceeded"
etcdc ctl endpoint health; expect_code 1; expect_err_has "Active Alarm(s): NOSPACE"
etcdc ctl alarm list -w json; expect_out_has '"alarm":1}]'
etcdc ctl alarm disarm; expect_out_has " alarm:NOSPACE"
etcdc ctl endpoint health; expect_code 0
