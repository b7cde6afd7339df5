# Packages and tarballs: docs/packaging.md.

TARGET_TRIPLE ?= $(shell rustc -vV | sed -n 's/^host: //p')

.PHONY: deb
deb: ## release: Build the Debian packages into target/deb
	@scripts/install-missing gcc pkg-config python3 debhelper
	packaging/deb $(TARGET)/deb

.PHONY: dist
dist: ## release: Build the tarball, its bill of materials and checksums into target/dist, for TARGET_TRIPLE (this machine's)
	@scripts/install-missing gcc pkg-config python3
	packaging/dist --target $(TARGET_TRIPLE) $(TARGET)/dist

.PHONY: reproduce
reproduce: ## release: Build packages and tarball twice from source, once offline, then compare and use them (10 minutes)
	@scripts/install-missing gcc pkg-config python3 python3-venv debhelper lintian $(if $(ETCD_ENDPOINTS),,etcd)
	scripts/with-etcd scripts/reproduce-packages

.PHONY: deny
deny: ## release: Check the licences, versions and sources of all crates by cargo-deny
	@packaging/cargo-deny
