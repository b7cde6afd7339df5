#!/usr/bin/env bash
# check_output.sh PROGRAM
#
# Runs PROGRAM, under WRAPPER if that is set, and shows its output. Fails when PROGRAM fails, or when expected/PROGRAM.txt, a POSIX
# extended regular expression, does not match the whole of stdout.
set -euo pipefail
cd "$(dirname "$0")"

echo "== $1"
expected=$(<"expected/$1.txt")
# This turns a hang into a failure. macOS lacks the command.
! command -v timeout >/dev/null || WRAPPER="timeout --foreground 300 ${WRAPPER:-}"
# WRAPPER is unquoted so that it splits into arguments.
# shellcheck disable=SC2086
output=$(${WRAPPER:-} "./$1") || { code=$?; printf '%s\n' "$output"; echo "$1: exit code $code" >&2; exit 1; }
printf '%s\n' "$output"
# $() strips the final newline; the expression may match with or without it.
if ! [[ $output =~ ^$expected$ || $output$'\n' =~ ^$expected$ ]]; then
    printf '%s: the output is not what expected/%s.txt says:\n%s\n' "$1" "$1" "$expected" >&2
    exit 1
fi
