# `make test` and `make test-more`, and their parts: tests/README.md. Each part installs what it needs, and also runs alone.

EMPTY :=
IN_ONE_STEP = $(subst $(EMPTY) ,+,$(strip $1))

# The steps in their order. The parts of one step run two at a time, so the longest comes first. Many tests measure time: none runs
# beside a build of the library, and the strictest have a step of their own. `make test` uses only the debug build.
QUICK := build-for-test staged-debug \
	$(call IN_ONE_STEP,test-unit test-calls test-go:short test-python test-ruby:short test-cpp test-c scenarios) test-scripted
# CI has 45 minutes on two processors. So most parts run in their short form here, and whole at night.
MORE := more-tools $(call IN_ONE_STEP,staged build-for-more newest-etcd lint-rust) staged-debug \
	$(call IN_ONE_STEP,test-simulation:short test-generated test-commands site) lint-scripts:idle check-counts \
	$(call IN_ONE_STEP,check-released:short test-packages:short test-switching check-docs check-cpp:short valgrind:short \
		check-installed:short test-bindings:short test-hosts test-examples test-scarce-memory check-binary) \
	$(call IN_ONE_STEP,test-real-etcd:short test-other-suites check-etcdc:short test-newest-etcd test-go-switching) \
	$(call IN_ONE_STEP,faults:short differential:short test-tls:short) test-proxies:short test-deployments:short
NIGHTLY := more-tools staged upgrade-etcds advisories check-oldest-rust rustdoc check-cinstall check-installed check-cpp \
	scenarios-optimised test-bindings check-etcdc test-simulation test-real-etcd test-old-etcd check-released \
	test-v3 test-upgrade test-tls test-async test-watches test-proxies test-deployments test-counter faults lock-contest differential \
	simulate fuzz miri sanitize valgrind stress test-go-race test-go-switching-old

# For the scripts, which print how to repeat a failed test: scripts/one-test.sh.
export ETCD_TEST_PART = $@$(if $(SHORT), SHORT=1)
RUN_PARTS = scripts/run-parts $(if $(findstring k,$(firstword -$(MAKEFLAGS))),--keep-going)

.PHONY: test test-more test-all test-nightly
test: test-tools ## use: Run each API on a real etcd, from every language
	@$(RUN_PARTS) $(QUICK)

test-more: test-tools ## use: Run the linters and the other tests of CI
	@$(RUN_PARTS) $(MORE)

test-all: test-tools ## develop: Run test and test-more
	@$(RUN_PARTS) $(QUICK) $(MORE)

test-nightly: test-tools ## develop: Run the long tests, as .ci/nightly does (hours, as root)
	@$(RUN_PARTS) $(NIGHTLY)

.PHONY: lint
lint: test-tools ## develop: Run all linters: lint-rust and lint-scripts
	@$(RUN_PARTS) lint-rust lint-scripts

# The parts of `make test`.

DEBUG_STAGE := $(abspath $(TARGET))/debug/stage
UNIT_SUITES := lib layers header capi
SIMULATED_SUITES := timing seeds command
# The suites that some part names. test-other-suites runs the rest, so a new suite can't be forgotten.
NAMED_SUITES := $(UNIT_SUITES) $(SIMULATED_SUITES) schedules committed scripted real_etcd histories recovery against_go against_model against_v2 \
	deployments availability
# More threads than processors: the tests mostly wait.
RUST_TESTS := RUST_TEST_THREADS=4 scripts/rust-tests
# The fault laboratory makes and breaks networks with these, which only root may do.
LABORATORY_TOOLS = [ "$$(id -u)" -ne 0 ] || scripts/install-missing --optional ip nft strace
ON_NEWEST_ETCD = ETCD_TEST_SERVER=$$(scripts/newest-etcd); export ETCD_TEST_SERVER;

# Before the first part, so that what is missing is named before any build. A language that cannot be installed is skipped.
.PHONY: test-tools
test-tools:
	@scripts/install-missing cargo etcd gcc pkg-config python3 openssl --optional g++ clang go ruby curl ip

.PHONY: build-for-test
build-for-test: test-tools ## test: Compile the Rust suites, which takes some minutes the first time
	cargo test --quiet --workspace --no-run --lib $(addprefix --test ,$(filter-out lib,$(UNIT_SUITES)) scripted real_etcd)

.PHONY: staged-debug
staged-debug: test-tools ## test: Install the debug library for the tests in other languages
	@$(call INSTALL_DEBUG,$(DEBUG_STAGE))

.PHONY: test-unit
test-unit: test-tools ## test: The unit tests, the layers, the header, and the C API from Rust
	$(RUST_TESTS) $(UNIT_SUITES)

.PHONY: test-scripted
test-scripted: test-tools ## test: The client against scripted servers
	$(RUST_TESTS) scripted

