#!/usr/bin/env bash
# What `etcdc migrate` needs for many directories with a TTL, and for many hidden paths.
set -euo pipefail
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

# The gets and transactions that the destination has had. Each lease takes requests of its own, as that of a file does.
requests() {
    curl --silent --fail --noproxy '*' "$ETCD_ENDPOINTS/metrics" |
        awk '/^grpc_server_started_total.*"etcdserverpb.KV"/ { sum += $2 } END { print sum }'
}
# carry_in_batches MOST_REQUESTS
carry_in_batches() {
    local before used
    before=$(requests)
    carry 0 /services
    used=$(($(requests) - before))
    ((used > 0 && used <= $1)) || fail "it has sent $used requests"
}
expect_leases() {
    expect test "$(leases /services/ | wc -w)" = 101
    for number in 0 57 99; do
        expect is_on_one_lease /services/$number/instance/
        expect lasts /services/$number/instance/host "$1" "$2"
    done
}
set_ttls() { fill PUT '/keys/services/{}/instance' 100 "dir=true&prevExist=true&refresh=true&ttl=$1"; }

# The directories share their requests when they are copied, when they get a longer TTL, and when they are renewed in place.
fill PUT '/keys/services/{}/instance' 100 'dir=true&ttl=500'
fill PUT '/keys/services/{}/instance/host' 100
carry_in_batches 80
expect_out_has "301 copied"
expect_leases 400 500
set_ttls 900
carry_in_batches 80
expect_leases 800 900
before=$(leases /services/)
wait_until lasts /services/99/instance/ 800 880
set_ttls 890
# A read proves each renewal, and those go side by side.
carry_in_batches 180
expect lasts /services/99/instance/host 881 900
expect test "$(leases /services/)" = "$before"
carry 0 /services --verify

# One that cannot get its TTL does not keep the others in its request from theirs.
v3 set /services/7/instance/theirs theirs
set_ttls 200
carry 7 /services
expect_finding "TTL left out" /services/7/instance/
expect lasts /services/7/instance/theirs 700 900
expect_leases 100 200

# processor_time COUNT: the milliseconds that it takes to compare so many hidden paths.
processor_time() {
    local paths TIMEFORMAT=%3U
    mapfile -t paths < <(seq -f '/skydns/%g/_tcp' 0 $(($1 - 1)))
    { time "$ETCDC" migrate "${sides[@]}" --verify /skydns "${paths[@]}" >/dev/null; } 2>&1 | tr -d .
}
fill PUT '/keys/skydns/{}/_tcp' 400
migrate 0 /skydns /skydns/{0..399}/_tcp
few=$(processor_time 50)
many=$(processor_time 400)
expect test $((10#$many)) -le $((16 * 10#$few))
