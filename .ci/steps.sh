# shellcheck shell=bash
# Sourced by the other scripts of this folder. A step is one call of make, whose output is kept in target/test-logs.

# These come from `make check-release`, and could narrow a step or hide its failure.
unset MAKEFLAGS MAKELEVEL MAKEOVERRIDES

logs=${CARGO_TARGET_DIR:-target}/test-logs
mkdir -p "$logs"
failures=()

# forbidden_skips LOG: the lines with our own word, and those in which Go, unittest, minitest, pytest and RSpec report skips.
forbidden_skips() {
    grep -aE 'SKIPPED\b|--- SKIP:|skipped=[0-9]|, [1-9][0-9]* (skips|skipped|pending)\b' "$1" |
        grep -avEf <(grep -vE '^(#|$)' .ci/allowed-skips)
}

# step ARGUMENT...: a failure or a skip is noted for `finish`, and the run goes on.
step() {
    local words="$*" started=$SECONDS status=0 skips variables
    local log=$logs/${words//[ \/]/_}.log
    echo "make $words"
    make --no-print-directory --keep-going "$@" </dev/null >"$log" 2>&1 || status=$?

    if [ $status -ne 0 ]; then
        cat "$log"
        variables=$(grep -oE '\b[A-Z0-9_]+=[^ ]* ' <<<"$words " | tr -d '\n' || true)
        failures+=("FAILED: make $words" "Its output is in $log.")
        mapfile -t -O ${#failures[@]} failures < <(sed -nE -e '/^(Repeat it: |---- .* stdout ----$)/p' \
            -e "s#^make(\[1\])?: \*\*\* \[(Makefile|[a-z]+/[a-z]+[.]mk):[0-9]+: (.*)\] Error.*#Repeat it: make $variables\3#p" "$log")
    fi
    if skips=$(forbidden_skips "$log"); then
        failures+=("FAILED: make $words" ".ci/allowed-skips does not allow these skips:" "$skips")
        status=1
    fi
    if [ $status -eq 0 ]; then
        echo "    ok, $((SECONDS - started)) s"
    else
        echo "    FAILED, $((SECONDS - started)) s"
    fi
}

# together ARGUMENT...: a step whose targets run two at a time, so the longest should come first.
together() {
    MAKEFLAGS='--jobs=2 --output-sync=recurse' step "$@"
}

# Lists the failures at the end, also if a command outside a step has ended the script.
finish() {
    echo "The run took $SECONDS s."
    if [ ${#failures[@]} -gt 0 ]; then
        printf '%s\n' "${failures[@]}"
        exit 1
    fi
}
trap finish EXIT
