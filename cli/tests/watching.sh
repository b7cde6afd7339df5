#!/usr/bin/env bash
# watch: its lines, its ends, and an etcd that dies and comes back.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

start_cluster "$SCRATCH"
export ETCD_ENDPOINTS=$endpoints
wait_until is_healthy

"$ETCDC" set /w/a $'1\n2'
etcdc --json get /w/a
first=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["node"]["modifiedIndex"])' <"$SCRATCH/out")
"$ETCDC" set /w/a 3 --update; "$ETCDC" mk /w/d; "$ETCDC" rm /w/a
etcdc watch /w --recursive --after $((first - 1)) --count 4; expect_code 0; expect_err ""
[ "$(sed 's/^ *[0-9]* //' "$SCRATCH/out")" = "$(printf '%-16s %s\n' "$(by_api set create)" '/w/a = 1\n2' "$(by_api update set)" '/w/a = 3' \
    create /w/d/ delete /w/a)" ] ||
    fail "expected the four changes"
[ "$(awk '{ print $1 }' "$SCRATCH/out")" = "$(seq "$first" $((first + 3)))" ] || fail "expected their indexes"
etcdc watch /w/a --after "$first" --count 1 --print-value-only; expect_code 0; expect_out 3
etcdc watch /w --timeout 0.2; expect_code 5; expect_out ""

# begin_watch SIGINT ARGUMENT...: SIGINT is default or ignore, whatever the shell that runs this test has.
watch=
begin_watch() {
    local interrupt=$1
    shift
    ran="etcdc watch $*"
    # Here, because the child's own redirection comes later than our first look, which would find the lines of the last watch.
    : >"$SCRATCH/watch.out" 2>"$SCRATCH/watch.err"
    env "--$interrupt-signal=INT" "$ETCDC" watch "$@" >"$SCRATCH/watch.out" 2>"$SCRATCH/watch.err" &
    watch=$!
}
trap '[ -z "$watch" ] || kill -KILL "$watch" 2>/dev/null || true; stop_cluster' EXIT
has_seen() { grep -q "$1" "$SCRATCH/watch.out"; }
has_ended() { ! kill -0 "$watch" 2>/dev/null; }
end_watch() { # SIGNAL
    kill "-$1" "$watch"
    wait_until has_ended
    code=0
    wait "$watch" || code=$?
    watch=
    out=$(<"$SCRATCH/watch.out") err=$(<"$SCRATCH/watch.err")
}

for signal in INT TERM; do
    begin_watch default /w --recursive --after $((first - 1))
    wait_until has_seen 'delete'
    end_watch $signal
    expect_code 0; expect_err ""
done

# A shell's background command is not ended by a ^C for the one in the foreground.
begin_watch ignore /w --recursive --after $((first - 1))
wait_until has_seen 'delete'
kill -INT "$watch"
"$ETCDC" set /w/later 1
wait_until has_seen '/w/later = 1'
end_watch TERM
expect_code 0; expect_err ""

# It heals: what happens while the etcd is away, or just back, is not missed.
begin_watch default /w --recursive --after $((first - 1))
wait_until has_seen 'delete'
kill_etcd 0
wait_until grep -q 'The watch goes on by itself' "$SCRATCH/watch.err"
start_etcd 0
can_set() { "$ETCDC" set /w/healed yes 2>/dev/null; }
wait_until can_set
wait_until has_seen '/w/healed = yes'
end_watch INT
expect_code 0; expect_err_has "etcdc: watch /w: "
[ "$(grep -c " $(by_api set create)  */w/healed" "$SCRATCH/watch.out")" = 1 ] || fail "expected the change once"

# Events that etcd has forgotten: with its v2 API it keeps 1000, without it all until it is told to.
python3 - "$endpoints" "$(by_api v2 v3)" <<'END'
import http.client, json, sys
connection = http.client.HTTPConnection(sys.argv[1].split("//")[1])
def ask(method, path, body, kind):
    connection.request(method, path, body, {"Content-Type": "application/" + kind})
    return connection.getresponse().read()
if sys.argv[2] == "v2":
    for i in range(1100):
        ask("PUT", "/v2/keys/other", "value=%d" % i, "x-www-form-urlencoded")
else:
    put = json.loads(ask("POST", "/v3/kv/put", '{"key": "L290aGVy"}', "json"))
    ask("POST", "/v3/kv/compaction", json.dumps({"revision": put["header"]["revision"]}), "json")
END
etcdc watch /w --recursive --after "$first" --count 1; expect_code 0
expect_out_has "resync"; expect_out_has "/w/healed = yes"
etcdc watch /w --recursive --after "$first" --count 1 --print-value-only; expect_code 0; expect_out_has yes; expect_err_has resync

# A frozen etcd: a read times out, and a write is not sent.
freeze_etcd 0
etcdc get /w/healed --timeout 0.5; expect_code 5; expect_out ""
etcdc set /w/new 1 --create --timeout 0.5; expect_code 5
etcdc --json set /w/new 1 --create --timeout 0.5; expect_code 5; expect_json "$SCRATCH/err"; expect_err_has '"maybeApplied":false'
expect_seconds() { # LEAST MOST ARGUMENT...
    local least=$1 most=$2 begin=$EPOCHREALTIME
    shift 2
    etcdc "$@"
    awk "BEGIN { took = $EPOCHREALTIME - $begin; exit !(took >= $least && took < $most) }" || fail "expected it to take $least to $most s"
}
# The limit is that of the whole call: list of members and questions to each. A client that does not know the API yet asks
# for both within that time.
least=$(by_api 0.9 0.4)
expect_seconds "$least" 1.7 health --timeout 1; expect_code 4; expect_out_has "UNREACHABLE"
[ "$(wc -l <"$SCRATCH/err")" = 1 ] || fail "expected the failure once"
expect_seconds "$least" 1.7 --json health --timeout 1; expect_code 4; expect_json "$SCRATCH/out"
expect_seconds "$least" 1.7 health --timeout 1 --endpoints "$endpoints,http://127.0.0.1:1"; expect_code 4; expect_out_has "0 of 2 endpoints"
thaw_etcd 0
