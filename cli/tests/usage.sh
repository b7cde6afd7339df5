#!/usr/bin/env bash
# Wrong arguments, --help, and the man page beside it.
set -euo pipefail
. "$(dirname "$0")/expect.sh"
page=$(dirname "$0")/../../docs/man/etcdc.1

# A command that is wrongly accepted must not reach the default endpoint, where the user may have an etcd.
export ETCD_ENDPOINTS=unix://$SCRATCH/none

wrong() { # MESSAGE ARGUMENT...
    local message=$1
    shift
    etcdc "$@"; expect_code 2; expect_out ""; expect_err_has "$message"; expect_err_has "Try 'etcdc --help'."
}
wrong "a command is missing"
wrong "there is no command 'frob'" frob
[[ $err != *"Did you mean"* ]] || fail "expected no suggestion"
wrong "Did you mean 'get'?" gte /a
wrong "Did you mean 'health'?" HELTH
wrong "a similar argument exists: '--timeout'" get /a --timout=1
wrong "unexpected argument '-j'" get /a -json
wrong "there is no command" "$(printf 'get%0100d' 0)"
wrong "get has no option --to" get /a --to http://127.0.0.1:1
wrong "[possible values: auto, v2, v3]" get /a --protocol v4
wrong "migrate has no option --protocol" migrate --protocol v2
wrong "belong to a --to, which is missing" migrate --to-cacert ca.pem
wrong "that of etcdctl is 'etcdc ctl put'" put a b --prev-kv
wrong "The options of etcdctl belong to 'etcdc ctl'" get a --prefix
wrong "unexpected argument '--password'" --user root --password secret get /a
[[ $err != *secret* ]] || fail "the message has the password"
wrong "Usage: etcdc get <KEY>" get
wrong "unexpected argument '/b'" get /a /b
wrong "Usage: etcdc set <KEY> <VALUE>" set /a
wrong "Usage: etcdc members" members all
[[ $err != *" "$'\n'* ]] || fail "a line ends with a space"
# What is meant as a value, and begins with '-'.
wrong "use '-- -1'" set /a -1
wrong "etcdc set KEY -- -1" set /a -v
wrong "unexpected argument '--frob'" get /a --frob
wrong "a value is required" get /a --timeout
wrong "get has no option --ttl" get /a --ttl 1
wrong "set has no option --recursive" set /a b --recursive
wrong "'0' for '--ttl <SECONDS>': 0 is not in 1.." set /a b --ttl 0
wrong "invalid value '-1' for '--ttl" set /a b --ttl -1
wrong "invalid value '1x' for '--ttl" set /a b --ttl 1x
wrong "invalid value '1\x0d' for '--ttl" set /a b --ttl $'1\r'
wrong "--timeout: ' 5' is not a number of seconds" get /a --timeout ' 5'
ETCD_USER='"root"' wrong "ETCD_USER: has quotes around it" get /a
wrong "invalid value '18446744073709551616' for '--prev-index" set /a b --prev-index 18446744073709551616
wrong "--timeout: 'soon' is not a number of seconds" get /a --timeout soon
wrong "--timeout: 'nan' is not a number of seconds" get /a --timeout nan
wrong "--timeout: '5 min' is not a number of seconds" get /a --timeout '5 min'
wrong "'--quorum' cannot be used with '--stale'" get /a --quorum --stale
wrong "'--create' cannot be used with '--update'" set /a b --create --update
wrong "'--create' cannot be used with '--prev-index" set /a b --create --prev-index 1
wrong "'--dir' cannot be used with '--recursive'" rm /a --dir --recursive
wrong "'--prev-value <TEXT>': it is empty" set /a b --prev-value ""
for command in get mk "rm --recursive" ls "watch --recursive" migrate "migrate --force /a"; do
    # shellcheck disable=SC2086 # a command can have several words
    wrong "is empty; the root is /" $command ""
done
wrong "is empty; the root is /" set "" value
wrong "a value is required for '--endpoints" get /a --endpoints ""
wrong "That setting is from --endpoints." get /a --endpoints ftp://127.0.0.1:1
wrong "expected HOST:PORT" serve-v2 --listen 4001
wrong "serve-v2 always uses v3" serve-v2 --listen 127.0.0.1:0 --protocol v2
for url in gateway:4001 ftp://gateway http://name:word@gateway; do
    wrong "expected a URL without a login" serve-v2 --listen 127.0.0.1:0 --advertise $url
done
wrong "--key belongs to a --cert" get /a --key /nowhere
etcdc get /a --cacert /nowhere/ca.pem; expect_code 2; expect_err_has "/nowhere/ca.pem: No such file"

etcdc --help; expect_code 0; expect_err ""; expect_out_has "Usage: etcdc"
help=$out
for option in --help --version; do
    code=0
    err=$("$ETCDC" $option 2>&1 >/dev/full) || code=$?
    ran="etcdc $option >/dev/full" out=; expect_code 10; expect_err_has "the output cannot be written: No space left on device"
done
# Each endpoint's failure is said once, by the error, where there is but one.
for verbose in "" -v; do
    etcdc --endpoints http://127.0.0.1:1 $verbose get /a; expect_code 4
    [ "$(grep -c 'Connection refused' "$SCRATCH/err")" = 1 ] || fail "expected the failure once"
done
! grep -E '.{81}' <<<"$help" || fail "the help is wider than 80 columns"
etcdc help; expect_code 0; expect_out "$help"
etcdc help ctl put; expect_code 0; expect_out_has "put KEY"
etcdc help serve-v2; expect_code 0; expect_out_has "127.0.0.1:4001]"
etcdc -h; expect_code 0; expect_out "$help"
etcdc --version; expect_code 0; expect_out "etcdc $("$(dirname "$0")/../../packaging/version")"

# What the man page describes, by its own words for it: ".It Fl -name" and ".It 1".
[[ $(<"$page") == *"$("$ETCDC" generate manual-options)"* ]] || fail "its options are not those of docs/man/etcdc.1"
[ "$(sed -n '/^Exit codes/,$s/^ *\([0-9]*\)  .*/\1/p' <<<"$help")" = "$(sed -n 's/^\.It \([0-9]*\)$/\1/p' "$page")" ] ||
    fail "its exit codes are not those of docs/man/etcdc.1"
[ "$(sed -nE 's/^  ([a-z][a-z0-9-]*) .*/\1/p' <<<"$help" | sort)" = "$(sed -nE 's/^\.It Cm ([a-z0-9-]+).*/\1/p' "$page" | sort)" ] ||
    fail "its commands are not those of docs/man/etcdc.1"
if command -v mandoc >/dev/null; then
    out=$(mandoc -T lint -W style "$page") || { code=$?; fail "mandoc complains about docs/man/etcdc.1"; }
else
    echo "SKIPPED: mandoc is missing: nobody looks at docs/man/etcdc.1" >&2
fi
