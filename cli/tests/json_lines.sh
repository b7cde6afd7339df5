#!/usr/bin/env bash
# --json: one object on each line from every command, whatever the bytes are, and from errors on stderr.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

key=$'/j/\x01"\\\x7f\xc2\x85\u20ac'
value=$'\x01\x1f"\\\n\r\t\x7f\u2028\U10ffff'
etcdc --json set "$key" "$value"; expect_code 0; expect_json "$SCRATCH/out"; [ -z "$err" ] || fail "expected nothing on stderr"
printf 'a\0b' >"$SCRATCH/in"
etcdc --json set /j/nul - <"$SCRATCH/in"; expect_code 0; expect_json "$SCRATCH/out"
etcdc --json get "$key"; expect_code 0; expect_json "$SCRATCH/out"
WANTED=$value python3 -c 'import json, os, sys; assert json.load(sys.stdin)["node"]["value"] == os.environ["WANTED"]' <"$SCRATCH/out" ||
    fail "expected the value itself"
etcdc --json ls /j; expect_code 0; expect_json "$SCRATCH/out"
WANTED=$value python3 -c '
import json, os, sys
nodes = [json.loads(line) for line in sys.stdin]
assert sorted(node["value"] for node in nodes) == sorted([os.environ["WANTED"], "a\0b"])' <"$SCRATCH/out" || fail "expected both values"
etcdc --json mk /j/dir; expect_code 0; expect_json "$SCRATCH/out"
etcdc --json rm /j/dir --dir; expect_code 0; expect_json "$SCRATCH/out"
etcdc --json watch /j --recursive --after 1 --count 4; expect_code 0; expect_json "$SCRATCH/out"
[ "$(wc -l <"$SCRATCH/out")" = 4 ] || fail "expected 4 lines"
for command in members health version; do etcdc --json $command; expect_code 0; expect_json "$SCRATCH/out"; done

etcdc --json get /none; expect_code 1; expect_out ""; expect_json "$SCRATCH/err"
expect_err_has '"apiCode":100'; expect_err_has '"exitCode":1'
etcdc --json get $'/none/\x01\xff'; expect_code 2; expect_json "$SCRATCH/err"
etcdc --json --endpoints http://127.0.0.1:1 get /k; expect_code 4; expect_json "$SCRATCH/err"
expect_err_has '"endpoints":[{"endpoint":"http://127.0.0.1:1","error":"ETCD_ERR_CONNECT"'
