# The Debian packages that the targets need. `make tools` installs those for CI, and `make tools FOR=NAME` another group.
# Debian's CMake and Go are too old, so tests/README.md asks for those.

ONLY_DEBIAN_12 = $(if $(shell grep -s '^12[.]' /etc/debian_version),$1)

PACKAGES_build = gcc libc6-dev pkg-config
PACKAGES_docs = python3 python3-venv mandoc
PACKAGES_dll = gcc libc6-dev python3 gcc-mingw-w64-x86-64
PACKAGES_deb = $(PACKAGES_build) python3 debhelper dpkg-dev gem2deb
PACKAGES_release = $(PACKAGES_dll) $(PACKAGES_deb) git gnupg patchelf python3-venv ruby ruby-ffi
PACKAGES_test = $(PACKAGES_build) clang-22 curl g++ iproute2 openssl python3 ruby ruby-ffi
PACKAGES_ci = $(PACKAGES_test) $(PACKAGES_docs) $(PACKAGES_dll) abigail-tools clang-tidy-22 file fish git haproxy jq libevent-dev \
	libglib2.0-dev libuv1-dev meson mmdebstrap nftables nginx puma rubocop ruby-async ruby-rspec shellcheck strace valgrind zsh
PACKAGES_all = $(PACKAGES_ci) $(PACKAGES_release) g++-mingw-w64-x86-64 gcc-aarch64-linux-gnu libc6-dev-arm64-cross \
	libcurl4-openssl-dev libjson-c-dev libprotobuf-dev lintian llvm musl-tools ninja-build protobuf-compiler qemu-user unzip wine wine64 \
	$(call ONLY_DEBIAN_12,libclang-rt-22-dev llvm-22)

FOR := ci
WANTED_PACKAGES = $(sort $(or $(PACKAGES_$(FOR)),$(error FOR is '$(FOR)', but the groups are build, docs, dll, deb, release, test, ci and all)))
INSTALLED_PACKAGES = $(shell dpkg-query --show --showformat='$${db:Status-Status}=$${Package}\n' 2>/dev/null | sed -n 's/^installed=//p')
MISSING_PACKAGES = $(filter-out $(INSTALLED_PACKAGES),$(WANTED_PACKAGES))

AS_ROOT = $(if $(filter 0,$(shell id -u)),,sudo) env DEBIAN_FRONTEND=noninteractive PATH="$$PATH:/usr/sbin"
# Debian starts the two proxies when it installs them, and at each boot. The tests start their own.
APT_INSTALL = echo "Installing $1" && \
	$(AS_ROOT) apt-get update -qq && \
	$(AS_ROOT) apt-get install -qq --no-install-recommends $1 >/dev/null \
	$(foreach proxy,$(filter haproxy nginx,$1),&& $(AS_ROOT) invoke-rc.d --quiet $(proxy) stop && $(AS_ROOT) update-rc.d $(proxy) disable)
# This is no failure, because the machine may have the tools from elsewhere.
NAME_PACKAGES = echo "If a tool is missing below, install these Debian packages or their equivalents: $1" >&2
INSTALL_PACKAGES = $(if $1,command -v apt-get >/dev/null && $(APT_INSTALL) || $(NAME_PACKAGES))

.PHONY: tools
tools: ## develop: Install the Debian packages for CI; FOR=all for long runs
	@$(if $(filter docs,$(FOR)),,scripts/require-cargo)
	@$(call INSTALL_PACKAGES,$(MISSING_PACKAGES))
