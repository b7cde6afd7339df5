#!/usr/bin/env bash
# get, set, mk, rm and ls: what they print and their exit codes.
set -euo pipefail
. "$(dirname "$0")/expect.sh"

etcdc set /k/one 1; expect_code 0; expect_out ""; expect_err ""
etcdc get /k/one; expect_code 0; expect_err ""
printf '1\n' | cmp - "$SCRATCH/out" || fail "expected the value and a newline"
etcdc get /k/one --print-value-only; expect_code 0
printf '1' | cmp - "$SCRATCH/out" || fail "expected the value alone"
etcdc get --quorum /k/one; expect_code 0; expect_out 1
etcdc -v get /k/one; expect_code 0; expect_out 1; expect_err_has "modified at index"
etcdc -vv get /k/one; expect_code 0; expect_out 1; expect_err_has "curl"

etcdc get /k/none; expect_code 1; expect_out ""; expect_err_has "etcdc: get /k/none: 100: Key not found"
etcdc get /k; expect_code 7; expect_out ""; expect_err_has "it is a directory: 'etcdc ls' lists it"

etcdc set /k/one 2 --prev-value 7; expect_code 3; expect_err_has "[7 != 1]"
etcdc set /k/one 2 --prev-value 1; expect_code 0
etcdc --json get /k/one
index=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["node"]["modifiedIndex"])' <"$SCRATCH/out")
etcdc set /k/one 3 --prev-index $((index + 1)); expect_code 3
etcdc set /k/one 3 --prev-index "$index"; expect_code 0
etcdc set /k/one 4 --create; expect_code 3; expect_err_has "already exists"
etcdc set /k/new 4 --update; expect_code 1
etcdc set /k/new 4 --create; expect_code 0
etcdc set /k/new 5 --update; expect_code 0
etcdc get /k/new; expect_out 5
etcdc set /k/brief 1 --ttl 100; expect_code 0
etcdc ls --long /k/brief; expect_code 0; [[ $out =~ (99|100)s\ /k/brief\ =\ 1$ ]] || fail "expected the TTL"
etcdc set -- /k/dash -5; expect_code 0
etcdc get /k/dash; expect_out -5
# After "--" a "-" is not stdin, wherever the key stands; before it, it is.
for arguments in "/k/dash -- -" "-- /k/dash -"; do
    # shellcheck disable=SC2086
    etcdc set $arguments <<<stdin; expect_code 0
    etcdc get /k/dash; expect_out -
done
printf stdin >"$SCRATCH/in"
etcdc set /k/dash - -- <"$SCRATCH/in"; expect_code 0
etcdc get /k/dash; expect_out stdin
etcdc set /k/empty ""; expect_code 0
etcdc get /k/empty; expect_code 0; expect_out ""

printf 'two\nlines\n' >"$SCRATCH/in"
etcdc set /k/stdin - <"$SCRATCH/in"; expect_code 0
etcdc get /k/stdin --print-value-only; cmp "$SCRATCH/in" "$SCRATCH/out" || fail "expected what was on stdin"
printf 'a\0b' >"$SCRATCH/in"
etcdc set /k/nul - <"$SCRATCH/in"; expect_code 0
etcdc get /k/nul --print-value-only; cmp "$SCRATCH/in" "$SCRATCH/out" || fail "expected the NUL too"
head -c 1400000 /dev/zero | tr '\0' x >"$SCRATCH/in"
etcdc set /k/large - <"$SCRATCH/in"; expect_code 0
etcdc get /k/large --print-value-only; cmp "$SCRATCH/in" "$SCRATCH/out" || fail "expected 1.4 MB"
etcdc rm /k/large; expect_code 0
printf '\377' >"$SCRATCH/in"
etcdc set /k/binary - <"$SCRATCH/in"; expect_code "$(by_api 2 0)"; [ "$code" = 0 ] || expect_err_has "is not UTF-8"
etcdc set /k/closed - <&-; expect_code 10; expect_err_has "cannot be read from stdin"