QUICK_CALLS := locks::queue:: locks::data_format:: cluster:: setting:: creating:: deleting:: comparing:: \
	reading:: lifetimes:: names:: members:: auth:: watching::a_watch kv::
# The catalogue of clientv3 is slow because it starts many servers.
SLOW_AMONG_THEM := kv::clientv3:: members::a_leader
SHORT_CALLS := $(QUICK_CALLS) $(addprefix --skip ,$(SLOW_AMONG_THEM))

.PHONY: test-calls
test-calls: test-tools ## test: Both APIs on a real etcd, without the tests that kill members
	@# These tests need etcd 3.7, so test-newest-etcd runs them.
	$(RUST_TESTS) real_etcd -- $(SHORT_CALLS) --skip the_keys_of_a_lease_are_refused --skip kv::range_streams::

.PHONY: test-c
test-c: staged-debug ## test: The C tests, on an etcd with both APIs
	@$(WITH_ETCD) scripts/c-tests "$(DEBUG_STAGE)/lib"

.PHONY: test-cpp
test-cpp: staged-debug ## test: The C++ tests
	@$(WITH_ETCD) scripts/check-cpp "$(DEBUG_STAGE)" quick

.PHONY: test-go test-python test-ruby
test-go: ## test: The Go package and its examples
test-python: ## test: The Python package and its examples
test-ruby: ## test: The Ruby package and its examples
test-go test-python test-ruby: staged-debug
	@$(WITH_ETCD) scripts/check-bindings "$(DEBUG_STAGE)" $(@:test-%=%) $(if $(SHORT),short)

.PHONY: scenarios
scenarios: staged-debug ## test: The same scenarios print the same in every language
	@$(WITH_ETCD) scripts/check-scenarios "$(DEBUG_STAGE)"

# The parts of `make test-more`. Those for installation are in packaging/.

.PHONY: more-tools
more-tools: test-tools ## test-more: Install the tools of the other parts
	@scripts/install-missing git valgrind shellcheck rubocop clang-tidy python3-venv zsh fish cmake file puma ruby-async rspec mingw \
		--optional abidw mandoc libuv libevent glib meson debhelper
	@$(LABORATORY_TOOLS)
	@command -v etcdctl >/dev/null || { echo "etcdctl is missing: an etcd that Go has built comes without it. Put one into PATH." >&2; exit 1; }

.PHONY: build-for-more
build-for-more: test-tools ## test-more: Compile the other Rust suites
	cargo test --quiet --workspace --no-run

.PHONY: newest-etcd upgrade-etcds
newest-etcd: test-tools ## test-more: Build the newest etcd
	@scripts/newest-etcd >/dev/null

upgrade-etcds: newest-etcd ## develop: Build etcd 3.5, 3.6 and 3.7
	@$(call FOR_EACH_ETCD,3.6 3.5) done

.PHONY: lint-rust
lint-rust: ## test-more: rustfmt and clippy
	@scripts/install-missing gcc
	cargo fmt --all --check
	rustfmt --edition 2024 --check tests/fuzz/src/main.rs
	cargo clippy --workspace --all-targets -- -D warnings

.PHONY: test-generated
test-generated: test-tools ## test-more: The generated files are current, and the ABI of every release is intact
	@scripts/install-missing git --optional abidw
	scripts/generate --check

.PHONY: test-commands
test-commands: test-tools ## test-more: The tests keep away from the user's cluster, name missing tools, and hide no skip
	tests/commands/run

.PHONY: test-simulation
test-simulation: ## test-more: The client in simulated time: exact timing, and the first seeds of `make simulate` (and the saved schedules)
	@scripts/install-missing gcc
	scripts/rust-tests $(SIMULATED_SUITES) $(if $(SHORT),,schedules)

.PHONY: test-newest-etcd
test-newest-etcd: test-tools ## test-more: Both APIs on the newest etcd, without the tests that kill members
	$(ON_NEWEST_ETCD) scripts/rust-tests real_etcd -- $(SHORT_CALLS)

# Runs the check $2 of the package for the language $1. A failure names that language's target, which can repeat it.
CHECK_PACKAGE = env ETCD_TEST_PART="test-$1$${ETCD_TEST_SERVER:+ ETCD_TEST_SERVER=$$ETCD_TEST_SERVER}" ETCD_TEST_ONLY=$2 \
	scripts/check-bindings "$(DEBUG_STAGE)" $1

.PHONY: test-bindings
test-bindings: staged-debug ## test-more: go vet, Go's README, and the three packages on the newest etcd (and Ruby with Fiddle)
	@for check in vet readme old-path; do $(WITH_ETCD) $(call CHECK_PACKAGE,go,$$check); done
ifndef SHORT
	@$(WITH_ETCD) $(call CHECK_PACKAGE,ruby,tests-fiddle)
