# The parts of `make test` and `make test-more`: one target for each suite. Each installs what it needs, and also runs alone.
# TIER chooses among its tests; without it, a part runs them all. tests/jobs.mk says what runs when.

# SHORT=1 is the released name of this tier.
ifdef SHORT
TIER := slow
endif
export TIER
# Not empty if the long tier is wanted. Some parts then also run their other tests for longer.
IS_LONG := $(findstring long,$(or $(TIER),long))
ifeq ($(ETCD_TEST_SERVER),newest)
override export ETCD_TEST_SERVER := $(shell scripts/newest-etcd)
MAKEOVERRIDES := $(filter-out ETCD_TEST_SERVER=%,$(MAKEOVERRIDES))
endif

# For the scripts, which print how to repeat a failed test: scripts/one-test.sh.
export ETCD_TEST_PART = $(strip $@ $(foreach name,TIER ETCD_TEST_SERVER ETCD_TEST_TRANSPORT ETCD_TEST_CALLS ETCD_TEST_V2_TRANSPORT,$(if $($(name)),$(name)=$($(name)))))

DEBUG_STAGE := $(abspath $(TARGET))/debug/stage
# For the parts that take the debug library in CI, and the optimised one at night.
TIER_STAGED := $(if $(IS_LONG),staged,staged-debug)
TIER_STAGE := $(if $(IS_LONG),$(STAGE),$(DEBUG_STAGE))
# More threads than processors: the tests mostly wait.
RUST_TESTS := RUST_TEST_THREADS=4 scripts/rust-tests
# The fault laboratory makes and breaks networks with these, which only root may do.
LABORATORY_TOOLS = [ "$$(id -u)" -ne 0 ] || scripts/install-missing --optional ip nft strace
SIMULATED_SUITES := timing seeds schedules command

# What the parts need.

# Before the first part, so that what is missing is named before any build. A language that cannot be installed is skipped.
.PHONY: test-tools
test-tools:
	@scripts/install-missing cargo any-etcd gcc pkg-config cmake python3 openssl --optional etcd g++ clang go ruby curl ip

.PHONY: more-tools
more-tools: test-tools ## prepare: Install the tools of the other parts
	@scripts/install-missing etcd git valgrind shellcheck rubocop clang-tidy python3-venv zsh fish file puma ruby-async rspec mingw nginx haproxy \
		--optional abidw mandoc libuv libevent glib meson clang++-22
	@$(LABORATORY_TOOLS)
	@command -v etcdctl >/dev/null || { echo "etcdctl is missing: an etcd that Go has built comes without it. Put one into PATH." >&2; exit 1; }

.PHONY: build-for-test
build-for-test: test-tools ## prepare: Compile the three Rust suites of `make test`, which takes some minutes the first time
	@scripts/rust-tests --list lib scripted real_etcd >/dev/null

.PHONY: build-for-more
build-for-more: test-tools ## prepare: Compile the other Rust suites
	cargo test --quiet --workspace --no-run

.PHONY: staged-debug
staged-debug: test-tools ## prepare: Install the debug library for the tests in other languages
	@# Hiding Rust's symbols would delay every part, and only check-static-library needs it.
	@$(call INSTALL_DEBUG,$(DEBUG_STAGE)) INSTALL_STATIC=cp

.PHONY: newest-etcd
newest-etcd: test-tools ## prepare: Build the newest etcd
	@scripts/newest-etcd >/dev/null

.PHONY: newest-v2-etcd
newest-v2-etcd: test-tools ## prepare: Build etcd 3.5, the last one with the v2 API
	@$(call GET_ETCDS,3.5)

# The parts of `make test`.

.PHONY: test-unit
test-unit: test-tools ## test: The unit tests
	$(RUST_TESTS) lib

.PHONY: test-scripted
test-scripted: test-tools ## test: The client against scripted servers
	@# With four threads, these tests leave more than one processor idle.
	RUST_TEST_THREADS=8 scripts/rust-tests scripted

