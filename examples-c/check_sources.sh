#!/usr/bin/env bash
# check_sources.sh
#
# Fails when a file of the examples is longer than 80 lines, or a program has no expected output or no line in README.md.
set -euo pipefail
cd "$(dirname "$0")"

failed=0
complain() {
    echo "$1" >&2
    failed=1
}
for file in *.c *.h loops/*.c loops/*.h; do
    lines=$(wc -l <"$file")
    [ "$lines" -le 80 ] || complain "$file has $lines lines: more than 80 are more than one idea"
done
for file in *.c loops/*.c; do
    [ -s "expected/${file%.c}.txt" ] || complain "$file has no expected/${file%.c}.txt, which says what it prints"
    grep -qF "| \`$file\` |" README.md || complain "README.md does not say what $file is for"
done
for file in expected/*.txt expected/loops/*.txt; do
    program=${file#expected/}
    [ -e "${program%.txt}.c" ] || complain "$file belongs to no program"
done
exit $failed
