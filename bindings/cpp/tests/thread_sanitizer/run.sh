#!/usr/bin/env bash
# bindings/cpp/tests/thread_sanitizer/run.sh PROGRAM SUPPRESSIONS
#
# PROGRAM is correct.cpp, built with -fsanitize=thread. It ends with the status 66 if the sanitizer has reported something.
set -euo pipefail
program=$1 suppressions=$2

# run SUPPRESSIONS WAY: older sanitizers cannot start where the kernel makes addresses very random.
run() {
    TSAN_OPTIONS="exitcode=66 suppressions='$1'" setarch --addr-no-randomize "$program" "$2"
}

run "$suppressions" all

directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
grep -v '^race:' "$suppressions" >"$directory/strict.supp"
run "$directory/strict.supp" on_ready

status=0
run "$suppressions" race >/dev/null 2>&1 || status=$?
[ $status -eq 66 ] || { echo "The program's own race was not reported: its status was $status." >&2; exit 1; }
