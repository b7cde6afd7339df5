# shellcheck shell=bash
# Starts a source that serves v2, whichever etcd is tested. The destination is that of ETCD_ENDPOINTS.
# shellcheck source=cli/tests/expect.sh
. "$(dirname "$0")/expect.sh"

export ETCD_TEST_SERVER=${source_version:-with-v2}
start_cluster "$SCRATCH" --enable-v2=true --unsafe-no-fsync --bcrypt-cost 4
# shellcheck disable=SC2154 # start_cluster sets it
sides=(--endpoints "$endpoints" --to "$ETCD_ENDPOINTS")

v2() { etcdc --endpoints "$endpoints" --protocol v2 "$@"; expect_code 0; }
v3() { etcdc --protocol v3 "$@"; expect_code 0; }
fill() { python3 "$(dirname "$0")/migration/fill.py" "$endpoints" "$@"; }
# migrate EXIT_CODE ARGUMENT...
migrate() { etcdc migrate "${sides[@]}" "${@:2}"; expect_code "$1"; }
expect_finding() { expect_out_has "$(printf '%-16s%s' "$1" "$2")"$'\n'; }

# has PREFIX VALUES: whether the destination has these values there, in the order of their keys.
has() { [ "$("$ETCDC" ctl get --prefix "$1" --print-value-only | xargs)" = "$2" ]; }
lacks() { [ -z "$("$ETCDC" ctl get --prefix "$1" --keys-only)" ]; }
expect() { "$@" || fail "expected: $*"; }
field() { "$ETCDC" ctl get "$1" -w fields | sed -n "s/^\"$2\" : //p"; }
