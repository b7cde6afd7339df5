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

TARGET := $(or $(CARGO_TARGET_DIR),target)
BUILT := $(TARGET)/release
SHARED := $(BUILT)/libetcd_client.so
STATIC := $(BUILT)/libetcd_client.a
STAGE := $(abspath stage)
INTO_STAGE := DESTDIR= PREFIX=$(STAGE) LIBDIR=$(STAGE)/lib INCLUDEDIR=$(STAGE)/include
# The target system's objcopy.
OBJCOPY ?= objcopy

# Without arguments, install-missing only checks for cargo.
# No rlib: only the tests need it, and it turns link-time optimisation off.
BUILD = scripts/install-missing && cargo rustc --release --locked --lib --crate-type cdylib,staticlib -- $$(packaging/profile-flags)

MEMCHECK := valgrind --quiet --leak-check=full --show-leak-kinds=definite,indirect,possible \
	--errors-for-leak-kinds=definite,indirect,possible --error-exitcode=99 --suppressions=tests/abi/c/valgrind.supp

# For targets that each keep one processor busy and measure no time. Install their tools first: apt-get cannot run twice at once.
TWO_AT_ONCE := --jobs=2 --output-sync=target

.PHONY: help
help: ## use: Show this list
	@for heading in use develop release; do \
		printf '\n%s\n' "$${heading^}"; \
		sed -n "s/^\([a-z0-9-]*\):.*## $$heading: /  \1\t/p" $(MAKEFILE_LIST) | expand -t 22; \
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
	@$(MAKE) --silent install-library $(INTO_STAGE)

.PHONY: docs
docs: ## use: Build the documentation site in target/docs/html (a warning is an error)
	@scripts/install-missing python3 python3-venv
	packaging/pictures --check
	packaging/messages-page --check
	packaging/site target/docs

.PHONY: man
man: ## use: Build the manual pages in target/man, and check them
	@scripts/install-missing mandoc python3
	rm -rf target/man
	packaging/man target/man
	scripts/check-man target/man

# Not prerequisites, which `make -j` would all run at once: many tests measure time.
.PHONY: test
test: ## develop: Install what the tests need and run them all: the seven parts below
	@$(MAKE) --no-print-directory lint
	@$(MAKE) --no-print-directory test-rust
	@$(MAKE) --no-print-directory test-c
	@$(MAKE) --no-print-directory $(TWO_AT_ONCE) test-docs test-cpp
	@$(MAKE) --no-print-directory test-languages
	@$(MAKE) --no-print-directory test-installed

.PHONY: lint
lint: ## develop: Check the Rust code with rustfmt and clippy, and the packaging scripts with shellcheck, ruff and mypy
	@scripts/install-missing gcc shellcheck python3 python3-venv ruby
	scripts/lint-packaging
	cargo fmt --all --check
	rustfmt --edition 2024 --check tests/fuzz/src/main.rs
	cargo clippy --workspace --all-targets -- -D warnings

.PHONY: test-rust
test-rust: ## develop: Run the Rust tests, and the short forms of test-tls, test-async and test-v3
	@scripts/install-missing etcd etcdctl gcc g++ clang pkg-config valgrind go python3
	@# The fault laboratory breaks the network with these, as root. Without them it reports what it skips.
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft strace || true
	@# More threads than processors: the tests mostly wait.
	RUST_TEST_THREADS=4 cargo test --workspace --no-fail-fast
	@# Always --workspace: cargo would compile a single package again, with other features.
	ETCD_TEST_TRANSPORT=tls cargo test --workspace --test real_etcd -- \
		setting:: creating:: deleting:: comparing:: reading:: not_served:: auth:: faults:: $(SHORT_KV) --skip watch_faults::
	RUST_TEST_THREADS=4 ETCD_TEST_CALLS=async cargo test --workspace --test scripted --test catalogue -- $(NOT_ASYNC)
	$(NEWEST_SERVER) cargo test --workspace --test real_etcd -- $(NEWEST) $(SHORT_KV) --skip members::a_leader
	$(NEWEST_SERVER) cargo test --workspace --test against_go kv::random_

.PHONY: test-c
test-c: ## develop: Run the C tests under valgrind and the address sanitizer, the C examples and etcdc's tests
	@scripts/install-missing etcd gcc clang pkg-config valgrind libuv libevent glib
	scripts/check-null-arguments
	scripts/check-after-fork
	@$(MAKE) --no-print-directory $(TWO_AT_ONCE) staged valgrind sanitize-short
	@$(NEWEST_SERVER) scripts/with-etcd scripts/quickstart $(STAGE)
	@$(MAKE) --no-print-directory --jobs=1 quickstart examples check-etcdc

.PHONY: test-docs
test-docs: check-docs ## develop: Check the documentation, and build the site and the manual pages
	@if scripts/install-missing python3-venv mandoc; then $(MAKE) --no-print-directory docs man; \
	else echo "SKIPPED: the site and the manual pages: python3-venv and mandoc cannot be installed here." >&2; fi

