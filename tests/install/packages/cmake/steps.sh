# shellcheck shell=bash
# What the scripts of this folder share, on the host and in a fresh root. They work in the current folder.

project=$(cd "$(dirname "${BASH_SOURCE[0]}")/project" && pwd)

fail() {
    echo "$0: $1" >&2
    exit 1
}

# quietly COMMAND...: leaves the output in the file `log`, and shows it only if COMMAND fails or CMake warns.
quietly() {
    if ! "$@" >log 2>&1 || grep -q '^CMake.* Warning' log; then fail "$*: $(cat log)"; fi
}

# build FOLDER CMAKE_ARGUMENT...: configures and builds the user's project.
build() {
    quietly cmake -S "$project" -B "$@"
    quietly cmake --build "$1"
}

says_ok() {
    local output
    output=$("$@") || fail "$* failed"
    [ "${output%$'\r'}" = ok ] || fail "$* printed: $output"
}

# run_programs FOLDER
run_programs() {
    says_ok "$1/app"
    says_ok "$1/app_static"
    [[ $(readelf -d "$1/app") == *'[libetcd_client.so.0]'* ]] || fail "$1/app does not load the library by its SONAME"
    [[ $(readelf -d "$1/app_static") != *libetcd_client.so* ]] || fail "$1/app_static loads the shared library"
}

# use_pkg_config LIBDIR
use_pkg_config() {
    # xargs understands the escaped spaces.
    PKG_CONFIG_LIBDIR=$1/pkgconfig pkg-config --cflags --libs etcd_client | xargs cc "$project/../../use.c" -o by-pkg-config
    LD_LIBRARY_PATH=$1 says_ok ./by-pkg-config
}

# use_installed BUILD LIBDIR: installs the user's project, moves it to "moved prefix", and uses the library from there.
use_installed() {
    rm -rf "moved prefix" found
    quietly cmake --install "$1" --prefix "$PWD/prefix"
    mv prefix "moved prefix"
    says_ok "moved prefix/bin/app"
    build found -DCMAKE_PREFIX_PATH="$PWD/moved prefix"
    run_programs found
    use_pkg_config "$PWD/moved prefix/$2"
}

# refused MESSAGE CMAKE_ARGUMENT...: configuring must fail with MESSAGE.
refused() {
    rm -rf refused
    if cmake -B refused "${@:2}" >log 2>&1; then fail "CMake accepted ${*:2}"; fi
    # CMake wraps its messages.
    [[ $(tr -s ' \n' ' ' <log) == *"$1"* ]] || fail "CMake did not say '$1': $(cat log)"
}
