# The packages of a release: docs/contributing/releasing.md.

.PHONY: release
release: ## release: Write every package into target/dist; settings: SIGNING_KEY, RELEASE_URL, GO_MODULE
	@scripts/install-missing git ruby $(if $(SIGNING_KEY),gpg)
	@# A wrong key should not show only after the builds.
	@[ -z "$${SIGNING_KEY:-}" ] || gpg --list-secret-keys -- "$$SIGNING_KEY" >/dev/null || \
		{ echo "GnuPG has no secret key '$$SIGNING_KEY'. Set SIGNING_KEY to one of 'gpg --list-secret-keys'." >&2; exit 1; }
	@$(MAKE) --no-print-directory binaries SYSTEMS='$(ALL_SYSTEMS)'
	@$(MAKE) --no-print-directory deb
	packaging/release/pack

.PHONY: deb
deb: ## release: Build the Debian packages into target/deb
	@scripts/install-missing gcc pkg-config python3 debhelper
	rm -rf target/deb
	packaging/deb target/deb

.PHONY: test-packages
test-packages: $(if $(IS_LONG),$(if $(RELEASE),,release),staged) ## release: Install and use the packages (in fresh roots, as root; RELEASE=FOLDER skips the build)
ifneq ($(IS_LONG),)
	@scripts/install-missing etcd gcc g++ pkg-config cmake ninja git go ruby python3 python3-venv gpg file lintian debhelper mmdebstrap \
		musl-gcc aarch64-linux-gnu-gcc qemu-aarch64 mingw wine valgrind strace
	scripts/with-etcd tests/install/packages/run '$(or $(RELEASE),target/dist)' $(PARTS)
else
	@scripts/install-missing etcd gcc g++ pkg-config cmake git file ruby python3 python3-venv --optional debhelper
	scripts/with-etcd tests/install/packages/short $(BUILT)
	scripts/check-package-readmes
endif

.PHONY: reproduce
reproduce: $(if $(RELEASE),,release) ## release: Make the release again from its source tarball, offline and elsewhere, and compare
	tests/install/packages/reproduce '$(or $(RELEASE),target/dist)'

.PHONY: deny
deny: ## test-more: Check the licences, versions and sources of all crates by cargo-deny
	@packaging/cargo-deny

.PHONY: advisories
advisories: ## release: Check all crates against the RustSec list of vulnerabilities, which it fetches
	@packaging/cargo-deny advisories