.PHONY: test-cpp
test-cpp: check-cpp ## develop: Test the C++ header and the programs of bindings/cpp/examples

.PHONY: test-languages
test-languages: ## develop: Test the Go, Ruby and Python packages, and run the scenarios in every language
	@scripts/install-missing go ruby python3
	@$(MAKE) --no-print-directory --jobs=1 check-bindings scenarios

.PHONY: test-installed
test-installed: etcdc ## develop: Check the optimised build: installation, ABI, programs of 0.1.0, cost of a call, size, the short form of test-packages
	@scripts/install-missing etcd g++ valgrind go ruby python3 python3-venv cmake git file
	@scripts/install-missing meson abidw debhelper || true
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing strace || true
	@$(MAKE) --no-print-directory $(TWO_AT_ONCE) test-packages-short check-installed check-abi check-cinstall
	scripts/check-released $(STAGE) short
	scripts/check-counts
	scripts/check-size $(SHARED)
	@packaging/cargo-deny
	@# Only the tests' build of the library may panic on demand (the feature test-faults).
	! grep -q 'a fault that a test asked for' $(SHARED)

# These tests count the connections of blocking calls, which asynchronous calls do not use.
NOT_ASYNC := --skip shared_connections::stuck_callers --skip many_calls::more_blocking_threads \
	--skip overload::more_calls_than_places --skip overload::a_call_that_waits_for_a_place \
	--skip ring::each_endpoint_is_asked_once_per_call --skip shared_connections::parallel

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

# The short form of test-v3 leaves out the tests that kill members.
NEWEST := locks::queue:: cluster:: setting:: creating:: deleting:: comparing:: reading:: lifetimes:: names:: members:: auth:: watching::a_watch
# The tests of etcd_kv_* without the catalogue, which starts many servers.
SHORT_KV := kv:: --skip kv::clientv3::
# Where 3.7 cannot be built, the installed etcd serves instead, with its v2 API switched off.
NEWEST_SERVER = server=3.7; scripts/etcd-version $$server >/dev/null || { [ $$? -eq 3 ]; server=without-v2; }; ETCD_TEST_SERVER=$$server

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

.PHONY: test-upgrade
test-upgrade: ## develop: Upgrade clusters from 3.5 over 3.6 to 3.7 under load, for ETCD_FAULT_SECONDS (120)
	@for version in 3.5 3.6 3.7; do scripts/etcd-version $$version >/dev/null || [ $$? -eq 3 ]; done
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-120} cargo test --workspace --test histories upgrade:: -- --nocapture

.PHONY: valgrind
valgrind: ## develop: Run the C tests under valgrind: any leak or error fails
	@scripts/install-missing gcc valgrind $(if $(ETCD_ENDPOINTS),,etcd)
	built=$$(scripts/build-for-tests); scripts/with-etcd scripts/c-tests "$$built" $(MEMCHECK)

.PHONY: sanitize
sanitize: sanitize-short ## develop: Run the C tests under the address sanitizer and the thread sanitizer (5 minutes; installs a second Rust and clang 22)
	@if scripts/install-missing clang-22 rust-web; then scripts/with-etcd scripts/sanitize thread; \
	else echo "SKIPPED: the thread sanitizer: Debian 12's clang-22 and rustc-web cannot be had here." >&2; fi

.PHONY: sanitize-short
sanitize-short: ## develop: Run the C tests under the address sanitizer alone (a minute)
	@scripts/install-missing gcc $(if $(ETCD_ENDPOINTS),,etcd)
	@scripts/with-etcd scripts/sanitize address

.PHONY: check-docs
check-docs: staged ## develop: Compile and run the code blocks of the documentation, and check its links and names
	@scripts/install-missing gcc g++ python3 $(if $(ETCD_ENDPOINTS),,etcd)
	@# Optional: code blocks that need a missing one are reported as skipped.
	@scripts/install-missing libuv libevent glib libcurl json-c go ruby || true
	scripts/with-etcd scripts/check-docs $(STAGE)

.PHONY: cpp-header
cpp-header: ## develop: Join the files of bindings/cpp/src into include/etcd_client.hpp
	scripts/join-cpp-header >include/etcd_client.hpp

.PHONY: check-cpp
check-cpp: staged
	@scripts/install-missing g++ clang pkg-config $(if $(ETCD_ENDPOINTS),,etcd)
	@scripts/with-etcd scripts/check-cpp $(STAGE)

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
	ETCD_STRESS_SECONDS=$${ETCD_STRESS_SECONDS:-60} ETCD_C_TESTS="exits fork_storm guest hammer hammer_async signals" \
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
	@$(MAKE) --silent install-etcdc $(INTO_STAGE)

