#!/usr/bin/env bash
# Three members, one of which is dead, then two: what health, get and members say.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

start_cluster "$SCRATCH" --members 3
export ETCD_ENDPOINTS=$endpoints
wait_until is_healthy

etcdc health; expect_code 0; expect_err ""; expect_out_has "3 of 3 members are healthy: a majority, reads and writes go on"
[ "$(grep -cE '^m[0-2]  healthy  http://127.0.0.1:[0-9]+  [0-9.]+ ms  version 3\.[0-9.]+  leader m[0-2]$' "$SCRATCH/out")" = 3 ] ||
    fail "expected a line for each member"
etcdc members; expect_code 0; [ "$(wc -l <"$SCRATCH/out")" = 3 ] || fail "expected three lines"
[ "$(grep -c '  leader$' "$SCRATCH/out")" = 1 ] || fail "expected one leader"
etcdc version; expect_code 0; expect_out_has "library  libetcd_client"; expect_out_has "cluster  3."
etcdc set /k v; expect_code 0
etcdc --protocol v3 set /leased/k v --ttl 3600; expect_code 0
etcdc --protocol v3 ls --long --quorum /leased; expect_code 0; expect_err ""

# A follower would pass a set on to its frozen leader. The set waits for the next one, and is written once.
etcdc members; expect_code 0
leader=$(sed -n 's/.* m\([0-2]\) .*  leader$/\1/p' "$SCRATCH/out")
freeze_etcd "$leader"
etcdc --endpoints "${client_urls[(leader + 1) % 3]},${client_urls[(leader + 2) % 3]}" --timeout 30 --json set /once v
thaw_etcd "$leader"
expect_code 0; [[ $out != *prevNode* ]] || fail "it was written twice"

wait_until is_healthy
freeze_etcd 1
# The others need a moment to elect, if it was the leader.
has_two() { etcdc health --timeout 3; [[ $out == *"2 of 3 members are healthy"* ]]; }
wait_until has_two
expect_code 8; expect_out_has "m1  UNREACHABLE"
# On 3.5 a new client gives the frozen member a second, so the list of members comes too late. The others are still checked.
has_two_in_a_second() { etcdc health --timeout 1; [[ $out == *"2 of 3 "* ]]; }
wait_until has_two_in_a_second
expect_code 8; [[ $err != *"majority is lost"* ]] || fail "expected a majority"
thaw_etcd 1

kill_etcd 1
dead=${client_urls[1]}
wait_until has_two
expect_code 8; expect_out_has "m1  UNREACHABLE  $dead  cannot connect to $dead: Connection refused"
expect_out_has "2 of 3 members are healthy: a majority, reads and writes go on"
etcdc --json health; expect_code 8; expect_json "$SCRATCH/out"
[ "$(grep -c '"reachable":false,"healthy":false,"reason":"cannot connect' "$SCRATCH/out")" = 1 ] || fail "expected one that is not reachable"

# The first endpoint is chosen at random: in the end the dead one is met, and named, and the value comes all the same.
has_met_the_dead() {
    etcdc get /k; expect_code 0; expect_out v
    # On 3.5 it also warns that the dead member could serve v2.
    [ -z "$err" ] || expect_err_has "$dead"
    [[ $err == *"etcdc: warning: endpoint $dead failed: cannot connect"* ]]
}
wait_until has_met_the_dead

kill_etcd 2
has_one() { etcdc health --timeout 1; [[ $out == *"NO MAJORITY"* ]]; }
wait_until has_one
expect_code 8
etcdc get --stale /k; expect_code 0; expect_out v
for command in get ls "get --quorum" "migrate --dry-run"; do
    # shellcheck disable=SC2086 # a command can have several words
    etcdc $command /k --timeout 1; [ "$code" = 5 ] || [ "$code" = 4 ] || fail "expected the exit code 4 or 5"
done
etcdc ctl member list --command-timeout 1s; expect_code 1
etcdc ctl member list --consistency s; expect_code 0; expect_out_has m2

# Only a leader knows a TTL over v3, so each output that shows one says that it is a guess.
at_survivor() { etcdc --endpoints "${client_urls[0]}" --protocol v3 --timeout 1 --stale "$@"; expect_code 0; }
at_survivor ls --json /leased; expect_out_has '"ttlIsGuessed":true'; expect_json "$SCRATCH/out"
at_survivor ls --long /leased; expect_err_has "some are guesses"
at_survivor get --json /leased/k; expect_out_has '"ttlIsGuessed":true'
at_survivor get -v /leased/k; expect_err_has "(a guess)"

kill_etcd 0
etcdc health; expect_code 4; expect_out_has "0 of 3 endpoints are healthy"; expect_err_has "none of 3 endpoints answered"
etcdc get /k; expect_code 4; expect_out ""; expect_err_has "etcdc: get /k: "
etcdc -v get /k; expect_code 4; for i in 0 1 2; do expect_err_has "endpoint #$i: cannot connect to http://127.0.0.1:"; done
etcdc members; expect_code 4
etcdc version; expect_code 4; expect_out_has "library  libetcd_client"
etcdc set /k w; expect_code 4
ETCD_ENDPOINTS='' etcdc --endpoints http://127.0.0.1:1 get /k; expect_code 4
