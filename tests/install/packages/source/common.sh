# shellcheck shell=bash
# For scripts that build the source tarball in a fresh root, with the release at /release.

tarball=$(echo /release/libetcd_client-*-source.tar.gz)

# No downloaded crates.
export CARGO_HOME=/root/empty
# Compiled crates are reused for the same tarball only: cargo looks at the times of files, which may be equal in two tarballs.
export CARGO_BUILD_BUILD_DIR=/cargo-build/vendored
if ! sha256sum --check --status $CARGO_BUILD_BUILD_DIR/tarball 2>/dev/null; then
    rm -rf $CARGO_BUILD_BUILD_DIR
    mkdir $CARGO_BUILD_BUILD_DIR
    sha256sum "$tarball" >$CARGO_BUILD_BUILD_DIR/tarball
fi

fail() {
    echo "$0: $1" >&2
    exit 1
}

# offline COMMAND...: runs it without a network, and shows its output only if it fails.
offline() {
    unshare --net "$@" >/root/log 2>&1 || { tail -n 60 /root/log >&2; fail "failed: $*"; }
}

# check_program shared|static PROGRAM: a build of use.c is linked that way, and works.
check_program() {
    local linked=static
    [[ $(readelf --dynamic "$2") != *'[libetcd_client.so.0]'* ]] || linked=shared
    [ $linked = "$1" ] || fail "$2 uses the $linked library instead of the $1 one"
    [ "$("$2")" = ok ] || fail "$2 does not print ok"
}

# check_etcdc PROGRAM DATADIR
check_etcdc() {
    local file value=$RANDOM
    "$1" set /packages/source $value >/dev/null
    [ "$("$1" get /packages/source)" = $value ] || fail "$1 does not get the value that it has set"
    for file in "$2"/{man/man1/etcdc.1*,bash-completion/*/etcdc,zsh/site-functions/_etcdc,fish/vendor_completions.d/etcdc.fish}; do
        [ -s "$file" ] || fail "$file is not installed"
    done
}

# check_licences FILE...: they contain our two licences and those of the crates.
check_licences() {
    local text
    text=$(cat "$@")
    [[ $text == *"$(</source/LICENSE-MIT)"* && $text == *'Apache License'* && $text == *rustls* ]] || fail "a licence is missing from $*"
}
