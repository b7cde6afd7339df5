# shellcheck shell=bash
# Sourced by the other scripts of this folder, at the top of the tree. It provides the Rust that CI uses.

while read -r release commit; do
    if [ "$(git rev-parse --is-shallow-repository)" != false ] || ! git cat-file -e "$commit^{commit}"; then
        echo "CI needs the whole git history, and this clone is shallow or lacks release $release. The releases' programs and ABI" >&2
        echo "come from that history. Run 'git fetch --unshallow', or clone without --depth." >&2
        exit 1
    fi
done <packaging/releases

# rustup's cargo, before a distribution's older one.
export PATH="$HOME/.cargo/bin:$PATH:/usr/local/go/bin"
scripts/require-cargo
scripts/require-python

# Only CI pins Rust, so that a new release of clippy cannot fail an unchanged commit.
rust=1.100.1
if [[ $(rustc --version) != "rustc $rust "* ]] || ! cargo clippy --version >/dev/null || ! cargo fmt --version >/dev/null; then
    rustup toolchain install "$rust" --no-self-update --profile minimal --component clippy,rustfmt
    export RUSTUP_TOOLCHAIN=$rust
fi

# These would narrow the run.
unset TIER ETCD_TEST_SERVER ETCD_TEST_ENDPOINTS ETCD_TEST_ONLY ETCD_FAULT_ONLY
# Nothing is built twice here, so what would speed that up is only written and never read.
export CARGO_INCREMENTAL=0

# With cgo in the package net, Go would compile net/http and gRPC again for each set of C flags. No debugger reads these programs.
# The long runs build with Go's defaults, as users do.
use_quick_go_builds() {
    export GOFLAGS="${GOFLAGS:-} -tags=netgo,osusergo -gcflags=all=-dwarf=false -ldflags=-w" CGO_CFLAGS=-O0
}
