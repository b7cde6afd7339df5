# `make test`, and a target for each suite that CI runs. tests/README.md describes the suites and the variables.

TIERS := quick slow quick,slow long
ifeq ($(origin TIER),command line)
$(if $(filter-out $(TIERS),$(TIER)),$(error TIER is '$(TIER)', but it must be one of: $(TIERS)))
endif
export TIER
# Not empty if the long tier is wanted. Some targets then also run their other tests for longer.
IS_LONG := $(findstring long,$(or $(TIER),long))

# Only the command line counts, because ETCD is a common name in the environment.
ifeq ($(origin ETCD),command line)
export ETCD_TEST_SERVER := $(if $(filter newest,$(ETCD)),$(shell scripts/newest-etcd),$(ETCD))
endif
# For a recipe that needs the etcd versions $1. One that cannot be had is reported as skipped.
GET_ETCDS = for version in $1; do scripts/etcd-version $$version >/dev/null || [ $$? -eq 3 ]; done
ON_NEWEST_ETCD = ETCD_TEST_SERVER=$${ETCD_TEST_SERVER:-$$(scripts/newest-etcd)}

# For the scripts, which print how to repeat a failed test: scripts/one-test.sh.
export ETCD_TEST_PART = $(strip $@ $(if $(TIER),TIER=$(TIER)) $(if $(ETCD_TEST_SERVER),ETCD=$(ETCD_TEST_SERVER)))

DEBUG_STAGE := $(abspath $(TARGET))/debug/stage
# For the targets that take the debug library in CI, and the optimised one in their long tier.
TIER_STAGED := $(if $(IS_LONG),staged,staged-debug)
TIER_STAGE := $(if $(IS_LONG),$(STAGE),$(DEBUG_STAGE))
TIER_ETCDC := $(if $(IS_LONG),etcdc,etcdc-debug)
USE_STAGE = . scripts/use-stage.sh; use_stage

# Cargo's options for the suites $1. With --workspace, all have the same features, so the library is compiled only once.
RUST_SUITES = --workspace $(addprefix --test ,$1)
# The same for the unit tests of the package $1. The packages without a library bring those features along.
UNIT_TESTS = --lib --features etcd-test-library/whole-workspace $(addprefix --package ,$1 $(addprefix etcd-test-,library messages suites))
# Runs the tests that the options $1 and the filters $2 select. `#[ignore]` only keeps a test of minutes out of a plain `cargo test`.
CARGO_TEST = cargo test --no-fail-fast $1 -- --quiet --include-ignored $(or $(ETCD_TEST_ONLY),$2)
# More threads than processors: the tests mostly wait.
THREADS := RUST_TEST_THREADS=4

# The filters for each tier of the suites of `make test`. In the other suites, every test is slow or long.
FILTER_quick := --skip slow:: --skip long::
FILTER_slow := slow::
FILTER_quick,slow := --skip long::
FILTER_long := long::
# `#[on_both_protocols]` makes a module of a test, whose name may end in one of these words.
SCRIPTED_FILTER := $(patsubst %::,::%::,$(FILTER_$(TIER)))
SKIP_LONG := $(if $(IS_LONG),,--skip long::)

# For a machine that has only etcd 3.6 or newer.
USUAL_ETCD = $(if $(ETCD_TEST_SERVER)$(shell scripts/etcd-version with-v2 2>/dev/null),,ETCD=without-v2)

# Many tests measure time. So the builds come first, only two suites run at once, and the strictest runs alone.
.PHONY: test
test:: ## use: Run each API on a real etcd, from every language
	@$(if $(ETCD_TEST_ONLY),$(error ETCD_TEST_ONLY names a test of one suite. Run the target of that suite, or unset it))
	@$(MAKE) --no-print-directory tools FOR=test
	@$(REQUIRE_ETCD)
	@echo "Compiling the tests, which takes some minutes the first time."
	@cargo test --quiet --no-run $(call RUST_SUITES,scripted real_etcd rust_api)
	@cargo test --quiet --no-run $(call UNIT_TESTS,libetcd_client)