.PHONY: check-etcdc
check-etcdc: staged ## develop: Test etcdc against real etcds
	@scripts/install-missing etcd gcc clang valgrind python3 openssl mandoc zsh fish
	scripts/check-etcdc $(STAGE)

.PHONY: check-bindings
check-bindings: staged ## develop: Run the examples and tests of the Go, Ruby and Python packages
	@$(if $(ETCD_ENDPOINTS),,scripts/install-missing etcd)
	@scripts/install-missing go ruby python3 || true
	@scripts/with-etcd scripts/check-bindings $(STAGE)
	@$(NEWEST_SERVER) scripts/with-etcd scripts/check-bindings $(STAGE) v3

.PHONY: check-bindings-long
check-bindings-long: staged ## develop: Run Go's tests in the race detector, and the type checker of Python
	@scripts/install-missing $(if $(ETCD_ENDPOINTS),,etcd)
	@scripts/install-missing go mypy || true
	@scripts/with-etcd scripts/check-bindings $(STAGE) long

.PHONY: scenarios
scenarios: staged ## develop: Run the same scenarios in every language, and compare what they print
	@scripts/install-missing gcc g++ pkg-config $(if $(ETCD_ENDPOINTS),,etcd)
	@scripts/install-missing go ruby python3 || true
	@scripts/with-etcd scripts/check-scenarios $(STAGE)

.PHONY: differential
differential: ## develop: Compare with Go's v2 client and clientv3 at length (needs Go)
	@scripts/install-missing etcd
	@scripts/differential

.PHONY: lock-contest
lock-contest: ## develop: Let 20 processes compete for a lock under faults, also beside Go's, and write docs/faults.md (11 minutes, as root)
	@scripts/install-missing etcd gcc go ip nft
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-600} cargo test --workspace --test histories locks::twenty -- --ignored --nocapture

.PHONY: faults
faults: ## develop: Break real clusters under load, check the histories, and write docs/faults.md (20 minutes, as root)
	@scripts/install-missing etcd gcc
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft strace || true
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-60} cargo test --workspace --test histories -- --include-ignored --skip locks::twenty --skip kv_watch::
	cargo test --workspace --test scripted shared_connections::idle -- --ignored
	ETCD_FAULT_TABLE=1 cargo test --workspace --test recovery
	cargo test --workspace --test histories kv_watch::table -- --ignored

.PHONY: bench
bench: ## release: Measure the library, a bare socket, libcurl and Go on a quiet machine, then run bench-v3 (40 minutes): docs/performance.md
	@scripts/install-missing etcd gcc pkg-config python3 openssl
	@# Optional: peers that need a missing one are reported as skipped.
	@scripts/install-missing libcurl json-c go || true
	benches/run
	@$(if $(NARROWED),,$(MAKE) --no-print-directory bench-v3)

# These variables choose a part of benches/run.
NARROWED = $(BENCH_SUBJECTS)$(BENCH_CELLS)$(BENCH_SERVERS)$(BENCH_VIEWS)$(BENCH_PROGRAMS)$(BENCH_SECONDS)

.PHONY: bench-v3
bench-v3: ## release: Measure etcd_kv_*, Go's clientv3 and gRPC C++ on etcd 3.7, on a quiet machine (20 minutes): docs/performance.md
	@scripts/install-missing gcc g++ pkg-config python3 go grpc++
	benches/v3

.PHONY: bench-watch
bench-watch: ## release: Measure v3 watchers and mirrors beside Go's clientv3 and std::map, on a quiet machine (3 minutes): docs/performance.md
	@scripts/install-missing gcc g++ python3 go
	benches/watch --write

.PHONY: bench-scan
bench-scan: build ## release: Compare a scan of a million keys with etcdctl, on a quiet machine (3 minutes)
	@scripts/install-missing etcd etcdctl gcc
	benches/scan $(TARGET)/release

.PHONY: bench-locks
bench-locks: build ## release: Measure the handover of a lock beside Go's Mutex, on a quiet machine (2 minutes)
	@scripts/install-missing gcc python3 go
	benches/locks --write $(TARGET)/release

.PHONY: profile
profile: ## release: Regenerate packaging/calls.profdata when the compiler changes or the counts rise (rustup component add llvm-tools)
	@scripts/install-missing etcd gcc g++ openssl python3
	benches/profile

.PHONY: bench-counts
bench-counts: ## release: Regenerate benches/counts.txt: instructions, system calls and allocations of a call
	@scripts/install-missing gcc valgrind strace python3
	benches/counts write

.PHONY: messages
messages: ## develop: Regenerate messages.rs, the messages of etcd v3, from etcd.proto
	ETCD_CLIENT_WRITE_MESSAGES=1 cargo test --package etcd-test-messages

.PHONY: header
header: ## develop: Regenerate include/etcd_client.h from src/
	ETCD_CLIENT_WRITE_HEADER=1 cargo build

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
