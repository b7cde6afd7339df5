# The binaries of a release, and the C tests on each of their systems: docs/contributing/releasing.md.

ALL_SYSTEMS = $(shell . packaging/release/systems.sh && echo "$${systems[*]}")
SYSTEMS ?= $(ALL_SYSTEMS)
# Parts of a build use only one processor.
IN_PARALLEL := xargs --max-args=1 --max-procs=$$(nproc)

# Builds for SYSTEMS (all five) into target/systems/SYSTEM/tree.
.PHONY: binaries
binaries:
	@$(MAKE) --no-print-directory tools FOR=release
	@packaging/release/tools $(SYSTEMS) >/dev/null
	$(IN_PARALLEL) packaging/release/build <<<'$(SYSTEMS)'

.PHONY: dll
dll: ## use: Build the DLL for Windows, with import libraries and headers
	@$(MAKE) --no-print-directory tools FOR=dll
	@packaging/release/build x86_64-windows-gnu
	@echo "The DLL, its import libraries and the headers are in target/systems/x86_64-windows-gnu/tree."
	@echo "docs/packaging.md has the commands for each language."

# Runs the C tests on each of SYSTEMS, directly or under qemu or wine.
.PHONY: targets
targets: check-types binaries
	@for system in $(SYSTEMS); do $(WITH_ETCD) tests/install/targets/run target/systems/$$system/tree; done

# Type-checks the library and etcdc for Windows, macOS and FreeBSD; nothing is built or run.
.PHONY: check-types
check-types:
	@tests/install/targets/types

# Links a debug build for macOS, and checks what `make install`, pip and Bundler make of it; nothing is run.
.PHONY: macos
macos:
	@scripts/rust-target aarch64-apple-darwin
	@[ -x "$$(rustc --print target-libdir)/../bin/llvm-ar" ] || rustup component add llvm-tools
	cc=$$(tests/install/targets/macos-compiler); \
		export SDKROOT=$$(dirname "$$cc") CC_aarch64_apple_darwin=$$cc CARGO_TARGET_AARCH64_APPLE_DARWIN_LINKER=$$cc \
		AR_aarch64_apple_darwin=$$(rustc --print target-libdir)/../bin/llvm-ar CARGO_BUILD_TARGET=aarch64-apple-darwin; \
		cargo build --locked --lib; \
		cargo build --locked --package etcdc; \
		cargo rustc --locked --package etcdc --lib --crate-type cdylib
	tests/install/targets/macos '$(TARGET)/aarch64-apple-darwin/debug'

# Runs the Rust unit tests under wine.
.PHONY: windows-unit-tests
windows-unit-tests:
	@scripts/rust-target x86_64-pc-windows-gnu
	CARGO_ENCODED_RUSTFLAGS="-Cdlltool=$$PWD/packaging/release/dlltool-for-rustc" \
		CARGO_TARGET_X86_64_PC_WINDOWS_GNU_RUNNER=tests/install/targets/wine cargo test --lib --target x86_64-pc-windows-gnu
