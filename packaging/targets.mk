# Builds for other systems than this one: docs/targets.md. Each leaves a tree in the shape of `make install` in
# target/TRIPLE/stage, and is reported as skipped where its tools cannot be installed.

.PHONY: targets
targets: ## release: Build for all four systems below, and run the C programs on them (10 minutes)
	@$(MAKE) --no-print-directory windows
	@$(MAKE) --no-print-directory musl
	@$(MAKE) --no-print-directory aarch64
	@$(MAKE) --no-print-directory portable
	@scripts/targets/types

.PHONY: windows
windows: ## release: Build the DLL for Windows by mingw, and run the C programs under wine
	@scripts/targets/windows

.PHONY: windows-unit-tests
windows-unit-tests: ## release: Run the Rust unit tests under wine
	@scripts/install-missing mingw wine
	@scripts/targets/rust-target x86_64-pc-windows-gnu
	CARGO_TARGET_X86_64_PC_WINDOWS_GNU_RUNNER=$(CURDIR)/scripts/targets/wine cargo test --lib --target x86_64-pc-windows-gnu

.PHONY: musl
musl: ## release: Build for musl (Alpine, static programs), and run the C programs there
	@scripts/targets/musl

.PHONY: aarch64
aarch64: ## release: Build for 64-bit ARM, and run C programs under qemu
	@scripts/targets/aarch64

.PHONY: portable
portable: ## release: Build for old Linux systems (glibc 2.17), and check that nothing newer is required
	@scripts/targets/portable
