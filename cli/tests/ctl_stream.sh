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
