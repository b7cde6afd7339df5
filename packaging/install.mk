# What `make install` installs beside the libraries and headers, how it is removed, and how both are tested.

# Where find_package looks, whatever the architecture: the files are the same for all, and the same from `cargo cinstall`.
CMAKE_DIR := $(PREFIX)/share/cmake/EtcdClient
MAN_DIR := $(PREFIX)/share/man
ETCDC := examples-c/etcdc/etcdc
# EtcdClientConfig.cmake finds libraries and headers by itself where most have them; other folders are named in it.
USUAL_LIBDIRS := $(PREFIX)/lib $(PREFIX)/lib64 $(addprefix $(PREFIX)/lib/%-linux-,gnu musl gnueabihf musleabihf)
ifeq ($(filter $(USUAL_LIBDIRS),$(LIBDIR)),)
NAME_FOLDERS += -e 's|^set(_EtcdClient_folders)|set(_EtcdClient_folders "$(LIBDIR)")|'
endif
ifneq ($(INCLUDEDIR),$(PREFIX)/include)
NAME_FOLDERS += -e 's|^set(_EtcdClient_include .*|set(_EtcdClient_include "$(INCLUDEDIR)")|'
endif

install: install-data

.PHONY: install-data
install-data:
	install -d '$(DESTDIR)$(CMAKE_DIR)'
	sed -e '' $(NAME_FOLDERS) packaging/cmake/EtcdClientConfig.cmake >'$(DESTDIR)$(CMAKE_DIR)/EtcdClientConfig.cmake'
	sed 's|@VERSION@|$(VERSION)|' packaging/cmake/EtcdClientConfigVersion.cmake.in >'$(DESTDIR)$(CMAKE_DIR)/EtcdClientConfigVersion.cmake'
	@packaging/install-manuals '$(DESTDIR)$(MAN_DIR)'
	@# Only if `make etcdc` has built it.
	@[ ! -e $(ETCDC) ] || $(MAKE) --no-print-directory install-etcdc

.PHONY: install-etcdc
install-etcdc:
	install -D -m 755 $(ETCDC) '$(DESTDIR)$(PREFIX)/bin/etcdc'
	install -D -m 644 docs/man/etcdc.1 '$(DESTDIR)$(MAN_DIR)/man1/etcdc.1'

.PHONY: uninstall
uninstall: ## use: Remove what `make install` installed, given the same PREFIX, LIBDIR, INCLUDEDIR and DESTDIR
	rm -f '$(DESTDIR)$(LIBDIR)'/libetcd_client.so '$(DESTDIR)$(LIBDIR)'/libetcd_client.so.$(SOVERSION) \
		'$(DESTDIR)$(LIBDIR)'/libetcd_client.so.$(SOVERSION).*.* '$(DESTDIR)$(LIBDIR)'/.debug/libetcd_client.so.$(SOVERSION).*.debug \
		'$(DESTDIR)$(LIBDIR)/libetcd_client.a' '$(DESTDIR)$(LIBDIR)/pkgconfig/etcd_client.pc' \
		'$(DESTDIR)$(INCLUDEDIR)/etcd_client.h' '$(DESTDIR)$(INCLUDEDIR)/etcd_client.hpp' \
		'$(DESTDIR)$(PREFIX)/bin/etcdc' '$(DESTDIR)$(MAN_DIR)/man1/etcdc.1'
	rm -rf '$(DESTDIR)$(PREFIX)/share/etcd_client' '$(DESTDIR)$(CMAKE_DIR)'
	@packaging/install-manuals --remove '$(DESTDIR)$(MAN_DIR)'
	@# These may hold files of other packages.
	@rmdir --ignore-fail-on-non-empty '$(DESTDIR)$(LIBDIR)/.debug' '$(DESTDIR)$(PREFIX)/share/cmake' 2>/dev/null || true

.PHONY: check-installed
check-installed: $(SHARED) ## release: Install into an empty prefix, and build and run programs from there alone: cc, CMake, Meson, C++
	@scripts/install-missing gcc g++ pkg-config $(if $(ETCD_ENDPOINTS),,etcd)
	@# Optional: builds that need a missing one are reported as skipped.
	@scripts/install-missing cmake meson || true
	scripts/check-static-link
	scripts/with-etcd scripts/check-installed $(SHARED) $(STATIC)

.PHONY: check-cinstall
check-cinstall: ## release: Compare the tree of `cargo cinstall` with that of `make install`, where cargo-c is installed
	@scripts/install-missing gcc pkg-config
	scripts/check-cinstall

.PHONY: abi
abi: ## release: Regenerate packaging/abi from the header: symbols, numbers, types
	@scripts/install-missing gcc abidw python3
	packaging/abi/write

.PHONY: check-abi
check-abi: $(SHARED) ## release: Compare the library and its header with packaging/abi, and the glibc it needs with the stated one
	@scripts/install-missing gcc
	@scripts/install-missing abidw || true
	scripts/check-abi $(SHARED)
	scripts/check-glibc $(SHARED)

.PHONY: check-released
check-released: staged ## release: Run the examples and tests of release 0.1.0, taken from git, with this build
	@scripts/install-missing etcd gcc g++ pkg-config python3 openssl
	@scripts/install-missing libuv libevent glib go ruby || true
	scripts/check-released $(STAGE)
