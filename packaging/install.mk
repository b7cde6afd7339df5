# What `make install` installs, how it is removed, and how both are tested.

# Where find_package looks, whatever the architecture: the files are the same for all, and the same from `cargo cinstall`.
CMAKE_DIR := $(PREFIX)/share/cmake/EtcdClient
# On no search path, because it answers to the name of etcd-cpp-apiv3.
OLD_NAME_DIR := $(PREFIX)/share/etcd_client/etcd-cpp-api
APIV3_HEADERS := bindings/etcd-cpp-api/include
# Not `install -d`, which resets the mode of an existing folder.
MKDIR := umask 022 && mkdir -p
MAN_DIR := $(PREFIX)/share/man
BASH_COMPLETIONS_DIR := $(PREFIX)/share/bash-completion/completions
ZSH_COMPLETIONS_DIR := $(PREFIX)/share/zsh/site-functions
FISH_COMPLETIONS_DIR := $(PREFIX)/share/fish/vendor_completions.d
VERSIONED := $(call SHARED_NAME,.$(VERSION))
SONAME := $(call SHARED_NAME,.$(SOVERSION))
ifeq ($(KERNEL),Darwin)
STUB_FLAGS := -Wl,-rpath,@loader_path/../lib -Wl,-rpath,@loader_path
# The library's install name starts with @rpath, so a program has to name its folder.
PC_FOR_SYSTEM := -e 's|^Libs: .*|& -Wl,-rpath,$${libdir}|' -e 's|^Libs.private: .*|Libs.private: -framework Security -framework CoreFoundation -liconv|'
else
# With the old tag, glibc prefers these folders to LD_LIBRARY_PATH, where a library without etcdc may be.
STUB_FLAGS := -Wl,--disable-new-dtags '-Wl,-rpath,$$ORIGIN/../lib:$$ORIGIN'
endif
ifeq ($(KERNEL),Linux)
INSTALL_STATIC = OBJCOPY='$(OBJCOPY)' packaging/static-library
else
INSTALL_STATIC = install -m 644
endif
# EtcdClientConfig.cmake finds libraries and headers by itself where most have them; other folders are named in it.
USUAL_LIBDIRS := |lib |lib64 $(addprefix |lib/%-linux-,gnu musl gnueabihf musleabihf)
ifeq ($(filter $(USUAL_LIBDIRS),$(subst |$(PREFIX)/,|,|$(LIBDIR))),)
NAME_FOLDERS += -e 's|^set(_EtcdClient_folders)|set(_EtcdClient_folders "$(LIBDIR)")|'
endif
ifneq ($(INCLUDEDIR),$(PREFIX)/include)
NAME_FOLDERS += -e 's|^set(_EtcdClient_include .*|set(_EtcdClient_include "$(INCLUDEDIR)")|'
endif

# Written in terms of the prefix, which `pkg-config --define-prefix` replaces where the tree was moved.
# It would split a folder at a space that is not escaped.
IN_PREFIX = sed -e 's|^\(.*dir\)=$(PREFIX)/|\1=$${prefix}/|' -e '/^[a-z]*=/s/ /\\ /g'
FILL_PC = sed -e 's|@PREFIX@|$(PREFIX)|' -e 's|@LIBDIR@|$(LIBDIR)|' -e 's|@INCLUDEDIR@|$(INCLUDEDIR)|' -e 's|@VERSION@|$(VERSION)|'
# The linker knows the folders below /usr/lib, and a file in /usr/share must be the same for every architecture.
IS_MULTIARCH = $(filter /usr/lib/%-linux-gnu /usr/lib/%-linux-gnueabihf,$(LIBDIR))
OLD_NAME_LIBDIR = $(if $(IS_MULTIARCH),/usr/lib,$(LIBDIR))
OLD_NAME_INPUT = $(if $(IS_MULTIARCH),-letcd_client,"$(FROM_OLD_NAME_TO_LIBDIR)/libetcd_client.so")
# The way to LIBDIR from the old name's own folder of libraries. It is relative within the prefix, so that the tree can be moved.
FROM_OLD_NAME_TO_LIBDIR = $(subst |,,$(subst |$(PREFIX)/,../../../../,|$(LIBDIR)))

.PHONY: install
install: $(SHARED) $(PROGRAM) ## use: Install the library, etcdc and manuals to PREFIX
	@$(MAKE) --no-print-directory install-built

.PHONY: install-built
install-built: install-library install-etcdc
	@packaging/install-manuals '$(DESTDIR)$(MAN_DIR)'

.PHONY: install-shared
install-shared:
	$(MKDIR) '$(DESTDIR)$(LIBDIR)/pkgconfig'
ifeq ($(KERNEL),Darwin)
	@# Unchanged, because the linker has signed it.
	install -m 755 '$(SHARED)' '$(DESTDIR)$(LIBDIR)/$(VERSIONED)'
