#!/usr/bin/env bash
# Members that are not healthy for reasons which stop no write, or writes alone: what health says of the cluster.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

# ask PATH BODY: of the gateway to v3.
ask() {
    python3 -c 'import sys, urllib.request; urllib.request.urlopen(sys.argv[1], sys.argv[2].encode(), 10).read()' "$endpoints/v3/$1" "$2"
}
# The members' state is known a moment after the change.
says() { etcdc health; [[ $out == *"$1"* ]]; }

stranger=$ETCD_ENDPOINTS
start_cluster "$SCRATCH"
export ETCD_ENDPOINTS=$endpoints
wait_until is_healthy
ask cluster/member/add '{"peerURLs": ["http://127.0.0.1:1"], "isLearner": true}'
wait_until says "1 of 2 members are healthy: reads and writes go on all the same"
expect_code 8

ask maintenance/alarm '{"action": "ACTIVATE", "alarm": "NOSPACE"}'
wait_until says "0 of 2 members are healthy: $(by_api "reads and writes go on all the same" "the alarm NOSPACE is on, writes fail and reads go on")"
expect_code 8; expect_err ""
ask maintenance/alarm '{"action": "DEACTIVATE", "alarm": "NOSPACE"}'
wait_until says "1 of 2"

# The URL that it advertises is unreachable from here.
kill_etcd 0
start_etcd 0 --advertise-client-urls http://127.0.0.1:1
wait_until says "m0  UNREACHABLE  http://127.0.0.1:1"
expect_code 8; expect_out_has "0 of 2 members are healthy: reads and writes go on all the same"

# Another cluster does not speak for it. with-etcd has started one.
kill_etcd 0
start_etcd 0 --advertise-client-urls "$stranger"
wait_until says "m0  UNREACHABLE  $stranger  another cluster listens at the address that it advertises"
expect_code 8; expect_out_has "0 of 2 members are healthy: reads and writes go on all the same"

# The health check writes nothing.
etcdc get /_etcdc_health; expect_code 1
