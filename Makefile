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
INTO = DESTDIR= PREFIX=$1 LIBDIR=$1/lib INCLUDEDIR=$1/include
# The target system's objcopy.
OBJCOPY ?= objcopy

# No rlib: only the tests need it, and it turns link-time optimisation off.
BUILD = scripts/require-cargo && cargo rustc --release --locked --lib --crate-type cdylib,staticlib -- $$(packaging/profile-flags)
# In front of a command whose builds use the call profile. It is written first, unless one fits this source and compiler.
WITH_PROFILE = scripts/install-missing python3; ETCD_CLIENT_PROFILE=$$(benches/profile); export ETCD_CLIENT_PROFILE;

.PHONY: help
help: ## use: Show this list
	@for heading in use develop test test-more release; do \
		[[ $$heading == test* ]] && printf '\nThe parts of make %s\n' $$heading || printf '\nTo %s\n' $$heading; \
		sed -n "s/^\([a-z0-9-]*\):.*## $$heading: /  \1"$$'\t/p' $(MAKEFILE_LIST) | expand -t 28; \
	done

.PHONY: quickstart
quickstart: staged ## use: Build the library and run a first C program on a real etcd (on ETCD_ENDPOINTS if set)
	@$(if $(ETCD_ENDPOINTS),,scripts/install-missing etcd)
	@scripts/with-etcd scripts/quickstart $(STAGE)

.PHONY: build
build: ## use: Build the shared and the static library into target/release
	$(BUILD)

.PHONY: staged
staged:
	@scripts/install-missing gcc pkg-config
	$(BUILD)
	@$(MAKE) --silent install-library $(call INTO,$(STAGE))

.PHONY: docs
docs: ## use: Build the documentation site in target/docs/html (a warning is an error)
	@scripts/install-missing python3 python3-venv
	packaging/site target/docs

.PHONY: man
man: ## use: Build the manual pages in target/man, and check them
	@scripts/install-missing mandoc python3
	rm -rf target/man
	packaging/man target/man
	scripts/check-man target/man

include tests/parts.mk

.PHONY: test-async
test-async: ## develop: Run the tests with every call made through a future
	@scripts/install-missing etcd gcc
	ETCD_TEST_CALLS=async cargo test --workspace --test scripted --test catalogue --test real_etcd -- $(NOT_ASYNC)

.PHONY: test-tls
test-tls: ## develop: Run the tests with real etcds over TLS, with client certificates and a password
	@scripts/install-missing etcd gcc
	ETCD_TEST_TRANSPORT=tls cargo test --workspace --test real_etcd

.PHONY: test-v3
test-v3: ## develop: Run the tests with real etcds, the examples and etcdc on each of etcd 3.5, 3.6 and 3.7, without the v2 API
	@scripts/install-missing gcc
	@for version in 3.5 3.6 3.7; do \
		scripts/etcd-version $$version >/dev/null || { [ $$? -eq 3 ] && continue; exit 1; }; \
		echo "etcd $$version"; export ETCD_TEST_SERVER=$$version; \
		cargo test --workspace --test real_etcd; \
		$(MAKE) --no-print-directory quickstart examples check-etcdc; \
	done

.PHONY: test-watches
test-watches: ## develop: Check watchers and mirrors under every fault, on etcd 3.4, 3.5.5, 3.5, 3.6 and 3.7 (long, as root)
	@scripts/install-missing etcd gcc
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft strace || true
	@for version in 3.4 3.5.5 3.5 3.6 3.7; do \
		scripts/etcd-version $$version >/dev/null || { [ $$? -eq 3 ] && continue; exit 1; }; \
		echo "etcd $$version"; export ETCD_TEST_SERVER=$$version; \
		cargo test --workspace --test real_etcd -- kv::watch kv::mirror kv::clientv3::watch kv::clientv3::mirror; \
		cargo test --workspace --test histories kv_watch:: -- --include-ignored --skip table::; \
	done

.PHONY: test-proxies
test-proxies: ## develop: Run the histories behind nginx and HAProxy, also over a slow link, on etcd 3.4 and the newest (long, as root)
	@scripts/install-missing etcd gcc nginx haproxy
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft || true
	@for version in 3.4 $$(scripts/newest-etcd); do \
		echo "etcd $$version"; export ETCD_TEST_SERVER=$$version; \
		ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-30} RUST_TEST_THREADS=2 scripts/rust-tests histories -- proxies:: --include-ignored; \
	done

