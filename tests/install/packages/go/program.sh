# shellcheck shell=bash
# Builds and runs use.go, in a fresh root or outside.

use_go=$(realpath "$(dirname "${BASH_SOURCE[0]}")/use.go")

# So that Go can reach no module's host, proxy or checksum database.
offline() {
    unshare --net "$@"
}

# enter_program FOLDER [MODULE]: makes a module in which use.go imports MODULE/etcd, and changes to it.
enter_program() {
    mkdir "$1" && cd "$1" || exit
    sed "s|example.org/etcd|${2:-&}|" "$use_go" >use.go
    printf 'module use\n\ngo 1.27\n' >go.mod
}

# expect_ok WHAT COMMAND...
expect_ok() {
    local output
    if ! output=$(timeout 300 "${@:2}") || [ "$output" != ok ]; then
        echo "$0: $1: the program failed" >&2
        exit 1
    fi
    echo "$(go env GOVERSION), $1: ok"
}

# build_and_run WHAT [BUILD FLAG...]
build_and_run() {
    offline go build "${@:2}"
    expect_ok "$1" ./use
}

# expect_error TEXT COMMAND...
expect_error() {
    local output
    if output=$(offline "${@:2}" 2>&1) || [[ $output != *"$1"* ]]; then
        echo "$0: '${*:2}' should fail with '$1'. It printed: $output" >&2
        exit 1
    fi
}
