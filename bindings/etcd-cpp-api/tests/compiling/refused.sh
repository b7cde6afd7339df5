#!/usr/bin/env bash
# refused.sh COMPILER ARGUMENT...: each of the four uses in refused.cpp is an error that names this library.
set -euo pipefail

refusals=$("$@" 2>&1) || true
[ "$(grep -c 'error: .*libetcd_client' <<<"$refusals")" = 4 ] || { echo "Four refusals were expected:"$'\n'"$refusals" >&2; exit 1; }
