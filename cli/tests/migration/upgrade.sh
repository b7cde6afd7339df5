#!/usr/bin/env bash
# upgrade.sh ORIGINAL OURS: steps 2 to 10 of docs/guide/migrating.md, on three members. The arguments are one program, built with Go's
# v2 client and with its replacement. Beside it runs plain.py, which takes the other way of step 6, through a gateway.
# shellcheck disable=SC2154 # start_cluster sets endpoints and client_urls, and choose_port sets port
set -euo pipefail
# shellcheck source=cli/tests/expect.sh
. "$(dirname "$0")/../expect.sh"
original=$1 ours=$2
guide=$(dirname "$0")/../../../docs/guide/migrating.md
members=(0 1 2) writer=3 follower=4 plain=5 gateway=6

export ETCD_TEST_SERVER=3.5 ETCD_CLIENT_SETTINGS=protocol=v3
start_cluster "$SCRATCH" --members 3 --auto-compaction-retention 1h
export ETCD_ENDPOINTS=$endpoints

stop() {
    kill -TERM "${pids[$1]}"
    wait "${pids[$1]}" || fail "process $1 has failed; migrate has said: $(cat "$SCRATCH/follower")"
    unset "pids[$1]"
}
restart_members() {
    for member in "${members[@]}"; do
        kill -TERM "${pids[member]}"
        wait "${pids[member]}" || true
        start_etcd "$member" "$@"
        wait_until cluster_is_healthy
    done
}
rounds() { tail -n 1 "$SCRATCH/rounds"; }
has_rounds() { [ "$(rounds)" -ge "$1" ]; }
await_rounds() { wait_until has_rounds $(($(rounds) + $1)); }
write_with() { "$1" "$endpoints" write >>"$SCRATCH/rounds" & pids[writer]=$!; }
is_verified() { etcdc migrate --verify / "${hidden[@]}"; [ "$code" = 0 ]; }
has_snapshot_after() {
    local snapshots=("$SCRATCH/m$1.etcd"/member/snap/*.snap)
    [[ ${snapshots[-1]} =~ -([0-9a-f]{16})\.snap$ ]] && ((16#${BASH_REMATCH[1]} >= $2))
}
snapshot_members() {
    local index member
    index=$("$ETCDC" ctl endpoint status -w fields | sed -n 's/^"RaftIndex" : //p' | sort -n | tail -n 1)
    restart_members --snapshot-count 1 "$@"
    for member in "${members[@]}"; do wait_until has_snapshot_after "$member" "$index"; done
}
# do_step NUMBER: runs the commands that the guide shows for it.
do_step() {
    local commands
    commands=$(sed -n "/^$1\. /,/^\`\`\`\$/p" "$guide" | sed '1,/^```sh$/d; $d')
    (cd "$SCRATCH" && PATH=${ETCDC%/*}:$PATH bash -euo pipefail -c "${commands//\/var\/lib\/etcd/m0.etcd}") || fail "step $1 has failed"
}
runs_version() {
    etcdc --endpoints "${client_urls[$1]}" version --json
    grep -qE "luster\":\"$2" <<<"$out"
}
counted() { tail -n 1 "$SCRATCH/counted"; }
has_counted() { [ "$(counted)" -ge "$1" ]; }
await_counting() { wait_until has_counted $(($(counted) + 20)); }
count_at() { python3 "$(dirname "$0")/plain.py" "$1" "$(counted)" >>"$SCRATCH/counted" & pids[plain]=$!; }
# Without the setting, because the gateway has to choose v3 by itself while the members still serve v2.
start_gateway() { env -u ETCD_CLIENT_SETTINGS "$ETCDC" serve-v2 --listen "$gateway_address" & pids[gateway]=$!; }
is_leader() {
    local status
    status=$("$ETCDC" --endpoints "${client_urls[$1]}" ctl endpoint status -w fields)
    [ "$(sed -n 's/^"Leader" : //p' <<<"$status")" = "$(sed -n 's/^"MemberID" : //p' <<<"$status")" ]
}
# Sets $leader.
find_leader() {
    for leader in "${members[@]}"; do
        if is_leader "$leader"; then return 0; fi
    done
    return 1
}
count_through_faults() {
    wait_until find_leader
    kill_etcd "$leader"
    await_counting
    start_etcd "$leader"
    wait_until cluster_is_healthy

    stop $gateway
    start_gateway
    await_counting

    # A kill also cuts a write that is under way.
    kill_etcd $gateway
    start_gateway
    await_counting
}

restart_members --enable-v2=true
echo 0 >"$SCRATCH/rounds"
write_with "$original"
await_rounds 20
stop $writer
# While a v2 key has a TTL, the leader writes v2 entries to the log, with which 3.6 does not start.
etcdc --protocol v2 set --ttl 86400 /_locks/nightly holder; expect_code 0

snapshot_members --enable-v2=true
do_step 2
mapfile -t hidden <"$SCRATCH/hidden.txt"
restart_members --enable-v2=true
write_with "$original"
echo 0 >"$SCRATCH/counted"
count_at "${client_urls[0]}"
await_rounds 100

etcdc migrate --dry-run; expect_code 7; expect_out_has /app/queue/
"$ETCDC" migrate --follow --renumber / "${hidden[@]}" >"$SCRATCH/follower" 2>&1 & pids[follower]=$!
wait_until grep -qs Following "$SCRATCH/follower"
for _ in 1 2 3; do await_rounds 100; done
await_counting

stop $writer
stop $plain
wait_until is_verified
choose_port
gateway_address=127.0.0.1:$port
start_gateway
count_at "http://$gateway_address"
write_with "$ours"
await_rounds 50
await_counting
stop $follower
await_rounds 20
stop $writer

do_step 8
etcdc --protocol v2 ls --quorum; expect_code 0; expect_out ""
snapshot_members

for ETCD_TEST_SERVER in 3.6 3.7; do
    restart_members
    for member in "${members[@]}"; do wait_until runs_version "$member" $ETCD_TEST_SERVER; done
    "$ours" "$endpoints" check "$(rounds)"
    etcdc get /_locks/nightly; expect_out holder
    write_with "$ours"
    await_rounds 20
    stop $writer
    "$ours" "$endpoints" check "$(rounds)"
    echo "etcd $ETCD_TEST_SERVER has every key of $(rounds) rounds."
    count_through_faults
done

stop $plain
etcdc get /app/plain/counter; expect_out "$(counted)"
echo "The program behind the gateway has counted to $(counted), and has seen every change."
