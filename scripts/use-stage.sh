# shellcheck shell=bash
# Sourced by the scripts that build and run programs in several languages against an installed library.

# use_stage FOLDER: compilers, the loader and the packages take the library from there, and no other that is installed.
use_stage() {
    export PKG_CONFIG_PATH=$1/lib/pkgconfig LD_LIBRARY_PATH=$1/lib ETCD_CLIENT_LIBRARY=$1/lib/libetcd_client.so.0
    # Go's cache notices neither another answer of pkg-config nor a changed header, but it does notice these flags.
    CGO_CPPFLAGS="${CGO_CPPFLAGS:-} -DSTAGE_$(sha256sum "$1/include/etcd_client.h" | sha256sum | cut -c 1-16)"
    # Optimising the glue of cgo would take longer than the tests do.
    export CGO_CFLAGS=${CGO_CFLAGS:--O0}
    # No module is needed but the one here, and no other Go. The sources stay as they are.
    export CGO_CPPFLAGS GOTOOLCHAIN=local GOPROXY=off PYTHONDONTWRITEBYTECODE=1
}

find_go() {
    local candidate
    for candidate in ${GO:-go /usr/local/go/bin/go}; do
        "$candidate" version >/dev/null 2>&1 && echo "$candidate" && return
    done
    echo "SKIPPED: there is no Go here, neither in PATH nor in /usr/local/go/bin, nor by GO." >&2
    return 1
}
