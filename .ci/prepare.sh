# shellcheck shell=bash
# Sourced by .ci/run, .ci/nightly and the checks of a release, at the top of the tree.
# It provides what the tests would otherwise skip, and makes a skip fail.

while read -r release commit; do
    if [ "$(git rev-parse --is-shallow-repository)" != false ] || ! git cat-file -e "$commit^{commit}"; then
        echo "CI needs the whole git history, and this clone is shallow or lacks release $release. The releases' programs and ABI" >&2
        echo "come from that history. Run 'git fetch --unshallow', or clone without --depth." >&2
        exit 1
    fi
done <packaging/releases

# rustup's cargo, before a distribution's older one.
export PATH="$HOME/.cargo/bin:$PATH:/usr/local/go/bin"
scripts/install-missing cargo make go

# Only CI pins Rust, so that a new release of clippy cannot fail an unchanged commit.
rust=1.95.0
if [[ $(rustc --version) != "rustc $rust "* ]] || ! cargo clippy --version >/dev/null || ! cargo fmt --version >/dev/null; then
    rustup toolchain install "$rust" --no-self-update --profile minimal --component clippy,rustfmt
    export RUSTUP_TOOLCHAIN=$rust
fi

go_root=$(scripts/current-go)
export PATH="$go_root/bin:$PATH"
unset GOROOT

export ETCD_TEST_ALLOWED_SKIPS=.ci/allowed-skips
# These would narrow the run.
unset SHORT TIER ETCD_TEST_SERVER ETCD_TEST_ENDPOINTS ETCD_FAULT_ONLY
# Nothing is built twice here, so what would speed that up is only written and never read.
export CARGO_INCREMENTAL=0

# With cgo in the package net, Go would compile net/http and gRPC again for each set of C flags. No debugger reads these programs.
# The long jobs build with Go's defaults, as users do.
use_quick_go_builds() {
    export GOFLAGS="${GOFLAGS:-} -tags=netgo,osusergo -gcflags=all=-dwarf=false -ldflags=-w" CGO_CFLAGS=-O0
}

# Where this fails, only the part for Miri does.
install_miri() {
    rustup toolchain install nightly --no-self-update --profile minimal --component miri,rust-src || true
}
