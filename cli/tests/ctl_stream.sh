#!/usr/bin/env bash
# `etcdc ctl get --stream` reads more than one response may hold, and prints what a plain get prints.
# shellcheck disable=SC1091,SC2154 # the file below defines the variables
set -euo pipefail
. "$(dirname "$0")/expect.sh"

start_cluster "$SCRATCH"
export ETCDCTL_ENDPOINTS=$endpoints ETCDCTL_COMMAND_TIMEOUT=30s
wait_until is_healthy --endpoints "$endpoints"
value=$(printf '%01000d' 0)
{ echo; for number in {100..219}; do echo "put large/$number $value"; done; printf '\n\n'; } | "$ETCDC" ctl txn >/dev/null

etcdc ctl get large/ --prefix --max-recv-bytes 20000; expect_code 1
for flags in '' '-w json' '-w protobuf' '-w fields --limit 100' '-w json --limit 120 --keys-only' '-w json --min-mod-rev 99'; do
    read -ra words <<<"$flags"
    cmp <("$ETCDC" ctl get large/ --prefix "${words[@]}") <("$ETCDC" ctl get large/ --prefix --stream --max-recv-bytes 20000 "${words[@]}") ||
        fail "--stream prints something else with '$flags'"
done

# The natural order is read in pages, however it is spelled.
for flags in '--sort-by KEY' '--order ASCEND' '--sort-by key --order ascend --limit 100 -w json' '--order= --compat 3.7' \
    '--order ASCEND --compat 3.7'; do
    read -ra words <<<"$flags"
    plain=$("$ETCDC" ctl get large/ --prefix "${words[@]}")
    etcdc ctl get large/ --prefix --stream --max-recv-bytes 20000 "${words[@]}"; expect_code 0; expect_out "$plain"
done

# Any other order takes one response, and is that of the whole range.
"$ETCDC" ctl put large/100 changed >/dev/null
etcdc ctl get large/ --prefix --stream --order DESCEND --keys-only --limit 1; expect_code 0; expect_out large/219
etcdc ctl get large/ --prefix --stream --order DESCEND --max-recv-bytes 20000; expect_code 1; expect_out ""
for compat in none 3.7; do
    etcdc ctl get large/ --prefix --stream --sort-by MODIFY --keys-only --compat $compat; expect_code 0
    [[ $out == *large/100 ]] || fail "the key that changed last is not the last"
done
for flags in '--order DESCEND' '--sort-by MODIFY --order ASCEND'; do
    read -ra words <<<"$flags"
    etcdc ctl get large/ --prefix --stream --compat 3.7 "${words[@]}"
    expect_code 1; expect_out ""; expect_err_has "does not support custom sort orders"
done
etcdc ctl get large/ --prefix --stream --order sideways; expect_code 4