.PHONY: test-real-etcd
test-real-etcd: test-tools $(if $(filter-out quick,$(or $(TIER),all)),newest-etcd) ## test: Both APIs on a real etcd
	$(RUST_TESTS) real_etcd

.PHONY: test-c
test-c: staged-debug ## test: The C tests
	@$(WITH_ETCD) scripts/ctest "$(DEBUG_STAGE)" c

.PHONY: test-cpp
test-cpp: staged-debug ## test: The C++ tests: the quick tier of check-cpp
	@$(WITH_ETCD) env TIER=quick scripts/ctest "$(DEBUG_STAGE)" cpp

.PHONY: scenarios
scenarios: staged-debug ## test: The same scenarios print the same in every language, with both APIs
	@$(WITH_ETCD) scripts/check-scenarios "$(DEBUG_STAGE)"

# The parts of `make test-more`. Those for installation are in packaging/, and those that can also run for long in tests/long.mk.

.PHONY: test-other-suites
test-other-suites: test-tools ## test-more: The Rust suites that no other part names: the C API, the header, the layers, loom, tests/lib
	@scripts/install-missing valgrind
	$(RUST_TESTS) all --except lib scripted real_etcd catalogue $(SIMULATED_SUITES) histories recovery \
		against_go against_model against_v2 deployments availability

.PHONY: test-newest-v2
test-newest-v2: newest-v2-etcd ## test-more: The quick tier of test-real-etcd on etcd 3.5 with v2, which newer distributions have
	if etcd=$$(scripts/etcd-version 3.5 --if-built); then ETCD_BINARY=$$etcd RUST_TEST_THREADS=4 TIER=quick scripts/rust-tests real_etcd; fi

.PHONY: test-simulation
test-simulation: ## test-more: The client in simulated time: exact timing, the saved schedules and the first seeds
	@scripts/install-missing gcc
	scripts/rust-tests $(SIMULATED_SUITES)

.PHONY: test-catalogue
test-catalogue: test-tools ## test-more: The tests of Go's v2 client and of etcd's v2 server
	$(RUST_TESTS) catalogue

.PHONY: test-store
test-store: test-tools ## test-more: The catalogue's tests of the v2 store, which test our translation on an etcd without v2
	$(RUST_TESTS) catalogue::store catalogue::store_watch

# Their long tier has the whole sweeps of interrupts, which take up to an hour. So it runs only if TIER names it.
.PHONY: test-go test-python test-ruby
test-go: ## test-more: The Go package and its examples
test-python: ## test-more: The Python package and its examples
test-ruby: ## test-more: The Ruby package and its examples
test-go test-python test-ruby: staged-debug newest-etcd
	@$(if $(filter test-python,$@),scripts/install-missing python3-venv)
	@$(WITH_ETCD) env TIER=$(or $(TIER),slow) scripts/check-bindings "$(PACKAGE_STAGE)" $(@:test-%=%)

PACKAGE_STAGE = $(DEBUG_STAGE)
ifeq ($(TIER),long)
# With the leases of 20,000 locks, the debug library spends most of its time in the keeper's passes.
test-go: staged
test-go: PACKAGE_STAGE = $(STAGE)
endif

.PHONY: test-hosts
test-hosts: $(TIER_STAGED) ## test-more: The Python and Ruby packages in servers that fork, with greenlets and fibers, and their fixtures
	@scripts/install-missing python3-venv puma ruby-async rspec
	@. scripts/use-stage.sh; use_stage "$(TIER_STAGE)"; bindings/python/tests/run tests/hosts; $(if $(ETCD_TEST_ONLY),,bindings/ruby/hosts/run)

.PHONY: test-switching
test-switching: test-cpp-switching test-python-switching

.PHONY: test-cpp-switching
test-cpp-switching: $(TIER_STAGED) test-tools ## test-more: The layer for etcd-cpp-apiv3
	@scripts/install-missing --optional clang++-22
	scripts/with-etcd scripts/ctest "$(TIER_STAGE)" etcd-cpp-api

