#!/usr/bin/env bash
# What `etcdc migrate` asks of its source and of the system, and what it tells about a job that it cannot do.
# shellcheck disable=SC2154 # start_cluster sets endpoints and initial_cluster, and choose_port sets port
set -euo pipefail
# shellcheck source=cli/tests/migration/sides.sh
. "$(dirname "$0")/migration/sides.sh"
helpers=$(dirname "$0")/migration

# A path that exists on neither side is not verified, whether it is hidden or lies in another one.
v2 set /app/name shop
migrate 0 /app
migrate 3 --verify /app /_coreos.cmo
expect_finding "on neither side" /_coreos.cmo
migrate 3 --verify /app /app/nmae
expect_finding "on neither side" /app/nmae
migrate 0 --verify /app /app/name

# After a rehearsal whose copies were deleted, the summary tells that something is left out.
v3 rm --recursive /app
migrate 0 /app
expect_out_has "newer over v3: 2."
migrate 0 /app --json
expect_out_has '"newer":2'

# The destination's first answer is two seconds late. That is a real part of a short TTL only.
fill PUT '/keys/subnets/{}' 200 'value={}&ttl=86400'
v2 set /subnets/brief brief --ttl 15
python3 "$helpers/count.py" "$endpoints" "$SCRATCH/requests" >"$SCRATCH/source" &
pids[1]=$!
python3 "$helpers/relay.py" "$ETCD_ENDPOINTS" etcdc-migrate/ sleep 2 >"$SCRATCH/destination" &
pids[2]=$!
wait_until test -s "$SCRATCH/source"
wait_until test -s "$SCRATCH/destination"
etcdc migrate --endpoints "$(<"$SCRATCH/source")" --to "$(<"$SCRATCH/destination")" /subnets
expect_code 0
expect grep -q /subnets/brief "$SCRATCH/requests"
expect test "$(grep -c '/subnets/[0-9]' "$SCRATCH/requests")" = 0
kill_etcd 1
kill_etcd 2

# A follower raises its limit of open files as far as it may, and otherwise does not begin.
fill PUT '/keys/_{}' 100
(
    ulimit -Sn 64
    exec "$ETCDC" migrate "${sides[@]}" --follow /_{0..99}
) >"$SCRATCH/follower" 2>&1 &
pids[1]=$!
wait_until grep -qs Following "$SCRATCH/follower"
fill PUT '/keys/_{}' 100 value=new
wait_until has /_ "$(printf 'new %.0s' {1..99})new"
kill_etcd 1
(
    ulimit -n 64
    migrate 2 --follow /_{0..99}
    expect_err_has "ulimit -n"
)

# Like etcd 2.3, the proxy of v2 serves no v3.
choose_port
"$run_etcd" --proxy on --data-dir "$SCRATCH/proxy" --initial-cluster "$initial_cluster" --listen-client-urls "http://127.0.0.1:$port" 2>/dev/null &
pids[1]=$!
is_proxy_ready() { "$ETCDC" --endpoints "http://127.0.0.1:$port" --protocol v2 ls >/dev/null 2>&1; }
wait_until is_proxy_ready
etcdc migrate --endpoints "http://127.0.0.1:$port" /app
expect_code 4
expect_err_has "with --to"
expect test "${err/listen-client-http-urls/}" = "$err"
kill_etcd 1

# A dry run tells the size, and a run that fills the quota says what has to come before another.
for number in {1..16}; do v2 set "/large/$number" - < <(head -c 500000 /dev/zero | tr '\0' x); done
migrate 0 /large --dry-run
bytes=$(sed -n 's/.* needs about \([0-9]*\) bytes.*/\1/p' <<<"$out")
expect test "$bytes" -gt 8000000
expect test "$bytes" -lt 12000000
migrate 0 /large --dry-run --json
expect_out_has "\"bytes\":$bytes}"
kill_etcd 0
# etcd counts what it has stored only at its next commit, so a quick run can exceed any quota that has room for one value.
start_etcd 0 --quota-backend-bytes 400000
wait_until cluster_is_healthy
etcdc migrate --endpoints "$endpoints" /large
expect_code 9
expect_err_has "alarm disarm"
