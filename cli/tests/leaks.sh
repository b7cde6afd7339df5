#!/usr/bin/env bash
# valgrind: no command leaks or reads what it must not, neither when it fails.
set -euo pipefail
supp=$(dirname "$0")/../../packaging/valgrind.supp
check() { # CODE ARGUMENT...
    local wanted=$1 code=0
    shift
    # valgrind can use up the default timeouts before a command has connected.
    local timeouts=(--timeout 60)
    [ "$1" != ctl ] || timeouts=(--command-timeout 60s --dial-timeout 60s)
    timeout 120 valgrind --quiet --leak-check=full --show-leak-kinds=definite,indirect,possible --error-exitcode=99 \
        --errors-for-leak-kinds=definite,indirect,possible --suppressions="$supp" --suppressions="$(dirname "$0")/leaks.supp" \
        "$ETCDC" "$1" "${timeouts[@]}" "${@:2}" >/dev/null 2>"$SCRATCH/valgrind" </dev/null || code=$?
    [ $code = "$wanted" ] || { echo "leaks.sh: etcdc $*: exit code $code, not $wanted" >&2; cat "$SCRATCH/valgrind" >&2; exit 1; }
}
check 0 -v set /v/a 1 --ttl 1000
check 0 get /v/a
check 0 set /v/b - --json
check 1 get /v/none --json
check 0 ls /v --tree --long
check 3 rm /v/a --prev-value 2
check 0 watch /v --recursive --after 1 --count 1
check 0 members
check 0 health
check 4 health --endpoints http://127.0.0.1:1,http://127.0.0.1:2 -v
check 0 ctl put a b --prev-kv -w json
check 0 ctl get a -w protobuf
# On a busy machine, valgrind can let the default TTL pass before the first renewal.
check 0 ctl lock --ttl 60 a true
check 0 ctl endpoint status --cluster -w table