else
	@# Function names go into a separate file, where debuggers, profilers and valgrind find them. Not
	@# beside the library, where ldconfig would take it for one.
	$(MKDIR) '$(DESTDIR)$(LIBDIR)/.debug'
	$(OBJCOPY) --only-keep-debug '$(SHARED)' '$(DESTDIR)$(LIBDIR)/.debug/$(VERSIONED).debug'
	chmod 644 '$(DESTDIR)$(LIBDIR)/.debug/$(VERSIONED).debug'
	$(OBJCOPY) --strip-all --add-gnu-debuglink='$(DESTDIR)$(LIBDIR)/.debug/$(VERSIONED).debug' \
		'$(SHARED)' '$(DESTDIR)$(LIBDIR)/$(VERSIONED)'
	chmod 755 '$(DESTDIR)$(LIBDIR)/$(VERSIONED)'
endif
	ln -sf $(VERSIONED) '$(DESTDIR)$(LIBDIR)/$(SONAME)'
	ln -sf $(VERSIONED) '$(DESTDIR)$(LIBDIR)/$(call SHARED_NAME,)'
	$(FILL_PC) $(PC_FOR_SYSTEM) packaging/etcd_client.pc.in | $(IN_PREFIX) >'$(DESTDIR)$(LIBDIR)/pkgconfig/etcd_client.pc'
	chmod 644 '$(DESTDIR)$(LIBDIR)/pkgconfig/etcd_client.pc'

