# The packages of a release: docs/contributing/releasing.md.

.PHONY: release
release: ## release: Write every package into target/dist
	@$(MAKE) --no-print-directory tools FOR=release
	@# A wrong key should not show only after the builds.
	@[ -z "$${SIGNING_KEY:-}" ] || gpg --list-secret-keys -- "$$SIGNING_KEY" >/dev/null || \
		{ echo "GnuPG has no secret key '$$SIGNING_KEY'. Set SIGNING_KEY to one of 'gpg --list-secret-keys'." >&2; exit 1; }
	@$(MAKE) --no-print-directory binaries SYSTEMS='$(ALL_SYSTEMS)'
	@$(MAKE) --no-print-directory deb
	packaging/release/pack

.PHONY: deb
deb: ## release: Build the Debian packages into target/deb
	@$(MAKE) --no-print-directory tools FOR=deb
	rm -rf target/deb
	packaging/deb target/deb

# Installs and uses each package in a fresh root. RELEASE=FOLDER skips the build, and TIER=slow runs a short form without a release.
.PHONY: test-packages
test-packages: $(if $(IS_LONG),$(if $(RELEASE),,release),build build-bundle)
ifneq ($(IS_LONG),)
	scripts/with-etcd tests/install/packages/run '$(or $(RELEASE),target/dist)' $(PARTS)
else
	MAKEFLAGS= scripts/with-etcd tests/install/packages/short $(BUILT)
	scripts/check-package-readmes
endif

# Makes the release again from its source tarball, offline and elsewhere, and compares the two.
.PHONY: reproduce
reproduce: $(if $(RELEASE),,release)
	tests/install/packages/reproduce '$(or $(RELEASE),target/dist)'

# Checks the licences, versions and sources of all crates.
.PHONY: deny
deny:
	@packaging/cargo-deny

# Checks all crates against the RustSec list of vulnerabilities, which it fetches.
.PHONY: advisories
advisories:
	@packaging/cargo-deny advisories
