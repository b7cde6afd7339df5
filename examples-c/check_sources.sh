#!/usr/bin/env bash
# check_sources.sh
#
# Fails when a program needs another file of this tree, or has no expected output or no line in README.md.
set -euo pipefail
cd "$(dirname "$0")"

failed=0
complain() {
    echo "$1" >&2
    failed=1
}
for file in *.c loops/*.c; do
    # The Makefile compiles each file by itself and names no folder of headers, so only this form could reach another file.
    ! grep -E '^ *# *include *"' "$file" >&2 || complain "$file cannot be copied alone: it includes a file of this tree"
    [ -s "expected/${file%.c}.txt" ] || complain "$file has no expected/${file%.c}.txt, which says what it prints"
    grep -qF "| \`$file\` |" README.md || complain "README.md does not say what $file is for"
done
for file in expected/*.txt expected/loops/*.txt; do
    program=${file#expected/}
    [ -e "${program%.txt}.c" ] || complain "$file belongs to no program"
done
exit $failed
