#!/usr/bin/env bash
# `etcdc ctl export` and `import`, on the etcd of ETCD_ENDPOINTS.
# shellcheck disable=SC1091,SC2034,SC2154 # the file below defines and reads the variables
set -euo pipefail
. "$(dirname "$0")/expect.sh"

export ETCDCTL_COMMAND_TIMEOUT=30s
cd "$SCRATCH"
count_of() { "$ETCDC" ctl get "$1" --prefix --count-only -w fields | sed -n 's/^"Count" : //p'; }
has_count() { [ "$(count_of "$1")" = "$2" ]; }
bytes_of() { "$ETCDC" ctl get "$1" --prefix --hex; }
numbered() { seq -f "{\"key\":\"$1/%05g\",\"value\":\"$(printf '%0200d' 0)\"}" "$2"; }

# Any bytes come back, from either format. Text stays readable, and cannot command a terminal.
every_byte=$(printf '\\x%02x' {0..255})
printf '%s\n' '' "put \"a/$every_byte\" \"$every_byte\"" 'put a/empty ""' 'put a/escape "\x1b[2J"' 'put "a/\xff" "\xed\xa0\x80"' \
    'put a/text "grüß 😀\"\\\t\r\n\u009b\u202e"' '' '' | "$ETCDC" ctl txn >/dev/null
original=$(bytes_of a/)
etcdc ctl export a/; expect_code 0; expect_err ""; expect_json out
expect_out_has '{"key":"a/empty","value":""}
{"key":"a/escape","valueBase64":"G1sySg=="}
{"key":"a/text","value":"grüß 😀\"\\\t\r\n\u009b\u202e"}
{"keyBase64":"YS//","valueBase64":"7aCA"}'
mkdir forms
cp out forms/export
"$ETCDC" ctl get a/ --prefix -w json >forms/get
python3 - <<'END'
import json
from pathlib import Path
text, get = Path("forms/export").read_text(), json.loads(Path("forms/get").read_text())
for name, data in {
    "notepad": text.strip().replace("\n", "\r\n\r\n").encode("utf-8-sig"),
    "powershell": text.encode("utf-16"),
    "big-endian": ("\ufeff" + text).encode("utf-16-be"),
    "array": json.dumps([json.loads(line) for line in text.splitlines()], indent=2).encode(),
    "formatted-get": json.dumps(get, indent="\t", sort_keys=True).encode(),
    "keys-of-get": json.dumps({"kvs": get["kvs"]}).encode(),
}.items():
    Path("forms", name).write_bytes(data)