.PHONY: test-python-switching
test-python-switching: $(TIER_STAGED) newest-etcd ## test-more: The layers for python-etcd3 and python-etcd (and their originals)
	@scripts/install-missing python3-venv
	@. scripts/use-stage.sh; use_stage "$(TIER_STAGE)"; bindings/python/tests/run tests/switching

.PHONY: test-go-switching
test-go-switching: staged-debug ## test-more: The replacement for Go's v2 client, over v2 and on the newest etcd (and the original)
	@bindings/go/switching/run "$(DEBUG_STAGE)" $(or $(ETCD_TEST_SERVER),with-v2 "$$(scripts/newest-etcd)")

.PHONY: check-cpp
check-cpp: $(TIER_STAGED) test-tools ## test-more: The C++ header with every compiler, its misuse and its examples (and its tests under sanitizers)
	@scripts/install-missing --optional clang++-22
	@$(WITH_ETCD) scripts/ctest "$(TIER_STAGE)" cpp

.PHONY: check-etcdc
check-etcdc: $(TIER_STAGED) ## test-more: etcdc on real etcds (and under valgrind, and as it is installed)
	@scripts/install-missing etcd gcc cmake clang valgrind python3 openssl mandoc zsh fish
	scripts/ctest "$(TIER_STAGE)" etcdc

.PHONY: test-commands
test-commands: test-tools ## test-more: The tests keep away from the user's cluster, name missing tools, and hide no skip
	tests/lib/commands/run

.PHONY: check-tiers
check-tiers: staged-debug ## test-more: The tiers add up: each test runs in `make test`, in CI or at night, as it says
	@scripts/install-missing python3-venv
	tests/lib/commands/tiers "$(DEBUG_STAGE)"

.PHONY: check-oldest-rust
check-oldest-rust: ## test-more: The library compiles with the oldest Rust that Cargo.toml promises
	@scripts/check-oldest-rust "$(TARGET)/oldest-rust"

.PHONY: lint-rust
lint-rust: ## test-more: rustfmt and clippy
	@scripts/install-missing gcc
	cargo fmt --all --check
	rustfmt --edition 2024 --check tests/abi/fuzz/src/main.rs
	cargo clippy --workspace --all-targets -- -D warnings

.PHONY: lint-scripts
lint-scripts: ## test-more: The linters of the other languages, and mypy (clang-tidy also on unchanged files)
	@scripts/install-missing python3 git
	scripts/lint

.PHONY: test-generated
test-generated: test-tools ## test-more: The generated files are current, and the ABI of every release is intact
	@scripts/install-missing git --optional abidw
	scripts/generate/run --check

.PHONY: check-texts
check-texts: ## test-more: The links, names and figures of the documentation, which need no build
	@scripts/install-missing python3
	python3 -B tests/docs/check.py --texts

.PHONY: check-docs
check-docs: $(TIER_STAGED) ## test-more: The code blocks of the documentation run, and its links and names exist
	@scripts/install-missing gcc g++ python3 --optional libuv libevent glib go ruby
	@$(WITH_ETCD) scripts/check-docs "$(TIER_STAGE)"

.PHONY: test-examples
test-examples: examples ## test-more: The C examples, and the quickstart on the newest etcd
	@ETCD_TEST_SERVER=$$(scripts/newest-etcd) scripts/with-etcd scripts/quickstart "$(TIER_STAGE)"

.PHONY: test-debian-12 test-debian-13
test-debian-12: ## test-nightly: `make quickstart` and `make test` in a fresh Debian 12, as root and as an ordinary user (needs root)
test-debian-13: ## test-more: `make quickstart` and `make test` in a fresh Debian 13, as root and as an ordinary user (needs root)
test-debian-12 test-debian-13:
	@scripts/install-missing cargo git mmdebstrap
	tests/install/first-commands $(@:test-debian-%=%)

.PHONY: test-newest-rust
test-newest-rust: ## test-nightly: A plain `cargo build` and `cargo test` with only the newest stable Rust and a C compiler (needs root)
	@scripts/install-missing cargo git mmdebstrap
	tests/install/plain-cargo
