# shellcheck shell=bash
# Shared by the scripts of this folder that run in a fresh root. Sourcing it makes apt-get answer its own questions.

echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/90assume-yes

fail() {
    echo "$0: $1" >&2
    exit 1
}

# quietly COMMAND...: shows the output only if the command fails.
quietly() {
    local output
    output=$("$@" 2>&1) || fail "$* failed: $output"
}

# expect TEXT COMMAND...: the command succeeds and prints exactly TEXT.
expect() {
    local output
    output=$("${@:2}") || fail "${*:2} failed"
    [ "$output" = "$1" ] || fail "${*:2} printed \"$output\" instead of \"$1\""
}

# expect_failure TEXT COMMAND...: the command fails, and its output contains TEXT.
expect_failure() {
    local output
    ! output=$("${@:2}" 2>&1) || fail "${*:2} succeeded"
    [[ $output == *"$1"* ]] || fail "${*:2} failed with \"$output\" instead of \"$1\""
}

# compile COMPILER SOURCE PROGRAM
compile() {
    # shellcheck disable=SC2046 # pkg-config prints several words
    "$1" "$2" $(pkg-config --cflags --libs etcd_client) -o "$3"
}
