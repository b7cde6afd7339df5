#!/usr/bin/env bash
# example.sh NAME PROGRAM: the example can be copied alone, and its program prints what is expected.
set -euo pipefail
examples=$(dirname "$0")/../examples

# Indexes and ids are not the same twice.
the_same_twice() { sed -E 's/\b[0-9a-f]{12,16}\b/ID/g; s/ndex [0-9]+/ndex N/g'; }

! grep -E '^ *# *include *"' "$examples/$1.cpp" >&2 || { echo "$1.cpp cannot be copied alone." >&2; exit 1; }
expected=$(the_same_twice <"$examples/expected/$1.txt")
output=$("$2" 2>&1) || { echo "$1 failed: $output" >&2; exit 1; }
diff <(echo "$expected") <(the_same_twice <<<"$output") >&2 || { echo "$1 prints something else." >&2; exit 1; }