.PHONY: test-counter
test-counter: ## develop: Let 16 threads count to 100,000 with receipts while members are killed, also behind HAProxy (long)
	@scripts/install-missing gcc haproxy
	ETCD_TEST_SERVER=$$(scripts/newest-etcd) ETCD_FAULT_COUNT=$${ETCD_FAULT_COUNT:-100000} \
		cargo test --workspace --test histories counter:: -- --include-ignored --nocapture

.PHONY: test-upgrade
test-upgrade: ## develop: Upgrade clusters from 3.5 over 3.6 to 3.7 under load, for ETCD_FAULT_SECONDS (120)
	@for version in 3.5 3.6 3.7; do scripts/etcd-version $$version >/dev/null || [ $$? -eq 3 ]; done
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-120} cargo test --workspace --test histories upgrade:: -- --nocapture

.PHONY: sanitize
sanitize: sanitize-short ## develop: Run the C tests under the address sanitizer and the thread sanitizer (5 minutes; installs a second Rust and clang 22)
	@if scripts/install-missing clang-22 rust-web; then scripts/with-etcd scripts/sanitize thread; \
	else echo "SKIPPED: the thread sanitizer: Debian 12's clang-22 and rustc-web cannot be had here." >&2; fi

.PHONY: miri
miri: ## develop: Run the unit tests of unsafe code in Miri (needs a nightly Rust with miri and rust-src)
	@scripts/miri

.PHONY: fuzz
fuzz: ## develop: Run the decoders of what servers send under libFuzzer, each for ETCD_FUZZ_SECONDS (60)
	@scripts/install-missing gcc g++
	@scripts/fuzz

.PHONY: stress
stress: ## develop: Run the C stress tests (forks, exits, signals, many threads), each for ETCD_STRESS_SECONDS (60)
	@scripts/install-missing gcc $(if $(ETCD_ENDPOINTS),,etcd)
	cargo build
	ETCD_STRESS_SECONDS=$${ETCD_STRESS_SECONDS:-60} ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-exits fork_storm guest hammer hammer_async signals} \
		scripts/with-etcd scripts/c-tests $(TARGET)/debug

.PHONY: examples
examples: staged ## use: Compile and run every program of examples-c (under WRAPPER if set), and compare its output
	@$(if $(ETCD_ENDPOINTS),,scripts/install-missing etcd)
	@# Optional: examples that need a missing one are reported as skipped.
	@scripts/install-missing libuv libevent glib || true
	@if command -v clang >/dev/null; then PKG_CONFIG_PATH=$(STAGE)/lib/pkgconfig $(MAKE) --no-print-directory -C examples-c --always-make CC=clang all; \
	else echo "SKIPPED: clang is missing: the examples are compiled by $(CC) alone" >&2; fi
	PKG_CONFIG_PATH=$(STAGE)/lib/pkgconfig LD_LIBRARY_PATH=$(STAGE)/lib scripts/with-etcd $(MAKE) --no-print-directory -C examples-c --always-make run

.PHONY: etcdc
etcdc: staged ## use: Build the command-line program stage/bin/etcdc
	@$(MAKE) --silent install-etcdc $(call INTO,$(STAGE))

.PHONY: test-go-race
test-go-race: staged-debug ## develop: Run the Go package's tests in the race detector
	@scripts/install-missing go
	@$(WITH_ETCD) scripts/check-bindings $(DEBUG_STAGE) go race

.PHONY: differential
differential: ## develop: Compare with Go's v2 client and clientv3, and the model with etcd, at length (needs Go)
	@scripts/install-missing etcd
	@scripts/differential

.PHONY: simulate
simulate: ## develop: Search for faults in simulated time: SEEDS=FIRST..LAST or a time (10m); SEED=N or SCHEDULE=FILE runs one
	@scripts/install-missing gcc
	cargo run --profile simulation --package etcd-test-simulation -- $(or $(SCHEDULE),$(SEED),$(SEEDS),10m)

.PHONY: lock-contest
lock-contest: ## develop: Let 20 processes compete for a lock under faults, also against Go's (11 minutes, as root)
	@scripts/install-missing etcd gcc go ip nft
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-600} cargo test --workspace --test histories locks::twenty -- --ignored --nocapture

