# The binaries of a release, and the C tests on each of their systems: docs/contributing/releasing.md.

ALL_SYSTEMS = $(shell . packaging/release/systems.sh && echo "$${systems[*]}")
SYSTEMS ?= $(ALL_SYSTEMS)
# Parts of a build use only one processor.
IN_PARALLEL := xargs --max-args=1 --max-procs=$$(nproc)

.PHONY: binaries
binaries: ## release: Build for SYSTEMS (all five) into target/systems/SYSTEM/tree
	@packaging/release/tools $(SYSTEMS) >/dev/null
	$(IN_PARALLEL) packaging/release/build <<<'$(SYSTEMS)'

.PHONY: dll
dll: ## use: Build the DLL for Windows, with import libraries and headers
	@packaging/release/build x86_64-windows-gnu
	@echo "The DLL, its import libraries and the headers are in target/systems/x86_64-windows-gnu/tree."
	@echo "docs/packaging.md has the commands for each language."

.PHONY: targets
targets: check-types binaries ## release: Build for SYSTEMS, and run the C tests there (qemu, wine); type-check for macOS, FreeBSD and MSVC
	@scripts/install-missing cmake
	@for system in $(SYSTEMS); do $(WITH_ETCD) tests/install/targets/run target/systems/$$system/tree; done

.PHONY: check-types
check-types: ## release: Type-check the library for Windows, macOS and FreeBSD; nothing is built or run
	@scripts/install-missing cargo gcc
	@tests/install/targets/types

.PHONY: macos
macos: ## release: Link a debug build for macOS, and check what `make install`, pip and Bundler make of it; nothing is run
	@scripts/install-missing clang pkg-config python3 python3-venv ruby unzip
	@scripts/rust-target aarch64-apple-darwin
	@[ -x "$$(rustc --print target-libdir)/../bin/llvm-ar" ] || rustup component add llvm-tools
	cc=$$(tests/install/targets/macos-compiler); \
		SDKROOT=$$(dirname "$$cc") CC_aarch64_apple_darwin=$$cc CARGO_TARGET_AARCH64_APPLE_DARWIN_LINKER=$$cc \
		AR_aarch64_apple_darwin=$$(rustc --print target-libdir)/../bin/llvm-ar cargo build --locked --lib --target aarch64-apple-darwin
	tests/install/targets/macos '$(TARGET)/aarch64-apple-darwin/debug'

.PHONY: windows-unit-tests
windows-unit-tests: ## release: Run the Rust unit tests under wine
	@scripts/install-missing mingw wine
	@scripts/rust-target x86_64-pc-windows-gnu
	CARGO_ENCODED_RUSTFLAGS="-Cdlltool=$$PWD/packaging/release/dlltool-for-rustc" \
		CARGO_TARGET_X86_64_PC_WINDOWS_GNU_RUNNER=tests/install/targets/wine cargo test --lib --target x86_64-pc-windows-gnu