.PHONY: install-library
install-library: install-shared install-apiv3 install-apiv3-link install-apiv3-libraries
	$(MKDIR) '$(DESTDIR)$(INCLUDEDIR)'
	$(INSTALL_STATIC) '$(STATIC)' '$(DESTDIR)$(LIBDIR)/libetcd_client.a'
	install -m 644 include/*.h* '$(DESTDIR)$(INCLUDEDIR)/'
	$(MKDIR) '$(DESTDIR)$(PREFIX)/share/etcd_client'
	install -m 644 packaging/tsan.supp packaging/valgrind.supp '$(DESTDIR)$(PREFIX)/share/etcd_client/'
	$(MKDIR) '$(DESTDIR)$(CMAKE_DIR)'
	sed -e '' $(NAME_FOLDERS) packaging/cmake/EtcdClientConfig.cmake >'$(DESTDIR)$(CMAKE_DIR)/EtcdClientConfig.cmake'
	sed 's|@VERSION@|$(VERSION)|' packaging/cmake/EtcdClientConfigVersion.cmake.in >'$(DESTDIR)$(CMAKE_DIR)/EtcdClientConfigVersion.cmake'
	chmod 644 '$(DESTDIR)$(CMAKE_DIR)'/EtcdClientConfig*.cmake

# The headers with the API of etcd-cpp-apiv3, and the files by which builds find them.
.PHONY: install-apiv3
install-apiv3:
	$(MKDIR) '$(DESTDIR)$(LIBDIR)/pkgconfig' '$(DESTDIR)$(OLD_NAME_DIR)'
	@# Twice, because neither cargo-c nor an archive for Windows has symbolic links.
	set -e; folders=$$(cd $(APIV3_HEADERS) && find * -type d); for folder in $$folders; do \
		for top in '$(DESTDIR)$(INCLUDEDIR)/etcd-cpp-api' '$(DESTDIR)$(OLD_NAME_DIR)/include'; do \
			($(MKDIR) "$$top/$$folder"); \
			install -m 644 $(APIV3_HEADERS)/$$folder/*.h* "$$top/$$folder/"; \
		done; \
	done
	$(FILL_PC) packaging/etcd_client_apiv3.pc.in | $(IN_PREFIX) >'$(DESTDIR)$(LIBDIR)/pkgconfig/etcd_client_apiv3.pc'
	sed -e 's|^libdir=.*|libdir=$(OLD_NAME_LIBDIR)|' -e 's|^includedir=.*|includedir=$(INCLUDEDIR)|' $(PC_FOR_SYSTEM) \
		packaging/etcd-cpp-api/etcd-cpp-api.pc | $(IN_PREFIX) >'$(DESTDIR)$(OLD_NAME_DIR)/etcd-cpp-api.pc'
	chmod 644 '$(DESTDIR)$(LIBDIR)/pkgconfig/etcd_client_apiv3.pc' '$(DESTDIR)$(OLD_NAME_DIR)/etcd-cpp-api.pc'
	install -m 644 packaging/etcd-cpp-api/*.cmake packaging/etcd-cpp-api/CMakeLists.txt '$(DESTDIR)$(OLD_NAME_DIR)/'

# The folder also stands in for the original's source, which has the headers in etcd/.
.PHONY: install-apiv3-link
install-apiv3-link: install-apiv3
	ln -sfn include/etcd '$(DESTDIR)$(OLD_NAME_DIR)/etcd'

# The linker scripts for -letcd-cpp-api, which Apple's linker cannot read. CMake gives a program their folder as its rpath, so the
# loader finds the library there too.
.PHONY: install-apiv3-libraries
install-apiv3-libraries:
ifneq ($(KERNEL),Darwin)
	$(MKDIR) '$(DESTDIR)$(OLD_NAME_DIR)/lib'
	set -e; for script in libetcd-cpp-api.so libetcd-cpp-api-core.so; do \
		sed 's|"[^"]*"|$(OLD_NAME_INPUT)|' packaging/etcd-cpp-api/lib/$$script >'$(DESTDIR)$(OLD_NAME_DIR)/lib/'$$script; \
		chmod 644 '$(DESTDIR)$(OLD_NAME_DIR)/lib/'$$script; \
	done
	$(if $(IS_MULTIARCH),,ln -sf '$(FROM_OLD_NAME_TO_LIBDIR)/$(SONAME)' '$(DESTDIR)$(OLD_NAME_DIR)/lib/$(SONAME)')
endif

.PHONY: install-etcdc
install-etcdc: install-etcdc-data
	$(MKDIR) '$(DESTDIR)$(PREFIX)/bin'
	install -m 755 '$(PROGRAM)' '$(DESTDIR)$(PREFIX)/bin/etcdc'

# What a wheel or a gem is made of. The stub finds the bundle in ../lib in a gem, and beside itself in a wheel.
.PHONY: install-bundle
install-bundle: install-etcdc-data
	@$(MAKE) --no-print-directory install-shared SHARED='$(BUNDLE)'
	$(MKDIR) '$(DESTDIR)$(PREFIX)/bin'
	$(CC) -O2 $(CPPFLAGS) $(CFLAGS) cli/stub.c $(LDFLAGS) '$(BUNDLE)' $(STUB_FLAGS) -o '$(DESTDIR)$(PREFIX)/bin/etcdc'
	chmod 755 '$(DESTDIR)$(PREFIX)/bin/etcdc'

.PHONY: install-etcdc-data
install-etcdc-data:
	$(MKDIR) '$(DESTDIR)$(MAN_DIR)/man1' \
		'$(DESTDIR)$(BASH_COMPLETIONS_DIR)' '$(DESTDIR)$(ZSH_COMPLETIONS_DIR)' '$(DESTDIR)$(FISH_COMPLETIONS_DIR)'
	install -m 644 docs/man/etcdc.1 '$(DESTDIR)$(MAN_DIR)/man1/etcdc.1'
	install -m 644 cli/completions/etcdc.bash '$(DESTDIR)$(BASH_COMPLETIONS_DIR)/etcdc'
	install -m 644 cli/completions/etcdc.zsh '$(DESTDIR)$(ZSH_COMPLETIONS_DIR)/_etcdc'
	install -m 644 cli/completions/etcdc.fish '$(DESTDIR)$(FISH_COMPLETIONS_DIR)/etcdc.fish'

.PHONY: uninstall
uninstall: ## use: Remove what `make install` installed, given the same settings
	rm -f '$(DESTDIR)$(LIBDIR)'/$(call SHARED_NAME,) '$(DESTDIR)$(LIBDIR)'/$(SONAME) \
		'$(DESTDIR)$(LIBDIR)'/$(call SHARED_NAME,.$(SOVERSION).*.*) '$(DESTDIR)$(LIBDIR)'/.debug/$(SONAME).*.debug \
		'$(DESTDIR)$(LIBDIR)/libetcd_client.a' '$(DESTDIR)$(LIBDIR)/pkgconfig/'etcd_client{,_apiv3}.pc \
		'$(DESTDIR)$(INCLUDEDIR)/etcd_client.h' '$(DESTDIR)$(INCLUDEDIR)/etcd_client.hpp' \
		'$(DESTDIR)$(PREFIX)/bin/etcdc' '$(DESTDIR)$(MAN_DIR)/man1/etcdc.1' '$(DESTDIR)$(BASH_COMPLETIONS_DIR)/etcdc' \
		'$(DESTDIR)$(ZSH_COMPLETIONS_DIR)/_etcdc' '$(DESTDIR)$(FISH_COMPLETIONS_DIR)/etcdc.fish'
	rm -rf '$(DESTDIR)$(PREFIX)/share/etcd_client' '$(DESTDIR)$(CMAKE_DIR)' '$(DESTDIR)$(INCLUDEDIR)/etcd-cpp-api'
	@packaging/install-manuals --remove '$(DESTDIR)$(MAN_DIR)'
	@# These may hold files of other packages.
	@rmdir '$(DESTDIR)$(LIBDIR)/.debug' '$(DESTDIR)$(PREFIX)/share/cmake' 2>/dev/null || true

# The static library shows only etcd_*, and runs beside another Rust library.
.PHONY: check-static-library
check-static-library:
	built=$$(scripts/build-for-tests); $(WITH_ETCD) tests/install/static-library/run "$$built" short

# `cargo cinstall` installs the same tree as `make install`.
.PHONY: check-cinstall
check-cinstall: $(SHARED)
	@cargo cinstall --version >/dev/null 2>&1 || cargo install --locked --features vendored-openssl cargo-c@0.10.24
	scripts/check-cinstall
