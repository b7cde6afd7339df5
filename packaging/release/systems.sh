# shellcheck shell=bash disable=SC2034
# The systems that a release has binaries for.

systems=(x86_64-linux-gnu aarch64-linux-gnu x86_64-linux-musl aarch64-linux-musl x86_64-windows-gnu)
oldest_glibc=2.17

# rust_target SYSTEM
rust_target() {
    sed -e 's/-linux-/-unknown-linux-/' -e 's/-windows-/-pc-windows-/' <<<"$1"
}

# zig_cc SYSTEM: prints the command that compiles C for a Linux SYSTEM. packaging/release/tools installs it.
zig_cc() {
    echo "python-zig cc -target ${1/%-gnu/-gnu.$oldest_glibc}"
}
