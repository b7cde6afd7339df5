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
PROGRAM := $(BUILT)/etcdc
# For a wheel or a gem: the library with etcdc in it.
BUNDLE := $(BUILT)/libetcdc$(suffix $(call SHARED_NAME,))
STAGE := $(abspath stage)
INTO = DESTDIR= PREFIX="$1" LIBDIR="$1/lib" INCLUDEDIR="$1/include"
# The target system's objcopy.
OBJCOPY ?= objcopy

BUILD = scripts/require-cargo && packaging/compile
# Installs the debug build, which the quickstart and the tests share, into the folder $1.
INSTALL_DEBUG = built=$$(scripts/build-for-tests); $(MAKE) --silent install-library BUILT="$$built" $(call INTO,$1)

# These variables may lead to a real cluster, so only the quickstart gets them. Tests take a cluster only from ETCD_TEST_ENDPOINTS.
CLUSTER_VARIABLES := $(filter ETCDCTL_% ETCD_ENDPOINTS ETCD_USER ETCD_PASSWORD,$(.VARIABLES))
$(foreach name,$(CLUSTER_VARIABLES),$(eval quickstart: override export $(name) := $$(value $(name))))
unexport ETCD_ENDPOINTS $(CLUSTER_VARIABLES)
MAKEOVERRIDES := $(filter-out $(addsuffix =%,$(CLUSTER_VARIABLES)),$(MAKEOVERRIDES))
# Without MAKEFLAGS, because a make that the command starts cannot share the job slots of this one.
WITH_ETCD = MAKEFLAGS= ETCD_ENDPOINTS=$${ETCD_TEST_ENDPOINTS:-} scripts/with-etcd
# Nor can cargo, which prefers this variable.
export CARGO_MAKEFLAGS :=
REQUIRE_ETCD = scripts/etcd-version $(or $(ETCD_TEST_SERVER),any) >/dev/null || \
	{ echo "etcd is missing. Put etcd 3.4 or newer into PATH, or install micromamba, conda or Go." >&2; exit 1; }
# Downloads may need the user's proxy, but the tests' made-up names and the fault laboratory's network must not reach it.
export NO_PROXY := $(or $(NO_PROXY),$(no_proxy),localhost),.invalid,10.203.0.0/16
# scripts/etcd-version puts an etcd with both APIs there. The one in PATH may be too new to have v2.
export PATH := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/libetcd_client/etcd/with-v2:$(PATH)

LIST_TARGETS = sed -n "s/^\([a-z0-9-]*\):.*\#\# $1: /  \1"$$'\t/p' $(MAKEFILE_LIST) | expand -t 17

.PHONY: help help-all
help:
	@$(call LIST_TARGETS,use)
	@echo; echo "make help-all also lists the targets for contributors."

help-all:
	@for heading in use develop release; do echo "To $$heading"; $(call LIST_TARGETS,$$heading); echo; done
	@echo "One test:  cargo test --workspace --test scripted NAME"
	@echo "One suite: tests/README.md names its target."

include packaging/tools.mk

.PHONY: quickstart
quickstart: ## use: Run a first C program on a private etcd or ETCD_ENDPOINTS
	@[ $(KERNEL) = Linux ] || { echo "The quickstart needs Linux. Here, run 'make install': see docs/guide/installing.md." >&2; exit 1; }
	@$(MAKE) --no-print-directory tools FOR=build
	@$(if $(ETCD_ENDPOINTS),,$(REQUIRE_ETCD))
	@echo "Building the debug library into stage/. The first build takes a few minutes."
	@$(call INSTALL_DEBUG,$(STAGE))
	@scripts/with-etcd scripts/quickstart "$(STAGE)"

.PHONY: build
build: ## use: Build the optimised libraries and etcdc into target/release
	@cat packaging/build-notice.txt
	$(BUILD) library
	$(BUILD) etcdc

.PHONY: build-bundle
build-bundle:
	@cat packaging/build-notice.txt
	$(BUILD) bundle

# Builds the optimised library, and installs it into stage/.
.PHONY: staged
staged:
	@$(MAKE) --no-print-directory tools FOR=build
	$(BUILD) library
	@$(MAKE) --silent install-library $(call INTO,$(STAGE))

.PHONY: docs
docs: ## use: Build the documentation site in target/docs/html
	@$(MAKE) --no-print-directory tools FOR=docs
	scripts/generate/site target/docs

.PHONY: man
man: ## use: Build the manual pages in target/man, and check them
	@$(MAKE) --no-print-directory tools FOR=docs
	rm -rf target/man
	scripts/generate/man target/man
	scripts/check-man target/man

include tests/parts.mk
include tests/long.mk

.PHONY: examples
examples: $(TIER_STAGED) ## use: Run each program of examples-c on a private etcd
	@if command -v clang-22 >/dev/null; then PKG_CONFIG_PATH="$(TIER_STAGE)/lib/pkgconfig" MAKEFLAGS= make -C examples-c --always-make CC=clang-22 all; \
	else echo "SKIPPED: clang-22 is missing: the examples are compiled by $(CC) alone" >&2; fi
	@export PKG_CONFIG_PATH="$(TIER_STAGE)/lib/pkgconfig" LD_LIBRARY_PATH="$(TIER_STAGE)/lib"; \
		$(WITH_ETCD) make -C examples-c --always-make run

.PHONY: etcdc
etcdc: ## use: Build the command-line program stage/bin/etcdc
	@$(MAKE) --no-print-directory tools FOR=build
	$(BUILD) etcdc
	@$(MAKE) --silent install-etcdc $(call INTO,$(STAGE))

include benches/targets.mk

.PHONY: generate
generate: ## develop: Write every generated file
	scripts/generate/run

include packaging/install.mk

# No prerequisites: an existing build is installed as it is, so that `sudo make install` needs no cargo.
$(SHARED):
	@cat packaging/build-notice.txt
	$(BUILD) library

$(PROGRAM):
	$(BUILD) etcdc

include packaging/packages.mk
include packaging/targets.mk

.PHONY: clean
clean: ## use: Remove all build output
	cargo clean
	rm -rf stage
	$(MAKE) --no-print-directory -C examples-c clean