END
for form in forms/*; do
    etcdc ctl del a/ --prefix; expect_out 5
    etcdc ctl import "$form"; expect_code 0; expect_out "Imported 5 keys"; expect_err ""
    out=$(bytes_of a/); expect_out "$original"
done
# Only the list tells base64 from text.
etcdc ctl import <<<'{"key":"cfg1","value":"test","version":2}'; expect_code 3; expect_err_has "Nothing was written."
etcdc ctl import <<<'{"key":"cnVsZQ==","value":"dGV4dA=="} {"kvs":[{"key":"cnVsZQ==","value":"dGV4dA=="}]}'; expect_code 0
etcdc ctl get cnVsZQ== --print-value-only; expect_out dGV4dA==
etcdc ctl get rule --print-value-only; expect_out text
etcdc ctl import < <("$ETCDC" ctl get none -w json); expect_out "Imported 0 keys"; expect_err ""
etcdc ctl import --dest-prefix part/ < <("$ETCDC" ctl get a/ --prefix --limit 2 --keys-only -w json)
expect_err_has --limit; expect_err_has --keys-only

# A list of keys empties none of them. An empty value among others does.
"$ETCDC" ctl get a/ --prefix --keys-only -w json >only-keys
etcdc ctl import only-keys; expect_code 3; expect_err_has --keys-only; expect_err_has "Nothing was written."
etcdc ctl import < <(cat only-keys); expect_code 3
{ seq -f '{"kvs":[{"key":"%04g"}]}' 1000 2500; cat only-keys; } >late-emptying
before=$(count_of '')
etcdc ctl import late-emptying; expect_code 3; expect_err_has "line 1502 would empty"; expect_err_has "Nothing was written."
has_count '' "$before" || fail "keys were written"
etcdc ctl put a/empty full
etcdc ctl import --prefix a/empty < <(cat forms/get); expect_code 0
out=$(bytes_of a/); expect_out "$original"

# Prefixes, repeated keys and leases.
etcdc ctl import forms/get --prefix a/em --dest-prefix b/; expect_out $'Imported 1 key\nSkipped 4 keys without the prefix'
etcdc ctl export b/; expect_out '{"key":"b/pty","value":""}'
etcdc ctl import - --prefix a/t --no-dest-prefix -w json <forms/get; expect_out_has '"imported":1,"skipped":4}'
has_count ext 1 || fail "the prefix was not removed"
etcdc ctl import forms/export --prefix a/text --no-dest-prefix; expect_code 3; expect_err_has "line 4 of"
etcdc ctl import forms/export --prefix "" --dest-prefix c/; expect_code 128; expect_err_has "--prefix is empty"
etcdc ctl import forms/export --prefix a/ --dest-prefix ""; expect_code 128; expect_err_has "--dest-prefix is empty"
etcdc ctl import <<<'{"key":"twice","value":"1"} {"key":"twice","value":"2"}'; expect_code 0
etcdc ctl get twice --print-value-only; expect_out 2
lease=$("$ETCDC" ctl lease grant 600 | cut -d ' ' -f 2)
etcdc ctl put leased v --lease "$lease"
etcdc ctl export leased; expect_out "{\"key\":\"leased\",\"value\":\"v\",\"lease\":\"$lease\"}"
{ cat out; "$ETCDC" ctl get leased -w json; "$ETCDC" ctl export twice; } >mixed
etcdc ctl import mixed --skip-leased; expect_out $'Imported 1 key\nSkipped 2 keys with a lease'; expect_err ""
{ numbered before 1500; cat mixed; } >late
etcdc ctl import late; expect_code 3; expect_err_has "line 1501 of late"; expect_err_has --keep-leased; expect_err_has "Nothing was written."
has_count before/ 0 || fail "keys were written"
etcdc ctl import < <(tac mixed); expect_code 3; expect_err_has "had a lease"; expect_err_has "Nothing was written."
etcdc ctl import mixed --prefix twice; expect_code 0
etcdc ctl import mixed --skip-leased --keep-leased; expect_code 128
etcdc ctl import mixed --keep-leased; expect_out "Imported 3 keys"; expect_err ""
etcdc ctl export leased; expect_out '{"key":"leased","value":"v"}'

# A mistake is named without its value.
while IFS='|' read -r line problem; do
    printf '{"key":"good","value":""}\r\n%b\r\n{"key":"good","value":""}' "$line" >bad
    etcdc ctl import bad; expect_code 3; expect_err_has "line 2 of bad"; expect_err_has "$problem"
    [[ $err != *secret* ]] || fail "the message has the value"
done <<'END'
{"key":"k","value":"secret"]|column 28: expected `,` or `}`
{"key":"k","value":"secret}|while parsing a string
{"key":"k","value":"secret",}|trailing comma
# secret|without comments
{"key":"k","vaule":"secret"}|unexpected field "vaule"
{"key":"k"}|either "value" or
{"key":"k","value":"","valueBase64":""}|either "value" or
{"value":"secret"}|either "key" or
{"key":"k","key":"l","value":""}|twice
{"key":"","value":"secret"}|key is empty
{"key":"k","value":5}|double quotes
{"key":"k","valueBase64":"secret"}|not valid base64
{"key":"k","value":"C:\\secret"}|escape
{"key":"k","value":"\\ud83d secret"}|escape
{"key":"k","value":"secret \xe4"}|UTF-8
{"kvs":[{"key":"a-b!"}]}|must be in base64
{"key":"YQ==","create_revision":2}|belong in the list "kvs"
{"key":"YQ==","value":"","mod_revision":2}|belong in the list "kvs"
{"kvs":[{"kvs":[]}]}|unexpected field "kvs"
"secret"|expected a JSON object
END
etcdc ctl import < <(head -c -3 forms/get); expect_code 3; expect_err_has "cut short"
etcdc ctl import missing; expect_code 6
etcdc ctl import forms; expect_code 6

# A file is checked first. With a pipe, a refusal or a signal, the import tells how far it got.
{ numbered many 1500; echo oops; } >long
etcdc ctl import <long; expect_code 3; expect_err_has "line 1501 of stdin"; expect_err_has "Nothing was written."
has_count many/ 0 || fail "keys were written"
etcdc ctl import < <(cat long); expect_code 3; expect_err_has 'wrote 1024 keys, up to "many/01024" on line 1024.'
has_count many/ 1024 || fail "the report is wrong"
etcdc ctl import < <(numbered large 1030; printf '{"key":"large/x","value":"%01700000d"}' 0)
expect_code 1; expect_err_has "too large"; expect_err_has 'wrote 1030 keys, up to "large/01030" on line 1030.'
expect_err_has "the keys of lines 1025 to 1031"
has_count large/ 1030 || fail "the report is wrong"
mkfifo open
exec 3<>open
"$ETCDC" ctl import open 2>stopped 3>&- &
# The pipe cannot hold the rest, so the first batch has been confirmed when this returns.
numbered stopped 1030 >&3
printf '%2000000s' '' >&3
kill $!; code=0; wait $! || code=$?
err=$(<stopped); expect_code 5; expect_err_has "wrote 1024 keys"

for command in 'ctl get twice' 'ctl version' --version; do
    code=0; ran="etcdc $command >&-"
    # shellcheck disable=SC2086 # several words
    err=$("$ETCDC" $command 2>&1 >&-) || code=$?
    [ "$code" -ne 0 ] || fail "expected a failure"
    expect_err_has "stdout is closed"
done
code=0; ran="etcdc ctl export >&-"
err=$("$ETCDC" ctl export twice 2>&1 >&-) || code=$?
expect_code 6; expect_err_has "the output cannot be written"

# An export that waits for its reader stays at its revision, or fails if that has been compacted.
export_around() { "$ETCDC" ctl export many/ --max-recv-bytes 30000 2>err | { read -r; "$@" >/dev/null; tail -n 1; }; }
change() { "$ETCDC" ctl put many/01024 "$1" -w fields | sed -n 's/^"Revision" : //p'; }
compact() { "$ETCDC" ctl compaction "$(change last)"; }
out=$(export_around change second); expect_out "$(sed -n 1024p long)"
etcdc ctl export many/01024 --rev $(($(change third) - 1)); expect_out_has second
code=0; out=$(export_around compact) || code=$?
err=$(<err); expect_code 1; expect_err_has "the export is incomplete"
