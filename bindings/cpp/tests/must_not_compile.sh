#!/usr/bin/env bash
# must_not_compile.sh PATTERN COMPILER ARGUMENT...: the compiler fails, and says something that matches the pattern.
set -euo pipefail

if output=$("${@:2}" 2>&1); then
    echo "$2 accepts what must not compile." >&2
    exit 1
fi
grep -qE "$1" <<<"$output" || { echo "$2 does not say '$1':"$'\n'"$output" >&2; exit 1; }
