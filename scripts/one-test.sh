# shellcheck shell=bash
# Sourced by the scripts that run several tests, so that `make PART ETCD_TEST_ONLY=NAME` repeats one of them.

# wanted NAME...: prints the names of ETCD_TEST_ONLY, or all if it is not set. A name that is no test is an error.
wanted() {
    local name chosen
    read -ra chosen <<<"${ETCD_TEST_ONLY:-$*}"
    for name in "${chosen[@]}"; do
        [[ " $* " == *" $name "* ]] || { echo "ETCD_TEST_ONLY: there is no test '$name' here, only: $*" >&2; return 2; }
    done
    echo "${chosen[*]}"
}

# repeat_it NAME: prints the command for one failed test. The Makefile sets ETCD_TEST_PART to the running target.
repeat_it() {
    [ -z "${ETCD_TEST_PART:-}" ] || printf 'Repeat it: make %s ETCD_TEST_ONLY=%s\n' "$ETCD_TEST_PART" "$1"
}
