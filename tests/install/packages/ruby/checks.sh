# shellcheck shell=bash
# Checks for the scripts that run inside a fresh root.

fail() {
    echo "$0: $1" >&2
    exit 1
}

# loads FOLDER RUBY...: use.rb works, with a library below FOLDER.
loads() {
    local library
    library=$("${@:2}" /tests/ruby/use.rb)
    [[ $library == "$1"/* ]] || fail "${*:2} loaded $library, which is not in $1"
}

# fails_with TEXT COMMAND...
fails_with() {
    local output
    if output=$("${@:2}" 2>&1); then fail "${*:2} succeeded"; fi
    [[ $output == *"$1"* ]] || fail "${*:2} did not say '$1', but: $output"
}

# check_etcdc COMMAND...: arguments, output and the exit status pass through the gem's executable.
check_etcdc() {
    "$@" set /packages/ruby/etcdc 'two words' >/dev/null
    [ "$("$@" get /packages/ruby/etcdc)" = 'two words' ] || fail "$* did not get the value that it had set"
    fails_with /packages/ruby/missing "$@" get /packages/ruby/missing
}

install_system_library() {
    cp -P /tree/lib/libetcd_client.so.* /usr/local/lib/
    ldconfig
}
