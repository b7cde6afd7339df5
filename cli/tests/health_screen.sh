#!/usr/bin/env bash
# What a terminal of 80 columns gets from health, the hint about the two APIs, and no control codes.
set -euo pipefail
here=$(dirname "$0")
. "$here/expect.sh"

program=$ETCDC
on_terminal() { NO_COLOR=1 ETCDC=python3 etcdc "$here/terminal.py" "$program" "$@"; }
has_line() { grep -qE "^$1\$" <<<"$out"; }
expect_line() { has_line "$1" || fail "expected the line: $1"; }
# shows LINE [OPTION...]
shows() {
    on_terminal health "${@:2}"
    has_line "$1" || return 1
    [ "$(wc -L <<<"$out")" -le 80 ] || fail "expected at most 80 columns"
}
ctl() { etcdc ctl --endpoints "${client_urls[0]}" "$@"; expect_code 0; }
# Each is a Raft entry of its own.
send_1000_puts() {
    python3 - "${client_urls[0]#http://}" <<'END'
import http.client, sys
connections = [http.client.HTTPConnection(sys.argv[1], timeout=30) for _ in range(100)]
for _ in range(10):
    for connection in connections: connection.request("POST", "/v3/kv/put", '{"key": "aw=="}')
    for connection in connections: connection.getresponse().read()
END
}
figures='3\.[0-9.]+ +[0-9.]+ ms' size='[0-9.]+ [kM]B'

on_terminal ls; expect_code 0; expect_out_has "only the tree of the keys API"
on_terminal get greeting; expect_code 1; expect_out_has "only the tree of the keys API"
etcdc ls; expect_out ""; expect_err ""
etcdc --protocol v3 set /k v; expect_code 0
etcdc get /k; expect_code "$(by_api 1 0)"
etcdc --protocol v3 set /codes $'\u009b\u202e \x9b \u00db'
on_terminal --protocol v3 ls /codes --long; expect_out_has '\xc2\x9b\xe2\x80\xae \x9b Û'
etcdc --protocol v3 mk $'/\e\u009b\u202e'; expect_code 0
on_terminal --protocol v3 get $'/\e\u009b\u202e'; expect_code 7; expect_out_has '/\x1b\xc2\x9b\xe2\x80\xae: it is a directory'
on_terminal --protocol v3 watch /codes --after 1 --count 1 --json; expect_out_has '\u009b\u202e'
wait_until shows "The cluster is healthy: reads and writes work."
expect_code 0; expect_line "m0 +healthy +leader +$figures +[0-9]+ +$size.*"

# Older releases have no quota in their status, and tell it without a login.
"$here/../../scripts/etcd-version" 3.7 >/dev/null || exit $(($? != 3))
export ETCD_TEST_SERVER=3.7
quick=(--unsafe-no-fsync --bcrypt-cost 4 --heartbeat-interval 50 --election-timeout 500)
start_cluster "$SCRATCH" "${quick[@]}" --quota-backend-bytes 1000000
export ETCD_ENDPOINTS=$endpoints

# The learner does not listen at its peer URL, so it is cut off when the leader stops listening at its own.
name=$'x\e[2J\u202e'$(printf '\u65e5%.0s' {1..50})
choose_port; client_urls[1]=http://127.0.0.1:$port
choose_port; health_ports[1]=$port
choose_port; peer_urls[1]=http://127.0.0.1:$port
ctl member add learner --learner --peer-urls "${peer_urls[1]}"
wait_until shows "[0-9a-f]+: it was added, and has never started"
start_etcd 1 --name "$name" --initial-cluster "$initial_cluster,$name=${peer_urls[1]}" --initial-cluster-state existing \
    --listen-peer-urls http://127.0.0.1:0
wait_until shows " +healthy +learner +$figures +[0-9]+ +$size of 1.0 MB"
expect_out_has 'x\x1b[2J\xe2\x80\xae'
kill_etcd 0
start_etcd 0 --listen-peer-urls http://127.0.0.1:0
is_leading() { etcdc set /k v; [ "$code" = 0 ]; }
wait_until is_leading
send_1000_puts
wait_until shows " +UNHEALTHY +learner .* 1[0-9]{3} +$size of 1.0 MB" --timeout 1
expect_code 8; expect_out_has "stale"
kill_etcd 1

is_full() { etcdc set /large "$(printf '%0100000d' 0)"; [ "$code" != 0 ]; }
wait_until is_full
wait_until shows "Alarm NOSPACE, raised by member m0."
expect_code 8; expect_out_has "The database is full"; expect_line "m0: its database is at [0-9]+% of the quota.*"
stop_cluster

# A user without any rights.
start_cluster "$SCRATCH" --members 3 "${quick[@]}"
ctl user add root:secret; ctl user add ann:secret; ctl auth enable
export ETCD_ENDPOINTS=$endpoints ETCD_USER=ann ETCD_PASSWORD=secret
wait_until shows "m[0-2] +healthy +leader +$figures +[0-9]+ +$size of 2.1 GB"
wait_until shows "The cluster is healthy: reads and writes work." --endpoints "${client_urls[0]}"
# The others would tell their size if they got the login.
[ "$(grep -c ' of 2.1 GB' <<<"$out")" = 1 ] || fail "expected only the size of the given endpoint"
expect_out_has "Lag and size need the login"
all_name_leader() { etcdc health --endpoints "${client_urls[0]}" "${@:2}"; [ "$(grep -c "$1" <<<"$out")" = 3 ]; }
wait_until all_name_leader '  leader m[0-2]$'
wait_until all_name_leader '"leader":"m[0-2]"}$' --json
ETCD_PASSWORD=wrong on_terminal health; expect_code 7; expect_out_has "wrong user name or password"; expect_out_has "has a majority"

kill_etcd 2
wait_until shows "Reads and writes work, but one more failure may stop them." --timeout 2
expect_code 8; expect_line "m2: cannot connect to ${client_urls[2]}: .*"
kill_etcd 1
wait_until shows "The majority is lost.*" --timeout 1
expect_code 8; [[ $out != *token* ]] || fail "expected the cause without its symptoms"
kill_etcd 0
wait_until shows "No endpoint answers.*"
expect_code 4
