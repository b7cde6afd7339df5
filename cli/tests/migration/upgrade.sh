#!/usr/bin/env bash
# upgrade.sh ORIGINAL OURS: steps 3 to 10 of docs/guide/migrating.md, on three members. The arguments are one program, built with Go's
# v2 client and with its replacement.
# shellcheck disable=SC2154 # start_cluster sets endpoints and client_urls
set -euo pipefail
# shellcheck source=cli/tests/expect.sh
. "$(dirname "$0")/../expect.sh"
original=$1 ours=$2
members=(0 1 2) writer=3 follower=4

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
is_verified() { etcdc migrate --verify / /app/_rounds; [ "$code" = 0 ]; }
has_snapshot_after() {
    local snapshots=("$SCRATCH/m$1.etcd"/member/snap/*.snap)
    [[ ${snapshots[-1]} =~ -([0-9a-f]{16})\.snap$ ]] && ((16#${BASH_REMATCH[1]} >= $2))
}
runs_version() {
    etcdc --endpoints "${client_urls[$1]}" version --json
    grep -qE "luster\":\"$2" <<<"$out"
}

restart_members --enable-v2=true
echo 0 >"$SCRATCH/rounds"
write_with "$original"
await_rounds 100

etcdc migrate --dry-run; expect_code 7; expect_out_has /app/queue/
"$ETCDC" migrate --follow --renumber / /app/_rounds >"$SCRATCH/follower" 2>&1 & pids[follower]=$!
wait_until grep -qs Following "$SCRATCH/follower"
for _ in 1 2 3; do await_rounds 100; done

stop $writer
wait_until is_verified
write_with "$ours"
await_rounds 50
stop $follower
await_rounds 20
stop $writer

etcdc ctl del --prefix etcdc-migrate/; expect_code 0
etcdc --protocol v2 rm --recursive /app; expect_code 0
etcdc --protocol v2 ls --quorum; expect_code 0; expect_out ""

deleted_at=$("$ETCDC" ctl endpoint status -w fields | sed -n 's/^"RaftIndex" : //p' | sort -n | tail -n 1)
restart_members --snapshot-count 1
for member in "${members[@]}"; do wait_until has_snapshot_after "$member" "$deleted_at"; done

for ETCD_TEST_SERVER in 3.6 3.7; do
    restart_members
    for member in "${members[@]}"; do wait_until runs_version "$member" $ETCD_TEST_SERVER; done
    "$ours" "$endpoints" check "$(rounds)"
    write_with "$ours"
    await_rounds 20
    stop $writer
    "$ours" "$endpoints" check "$(rounds)"
    echo "etcd $ETCD_TEST_SERVER has every key of $(rounds) rounds."
done