test::
	@echo "Running the suites, two at a time. Each prints its output when it ends."
	@$(MAKE) --silent --jobs=2 --output-sync=recurse TIER=quick $(USUAL_ETCD) test-real-etcd test-unit test-rust-api test-c test-cpp scenarios
test::
	@$(MAKE) --silent TIER=quick test-scripted

# Hiding Rust's symbols in the static library would delay every suite, and only check-static-library needs it.
.PHONY: staged-debug
staged-debug:
	@unset MAKEFLAGS; $(call INSTALL_DEBUG,$(DEBUG_STAGE)) INSTALL_STATIC=cp

.PHONY: etcdc-debug
etcdc-debug:
	@unset MAKEFLAGS; program=$$(scripts/build-for-tests etcdc); $(MAKE) --silent install-etcdc PROGRAM="$$program" $(call INTO,$(DEBUG_STAGE))

# The suites of `make test`.

.PHONY: test-unit test-rust-api test-scripted test-real-etcd test-c test-cpp scenarios
test-unit:
	$(THREADS) $(call CARGO_TEST,$(call UNIT_TESTS,libetcd_client))

# The examples of the documentation write keys, so they always get an etcd of their own.
test-rust-api: ## develop: Run the tests and the examples of the Rust API
	$(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,rust_api))
	MAKEFLAGS= ETCD_ENDPOINTS= scripts/with-etcd sh -c 'ETCD_TEST_EXAMPLE_ENDPOINTS=$$ETCD_ENDPOINTS exec "$$@"' sh \
		$(call CARGO_TEST,--workspace --doc)
	MAKEFLAGS= ETCD_ENDPOINTS= scripts/with-etcd $(call CARGO_TEST,$(call RUST_SUITES,rust_quickstart))

# With four threads, these tests leave more than one processor idle.
test-scripted:
	ETCD_TEST_SERVER= RUST_TEST_THREADS=8 $(call CARGO_TEST,$(call RUST_SUITES,scripted),$(SCRIPTED_FILTER))

test-real-etcd:
	@$(if $(filter quick,$(TIER)),,scripts/newest-etcd >/dev/null)
	@$(if $(IS_LONG),$(call GET_ETCDS,2.3 3.1 3.2 3.3 3.5.5))
	$(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,real_etcd),$(FILTER_$(TIER)))

test-c: staged-debug ## develop: Run the C tests
	$(WITH_ETCD) scripts/ctest "$(DEBUG_STAGE)" c

test-cpp: staged-debug ## develop: Run the C++ tests
	$(WITH_ETCD) env TIER=quick scripts/ctest "$(DEBUG_STAGE)" cpp

scenarios: staged-debug
	$(WITH_ETCD) scripts/check-scenarios "$(DEBUG_STAGE)"

# The other Rust suites.

SIMULATED_SUITES := timing seeds schedules command
DIFFERENTIAL_SUITES := against_go against_model against_v2
SUITES_WITH_A_TARGET := scripted real_etcd rust_api rust_quickstart catalogue histories recovery deployments availability $(SIMULATED_SUITES) $(DIFFERENTIAL_SUITES)
ALL_SUITES = $(shell cargo metadata --no-deps --format-version=1 | jq --raw-output '.packages[].targets[] | select(.kind == ["test"]).name')
OTHER_SUITES = $(filter-out $(SUITES_WITH_A_TARGET),$(or $(ALL_SUITES),$(error This target needs jq, which `make tools` installs)))

.PHONY: test-other-suites test-simulation test-catalogue test-other-etcds
test-other-suites:
	$(THREADS) $(call CARGO_TEST,$(call UNIT_TESTS,etcd-test-checker etcdc))
	$(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,$(OTHER_SUITES)),$(SKIP_LONG))

test-simulation:
	$(call CARGO_TEST,$(call RUST_SUITES,$(SIMULATED_SUITES)))