endif
	@$(ON_NEWEST_ETCD) for language in go python ruby; do $(call CHECK_PACKAGE,$$language,tests-v3); done

.PHONY: lint-scripts
lint-scripts: ## test-more: shellcheck, ruff and mypy; for new files also go vet, RuboCop and clang-tidy
	@scripts/install-missing shellcheck python3 python3-venv ruby git
	scripts/lint-packaging
	scripts/lint-new
	tests/lint/run

.PHONY: check-docs
check-docs: staged ## test-more: The code blocks of the documentation run, and its links and names exist
	@scripts/install-missing gcc g++ python3 --optional libuv libevent glib go ruby
	@$(WITH_ETCD) scripts/check-docs "$(STAGE)"

.PHONY: site
site: ## test-more: The site and the manual pages build without a warning
	@if scripts/install-missing python3-venv mandoc; then $(MAKE) --no-print-directory docs man; \
	else echo "SKIPPED: the site and the manual pages: python3-venv and mandoc cannot be installed here." >&2; fi

.PHONY: check-cpp
check-cpp: staged test-tools ## test-more: The C++ header with every compiler, and its examples (and its misuse, and its tests under sanitizers)
	@$(WITH_ETCD) scripts/check-cpp "$(STAGE)" $(if $(SHORT),short,more)

.PHONY: scenarios-optimised
scenarios-optimised: staged test-tools ## develop: Run the scenarios in every language with the optimised library
	@$(WITH_ETCD) scripts/check-scenarios "$(STAGE)"

.PHONY: test-hosts
test-hosts: staged test-tools ## test-more: The Python and Ruby packages in servers that fork, with greenlets and fibers, and their fixtures
	@scripts/install-missing python3-venv puma ruby-async rspec
	@. scripts/use-stage.sh; use_stage "$(STAGE)"; bindings/python/hosts/run; bindings/ruby/hosts/run

.PHONY: test-switching
test-switching: staged newest-etcd ## test-more: The layers for etcd-cpp-apiv3, python-etcd3 and python-etcd; the last two beside their originals
	@scripts/install-missing python3-venv
	scripts/check-etcd-cpp-api "$(STAGE)"
	@. scripts/use-stage.sh; use_stage "$(STAGE)"; bindings/python/switching/run

.PHONY: test-go-switching
test-go-switching: staged-debug ## test-more: The same tests on Go's v2 client and on its replacement, over v2 and on the newest etcd
	@bindings/go/switching/run "$(DEBUG_STAGE)" with-v2 "$$(scripts/newest-etcd)"

.PHONY: test-scarce-memory
test-scarce-memory: staged ## test-more: Calls and mirrors under a limit on memory, and their stack, with the optimised library
	@$(WITH_ETCD) env ETCD_TEST_FOLDER=tests/abi/c-memory scripts/c-tests "$(STAGE)/lib"

.PHONY: test-other-suites
test-other-suites: test-tools ## test-more: The Rust suites that no other part names: the catalogue, the model, tests/lib
	@scripts/install-missing valgrind
	$(RUST_TESTS) --except $(NAMED_SUITES)

.PHONY: test-real-etcd
test-real-etcd: newest-etcd ## test-more: The calls on etcd 3.4 with its v2 API, also while members die
ifdef SHORT
	@# What test-calls leaves out.
	$(RUST_TESTS) real_etcd -- $(addprefix --skip ,old_versions:: $(QUICK_CALLS))
	$(if $(ETCD_TEST_ONLY),,$(RUST_TESTS) real_etcd -- $(SLOW_AMONG_THEM))
else
	$(RUST_TESTS) real_etcd -- --skip old_versions::
endif

.PHONY: test-examples
test-examples: examples ## test-more: The C examples, and the quickstart on the newest etcd
	@$(ON_NEWEST_ETCD) scripts/with-etcd scripts/quickstart "$(STAGE)"

.PHONY: check-etcdc
check-etcdc: staged ## test-more: etcdc on real etcds (and under valgrind, and as it is installed)
	@scripts/install-missing etcd gcc clang valgrind python3 openssl mandoc zsh fish
	scripts/check-etcdc "$(STAGE)" $(if $(SHORT),short)

.PHONY: check-binary
check-binary: staged check-abi etcdc ## test-more: The optimised library: its ABI, size and licences
	scripts/check-size $(SHARED)
	@packaging/cargo-deny
	@# Only the tests' build of the library may panic on demand (the feature test-faults).
	! grep -q 'a fault that a test asked for' $(SHARED)
	@# And only it has the seams of the simulation (test-simulation).
	! grep -q 'would make the simulation differ' $(SHARED)

.PHONY: check-counts
check-counts: ## test-more: The instructions, system calls and allocations of a call
	@scripts/install-missing gcc valgrind python3
	@scripts/install-missing --optional strace
	scripts/check-counts