.PHONY: faults
faults: ## develop: Break real clusters under load, check the histories, and time the recovery (20 minutes, as root)
	@scripts/install-missing etcd gcc
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft strace || true
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-60} cargo test --workspace --test histories -- --include-ignored --skip locks::twenty --skip kv_watch:: --skip proxies:: --skip counter::
	cargo test --workspace --test scripted shared_connections::idle -- --ignored
	@$(MAKE) --no-print-directory bench-recovery

FIGURES := bench-v3 bench bench-watch bench-scan bench-locks bench-options bench-languages bench-recovery lock-contest

.PHONY: figures
figures: export ETCD_WRITE_FIGURES = 1
figures: ## release: Run every benchmark on a clean commit, and write docs/performance.md (50 minutes, on a quiet machine, as root)
	@scripts/install-missing python3 go
	benches/page.py
	@$(MAKE) --no-print-directory --jobs=1 --keep-going $(FIGURES)

.PHONY: bench-recovery
bench-recovery: ## release: Measure how soon calls, watchers and mirrors recover from faults, and Go's (5 minutes, as root)
	@scripts/install-missing etcd gcc
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft strace || true
	ETCD_FAULT_TABLE=1 cargo test --workspace --test recovery -- --nocapture
	cargo test --workspace --test histories kv_watch::table -- --ignored --nocapture

.PHONY: bench
bench: ## release: Measure the keys API, a raw socket, libcurl and Go, on a quiet machine (7 minutes)
	@scripts/install-missing etcd gcc pkg-config python3 openssl
	@# Optional: peers that need a missing one are reported as skipped.
	@scripts/install-missing libcurl json-c go || true
	benches/run

.PHONY: bench-v3
bench-v3: ## release: Measure etcd_kv_*, Go's clientv3 and gRPC C++ on etcd 3.7, on a quiet machine (15 minutes)
	@scripts/install-missing gcc g++ pkg-config python3 go grpc++
	benches/v3

.PHONY: bench-watch
bench-watch: ## release: Measure v3 watchers and mirrors, Go's clientv3 and std::map, on a quiet machine (3 minutes)
	@scripts/install-missing gcc g++ python3 go
	benches/watch

.PHONY: bench-scan
bench-scan: ## release: Compare a scan of a million keys with etcdctl, on a quiet machine (3 minutes)
	@scripts/install-missing etcdctl gcc python3
	$(WITH_PROFILE) $(BUILD) && benches/scan $(TARGET)/release

.PHONY: bench-locks
bench-locks: ## release: Measure the handover of a lock, and of Go's Mutex, on a quiet machine (2 minutes)
	@scripts/install-missing gcc python3 go
	$(WITH_PROFILE) $(BUILD) && benches/locks $(TARGET)/release

.PHONY: bench-options
bench-options: ## release: Measure receipts, updates, Go's STM, the hook and the nearest member, on a quiet machine (3 minutes)
	@scripts/install-missing gcc python3 go
	$(WITH_PROFILE) $(BUILD) && benches/options $(TARGET)/release

.PHONY: bench-languages
bench-languages: ## release: Measure the packages and other clients, on a quiet machine (4 minutes); INSTALLED=PREFIX skips the build
	@scripts/install-missing gcc pkg-config python3 python3-venv go ruby
ifdef INSTALLED
	benches/languages '$(INSTALLED)'
else
	$(WITH_PROFILE) $(MAKE) --no-print-directory staged && benches/languages '$(STAGE)'
endif

.PHONY: profile
profile: ## release: Build into target/release with the call profile, as a release and the benchmarks do
	$(WITH_PROFILE) $(BUILD)

.PHONY: bench-counts
bench-counts: ## release: Regenerate benches/counts.txt: instructions, system calls and allocations of a call
	@scripts/install-missing gcc valgrind strace python3
	benches/counts write

.PHONY: generate
generate: ## develop: Write every generated file: the headers, the tables of the bindings, the ABI lists, messages, pictures
	@scripts/install-missing gcc python3
	scripts/generate

# One generator alone.
.PHONY: messages header abi cpp-header
messages header abi cpp-header:
	@scripts/install-missing gcc python3
	scripts/generate $@

include packaging/install.mk

# No prerequisites: an existing build is installed as it is, so that `sudo make install` needs no cargo.
$(SHARED):
	$(BUILD)

include packaging/packages.mk
include packaging/targets.mk

.PHONY: clean
clean: ## use: Remove all build output
	cargo clean
	rm -rf stage
	$(MAKE) --no-print-directory -C examples-c clean
	$(MAKE) --no-print-directory -C cli clean