test-catalogue:
	$(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,catalogue))

# The newest etcd, where the tests of the v2 store test our translation, and etcd 3.5 with v2, which newer distributions have.
test-other-etcds:
	$(ON_NEWEST_ETCD) $(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,real_etcd),$(FILTER_quick))
	$(ON_NEWEST_ETCD) $(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,catalogue),store:: store_watch::)
	etcd=$$(scripts/etcd-version 3.5); ETCD_BINARY=$$etcd $(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,real_etcd),$(FILTER_quick))

# The packages.

# Their long tier has the whole sweeps of interrupts, which take up to an hour. So it runs only if TIER names it.
.PHONY: test-go test-python test-ruby
test-go: ## develop: Run the tests of the Go package
test-python: ## develop: Run the tests of the Python package
test-ruby: ## develop: Run the tests of the Ruby package
test-go test-python test-ruby: staged-debug
	@scripts/newest-etcd >/dev/null
	$(WITH_ETCD) env TIER=$(or $(TIER),slow) scripts/check-bindings "$(PACKAGE_STAGE)" $(@:test-%=%) $(FORM)

PACKAGE_STAGE = $(DEBUG_STAGE)
ifeq ($(TIER),long)
# With the leases of 20,000 locks, the debug library spends most of its time in the keeper's passes.
test-go: staged
test-go: PACKAGE_STAGE = $(STAGE)
endif

.PHONY: test-hosts test-switching test-python-switching test-cpp-switching test-go-switching check-cpp check-etcdc check-released
test-hosts: $(TIER_STAGED)
	$(USE_STAGE) "$(TIER_STAGE)"; bindings/python/tests/run tests/hosts; $(if $(ETCD_TEST_ONLY),,bindings/ruby/hosts/run)

test-switching: test-python-switching test-cpp-switching

test-python-switching: $(TIER_STAGED)
	@scripts/newest-etcd >/dev/null
	$(USE_STAGE) "$(TIER_STAGE)"; bindings/python/tests/run tests/switching

test-cpp-switching: $(TIER_STAGED)
	scripts/with-etcd scripts/ctest "$(TIER_STAGE)" etcd-cpp-api

test-go-switching: staged-debug
	bindings/go/switching/run "$(DEBUG_STAGE)" $(or $(ETCD_TEST_SERVER),with-v2 "$$(scripts/newest-etcd)")

check-cpp: $(TIER_STAGED)
	$(WITH_ETCD) scripts/ctest "$(TIER_STAGE)" cpp

check-etcdc: $(TIER_STAGED) $(TIER_ETCDC)
	scripts/ctest "$(TIER_STAGE)" etcdc

check-released: staged-debug
	MAKEFLAGS= scripts/check-released "$(DEBUG_STAGE)"

# The source and the documents.

.PHONY: lint lint-rust lint-scripts test-generated check-docs test-quickstart
lint: lint-rust lint-scripts ## develop: Run the linters of all languages

lint-rust:
	cargo fmt --all --check
	rustfmt --edition 2024 --check tests/abi/fuzz/src/main.rs benches/programs/rust/src/main.rs
	cargo clippy --workspace --all-targets -- -D warnings

lint-scripts:
	scripts/lint

test-generated:
	scripts/generate/run --check

check-docs: $(TIER_STAGED)
	$(WITH_ETCD) scripts/check-docs "$(TIER_STAGE)"

test-quickstart: staged-debug
	tests/install/quickstart
	$(ON_NEWEST_ETCD) scripts/with-etcd scripts/quickstart "$(DEBUG_STAGE)"

.PHONY: coverage
coverage: ## develop: Show the lines that the Rust suites run, in target/llvm-cov
	@cargo llvm-cov --version >/dev/null 2>&1 || cargo install --locked cargo-llvm-cov@0.8.5
	@rustup component add llvm-tools
	cargo llvm-cov --workspace --html $(SUITES)