etcdc mk /t/sub; expect_code 0; expect_out ""
etcdc mk /t/sub; expect_code 3
etcdc mk /t/brief --ttl 100; expect_code 0
etcdc ls --long /t; [[ $out =~ \ (9[0-9]|100)s\ /t/brief/ ]] || fail "expected the TTL of the directory"
# Over v3, a key cannot have a longer TTL than its directory.
etcdc set /t/brief/longer v --ttl 1000; expect_code "$(by_api 0 10)"; [ "$code" != 0 ] || etcdc rm /t/brief/longer
etcdc set /t/sub/deep "$(printf 'l1\nl2\t\033[31m\\')"
etcdc set /t/value v
etcdc ls /t; expect_code 0; expect_out $'/t/brief/\n/t/sub/\n/t/value'
etcdc ls /t --recursive; expect_code 0; expect_out $'/t/brief/\n/t/sub/\n/t/sub/deep\n/t/value'
etcdc ls /t --tree --quorum; expect_code 0; expect_out $'brief/\nsub/\n  deep\nvalue'
etcdc ls /t/sub --long; expect_code 0; expect_out_has '0s /t/sub/deep = l1\nl2\t\x1b[31m\\'
etcdc ls /t/value; expect_code 0; expect_out /t/value

# What turns text round, or ends a line, shows by its bytes; a script gets it as it is, and other letters stay.
turning=$'\u061c\u200e\u200f\u2028\u2029\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069' harmless=$'\u0620\u200d\u2010\u2027\u202f\u2065\u206a'
etcdc set $'/turned/\u202e' "$turning$harmless"; expect_code 0
shown='/turned/\xe2\x80\xae = \xd8\x9c\xe2\x80\x8e\xe2\x80\x8f\xe2\x80\xa8\xe2\x80\xa9\xe2\x80\xaa\xe2\x80\xab\xe2\x80\xac\xe2\x80\xad\xe2\x80\xae\xe2\x81\xa6\xe2\x81\xa7\xe2\x81\xa8\xe2\x81\xa9'
etcdc ls --long /turned; expect_code 0; [[ $out == *"s $shown$harmless" ]] || fail "expected: $shown$harmless"
etcdc watch --recursive --after 1 --count 1 /turned; expect_code 0; [[ $out == *" $(printf %-16s "$(by_api set create)") $shown$harmless" ]] || fail "expected: $shown$harmless"
etcdc get $'/turned/\u202e'; expect_code 0; expect_out "$turning$harmless"
etcdc rm --recursive /turned; expect_code 0
etcdc ls /none; expect_code 1
etcdc ls; expect_code 0; expect_out $'/k/\n/t/'

etcdc rm /t; expect_code 7; expect_err_has "etcdc rm --dir or --recursive deletes it"
etcdc rm /t --dir; expect_code 7; expect_err_has "Directory not empty"
etcdc rm /t/brief --dir; expect_code 0
etcdc rm /t/value --prev-value w; expect_code 3
etcdc rm /t/value --prev-value v; expect_code 0
etcdc rm /t/sub/deep --prev-index 1; expect_code 3
etcdc rm /t --recursive; expect_code 0; expect_out ""
etcdc rm /t --recursive; expect_code 1

# Output that is never read, and output that cannot be written.
for ((i = 0; i < 40; i++)); do "$ETCDC" set "/pipe/$i" "$(head -c 100000 /dev/zero | tr '\0' x)"; done
status=0
# shellcheck disable=SC2016 # the inner shell's
bash -c '"$ETCDC" ls --long /pipe | head -c 1 >/dev/null; exit "${PIPESTATUS[0]}"' || status=$?
[ $status = 141 ] || { echo "keys.sh: ls | head: expected 141 (SIGPIPE), not $status" >&2; exit 1; }
code=0
err=$("$ETCDC" get /k/one 2>&1 >/dev/full) || code=$?
ran="etcdc get /k/one >/dev/full" out=; expect_code 10; expect_err_has "the output cannot be written: No space left on device"
