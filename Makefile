# make quickstart   is the first command to try, `make help` lists the others.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help

PREFIX ?= /usr/local
LIBDIR ?= $(PREFIX)/lib
INCLUDEDIR ?= $(PREFIX)/include
DESTDIR ?=

VERSION := $(shell packaging/version)
# The number in the SONAME, as in build.rs: the version's first number.
SOVERSION := $(firstword $(subst ., ,$(VERSION)))
# `make build`, `install` and `uninstall` also run on macOS, with its make 3.81, bash 3.2 and BSD tools.
KERNEL := $(shell uname -s)
# The shared library's file name with the version $1, which is empty or starts with a dot.
SHARED_NAME = $(if $(filter Darwin,$(KERNEL)),libetcd_client$1.dylib,libetcd_client.so$1)

TARGET := $(or $(CARGO_TARGET_DIR),target)
BUILT := $(TARGET)/release
SHARED := $(BUILT)/$(call SHARED_NAME,)
STATIC := $(BUILT)/libetcd_client.a
STAGE := $(abspath stage)
INTO = DESTDIR= PREFIX="$1" LIBDIR="$1/lib" INCLUDEDIR="$1/include"
# The target system's objcopy.
OBJCOPY ?= objcopy

# No rlib: only the tests need it.
BUILD = scripts/require-cargo && cargo rustc --release --locked --lib --crate-type cdylib,staticlib
# Installs the debug build, which the quickstart and the tests share, into the folder $1.
INSTALL_DEBUG = built=$$(scripts/build-for-tests); $(MAKE) --silent install-library BUILT="$$built" $(call INTO,$1)

# These variables may lead to a real cluster, so only the quickstart gets them. Tests take a cluster only from ETCD_TEST_ENDPOINTS.
CLUSTER_VARIABLES := $(filter ETCDCTL_% ETCD_ENDPOINTS ETCD_USER ETCD_PASSWORD,$(.VARIABLES))
$(foreach name,$(CLUSTER_VARIABLES),$(eval quickstart: override export $(name) := $$(value $(name))))
unexport ETCD_ENDPOINTS $(CLUSTER_VARIABLES)
MAKEOVERRIDES := $(filter-out $(addsuffix =%,$(CLUSTER_VARIABLES)),$(MAKEOVERRIDES))
WITH_ETCD = scripts/install-missing $(if $(filter without-v2,$(ETCD_TEST_SERVER)),any-etcd,etcd); \
	ETCD_ENDPOINTS=$${ETCD_TEST_ENDPOINTS:-} scripts/with-etcd
# Downloads may need the user's proxy, but the tests' made-up names and the fault laboratory's network must not reach it.
export NO_PROXY := $(or $(NO_PROXY),$(no_proxy),localhost),.invalid,10.203.0.0/16
# scripts/etcd-version puts an etcd with both APIs there. The one in PATH may be too new to have v2.
export PATH := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/libetcd_client/etcd/with-v2:$(PATH)

LIST_TARGETS = sed -n "s/^\([a-z0-9-]*\):.*\#\# $1: /  \1"$$'\t/p' $(MAKEFILE_LIST) | expand -t $2

.PHONY: help help-all
help:
	@$(call LIST_TARGETS,use,14)
	@echo; echo "make help-all also lists the parts of the tests, benchmarks and releases."

help-all:
	@for heading in use develop test test-more test-nightly prepare release; do \
		[[ $$heading == test* ]] && printf '\nThe parts of make %s\n' $$heading || printf '\nTo %s\n' $$heading; \
		$(call LIST_TARGETS,$$heading,28); \
	done
	@printf '\nTIER=quick, slow or long runs one tier of a part: see tests/README.md.\n'

.PHONY: quickstart
quickstart: ## use: Run a first C program on a private etcd, or on ETCD_ENDPOINTS
	@[ $(KERNEL) = Linux ] || { echo "The quickstart needs Linux. Here, run 'make install': see docs/guide/installing.md." >&2; exit 1; }
	@scripts/install-missing cargo gcc pkg-config $(if $(ETCD_ENDPOINTS),,any-etcd)
	@echo "Building the debug library into stage/. The first build takes a few minutes."
	@$(call INSTALL_DEBUG,$(STAGE))
	@scripts/with-etcd scripts/quickstart "$(STAGE)"

.PHONY: build
build: ## use: Build the optimised libraries into target/release
	@cat packaging/build-notice.txt
	$(BUILD)

.PHONY: staged
staged: ## prepare: Build the optimised library, and install it into stage/
	@scripts/install-missing cargo gcc pkg-config
	$(BUILD)
	@$(MAKE) --silent install-library $(call INTO,$(STAGE))

.PHONY: docs
docs: ## use: Build the documentation site in target/docs/html
	@scripts/install-missing python3 python3-venv
	scripts/generate/site target/docs

.PHONY: man
man: ## develop: Build the manual pages in target/man, and check them
	@scripts/install-missing mandoc python3
	rm -rf target/man
	scripts/generate/man target/man
	scripts/check-man target/man

include tests/parts.mk
include tests/long.mk
include tests/jobs.mk

.PHONY: examples
examples: $(TIER_STAGED) ## use: Run each program of examples-c on a private etcd
	@scripts/install-missing --optional libuv libevent glib
	@if command -v clang >/dev/null; then PKG_CONFIG_PATH="$(TIER_STAGE)/lib/pkgconfig" $(MAKE) --no-print-directory -C examples-c --always-make CC=clang all; \
	else echo "SKIPPED: clang is missing: the examples are compiled by $(CC) alone" >&2; fi
	@export PKG_CONFIG_PATH="$(TIER_STAGE)/lib/pkgconfig" LD_LIBRARY_PATH="$(TIER_STAGE)/lib"; \
		$(WITH_ETCD) $(MAKE) --no-print-directory -C examples-c --always-make run

.PHONY: etcdc
etcdc: staged ## use: Build the command-line program stage/bin/etcdc
	@$(MAKE) --silent install-etcdc $(call INTO,$(STAGE))

include benches/targets.mk

.PHONY: profile
profile:
	@echo "There is no call profile any more: 'make build' and 'make install' give the same optimised library as a release."

.PHONY: generate
generate: ## develop: Write every generated file: the headers, the tables of the bindings, the ABI lists, messages, pictures
	@scripts/install-missing gcc python3
	scripts/generate/run

include packaging/install.mk

# No prerequisites: an existing build is installed as it is, so that `sudo make install` needs no cargo.
$(SHARED):
	@cat packaging/build-notice.txt
	$(BUILD)

include packaging/packages.mk
include packaging/targets.mk

.PHONY: clean
clean: ## use: Remove all build output
	cargo clean
	rm -rf stage
	$(MAKE) --no-print-directory -C examples-c clean
	$(MAKE) --no-print-directory -C cli clean
