# The parts that can run for long. CI runs the slow tier of some, and the long jobs run them whole: tests/jobs.mk.

LAST_RELEASE = $(firstword $(shell tail -n 1 packaging/releases))
# The commit with which `make check-changed` compares.
SINCE ?= $(lastword $(shell tail -n 1 packaging/releases))

# For a recipe that needs the etcd versions $1. One that cannot be had is reported as skipped.
GET_ETCDS = for version in $1; do scripts/etcd-version $$version >/dev/null || [ $$? -eq 3 ]; done
# In the long tier, each load lasts $1 seconds.
LONG_LOADS = $(if $(IS_LONG),ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-$1})

# With their long tier, these histories each have a part of their own.
OTHER_HISTORIES := histories::proxies $(if $(IS_LONG),$(addprefix histories::,upgrade counter kv_watch locks::twenty_processes_compete_alone_and_beside_go))

.PHONY: faults
faults: test-tools ## test-more: Break real clusters under load, check the histories, and time the recovery (20 minutes, as root)
	@$(LABORATORY_TOOLS)
	$(call LONG_LOADS,60) $(if $(IS_LONG),scripts/rust-tests,$(RUST_TESTS)) histories recovery --except $(OTHER_HISTORIES)
ifneq ($(IS_LONG),)
	ETCD_FAULT_ONLY=member TIER=slow scripts/rust-tests recovery
endif

.PHONY: test-proxies
test-proxies: newest-etcd ## test-more: The histories behind nginx and HAProxy (under every fault, also over a slow link)
	@scripts/install-missing nginx haproxy
	@$(LABORATORY_TOOLS)
	$(call LONG_LOADS,30) $(if $(IS_LONG),RUST_TEST_THREADS=2 scripts/rust-tests,$(RUST_TESTS)) histories::proxies

.PHONY: test-deployments
test-deployments: $(TIER_STAGED) ## test-more: The installed library works in each set-up in which Go's clients do (10 minutes, as root)
	@scripts/install-missing nginx haproxy
	@$(LABORATORY_TOOLS)
	ETCD_TEST_SERVER=$${ETCD_TEST_SERVER:-$$(scripts/newest-etcd)} ETCD_TEST_STAGE="$(TIER_STAGE)" \
		$(RUST_TESTS) deployments $(if $(ETCD_FAULT_ONLY),,availability) -- --nocapture

.PHONY: differential
differential: test-tools ## test-more: Compare with Go's v2 client and clientv3, and the model with etcd (with more seeds, on each etcd)
	$(if $(IS_LONG),scripts/differential,$(RUST_TESTS) against_go against_model against_v2)

.PHONY: valgrind
valgrind: staged-debug ## test-more: The C tests under valgrind: any leak or error fails
	@scripts/install-missing valgrind
	@$(WITH_ETCD) scripts/ctest "$(DEBUG_STAGE)" memcheck

.PHONY: test-mixed-clusters
test-mixed-clusters: MIXED_PROGRAMS = $(DEBUG_STAGE)-mixed-clusters
test-mixed-clusters: staged-debug ## test-more: Every call leaves the members alike while 3.4 is upgraded to 3.5 (and for three more pairs)
	@scripts/install-missing gcc python3-venv
	@# use_stage forbids downloads.
	@$(call GET_ETCDS,3.5 $(if $(IS_LONG),3.5.5 3.6 3.7))
	@mkdir -p "$(MIXED_PROGRAMS)"
	@. scripts/use-stage.sh; use_stage "$(DEBUG_STAGE)"; \
		$(CC) -std=c11 cli/*.c cli/ctl/*.c cli/migrate/*.c $$(pkg-config --cflags --libs etcd_client) -lm -pthread -o "$(MIXED_PROGRAMS)/etcdc"
	@. scripts/use-stage.sh; use_stage "$(DEBUG_STAGE)"; PATH="$(MIXED_PROGRAMS):$$PATH" bindings/python/tests/run ../../tests/mixed_clusters

# CI runs none of these.

.PHONY: old-etcds
old-etcds: test-tools ## prepare: Get etcd 2.3, 3.1 to 3.3 and 3.5.5, for the long tier of test-real-etcd
	@$(call GET_ETCDS,2.3 3.1 3.2 3.3 3.5.5)

.PHONY: test-upgrade
test-upgrade: test-tools ## test-nightly: Upgrade clusters from 3.5 over 3.6 to 3.7 under load (2 minutes)
	@$(call GET_ETCDS,3.5 3.6 3.7)
	$(call LONG_LOADS,120) scripts/rust-tests histories::upgrade -- --nocapture

.PHONY: test-migration
test-migration: staged-debug ## test-nightly: Move a running program of Go's v2 client to v3 as the guide says, and upgrade from 3.5 to 3.7
	@scripts/install-missing gcc jq
	cli/tests/migration/run "$(DEBUG_STAGE)"

.PHONY: test-kine
test-kine: staged-debug ## test-nightly: What Go's clientv3 can do on kine works on an old and a new one, which the first run builds
	@scripts/install-missing gcc python3-venv
	@$(call GET_ETCDS,kine-0.13 kine-0.17)
	@. scripts/use-stage.sh; use_stage "$(DEBUG_STAGE)"; bindings/python/tests/run ../../tests/kine

.PHONY: test-mixed-releases
test-mixed-releases: staged-debug ## test-nightly: The library of 0.5.0, which the first run builds, shares keys, queues and watchers with this one
	@scripts/install-missing gcc git python3-venv
	@. scripts/use-stage.sh; use_stage "$(DEBUG_STAGE)"; $(WITH_ETCD) bindings/python/tests/run ../../tests/mixed_releases

.PHONY: test-watches
test-watches: test-tools ## test-nightly: Check watchers and mirrors under every fault (as root)
	@$(LABORATORY_TOOLS)
	scripts/rust-tests $(addprefix real_etcd::kv::,watchers mirror $(addprefix clientv3::,mirror watch_ends watch_events watch_resuming)) \
		histories::kv_watch --except histories::kv_watch::table

.PHONY: test-counter
test-counter: ## test-nightly: Let 16 threads count to 100,000 with receipts while members are killed, also behind HAProxy
	@scripts/install-missing gcc haproxy
	ETCD_TEST_SERVER=$${ETCD_TEST_SERVER:-$$(scripts/newest-etcd)} ETCD_FAULT_COUNT=$${ETCD_FAULT_COUNT:-100000} \
		scripts/rust-tests histories::counter -- --nocapture

.PHONY: simulate
simulate: ## test-nightly: Search for faults in simulated time: SEEDS=FIRST..LAST or a time (10m); SEED=N or SCHEDULE=FILE runs one
	@scripts/install-missing gcc
	cargo run --profile simulation --package etcd-test-simulation -- "$(or $(SCHEDULE),$(SEED),$(SEEDS),10m)"

.PHONY: simulate-new-seeds
simulate-new-seeds: ## test-nightly: Search 3,000 seeds that no earlier run has had
	@first=$$(date +%s)0000; $(MAKE) --no-print-directory simulate SEED= SCHEDULE= SEEDS=$$first..$$((first + 2999))

.PHONY: sanitize sanitize-address sanitize-thread
sanitize: sanitize-address sanitize-thread ## test-nightly: Run the C tests under both sanitizers

sanitize-address: ## test-nightly: Run the C tests under the address sanitizer
	@scripts/install-missing gcc cmake python3
	@$(WITH_ETCD) scripts/sanitize address

sanitize-thread: ## test-nightly: Run the C tests under the thread sanitizer, which installs a second Rust and clang 22
	@scripts/install-missing gcc cmake python3
	@if scripts/install-missing clang-22 rust-web; then $(WITH_ETCD) scripts/sanitize thread; \
	else echo "SKIPPED: the thread sanitizer: Debian 12's clang-22 and rustc-web cannot be had here." >&2; fi

.PHONY: miri
miri: ## test-nightly: Run the unit tests of unsafe code in Miri (needs a nightly Rust with miri and rust-src)
	@scripts/miri

.PHONY: fuzz
fuzz: ## test-nightly: Run the decoders of what servers send under libFuzzer, each for ETCD_FUZZ_SECONDS (60)
	@scripts/install-missing gcc g++
	@scripts/fuzz

.PHONY: fuzz-changed
fuzz-changed: ## test-nightly: Fuzz only the decoders that have changed SINCE a commit (the last release)
	@scripts/install-missing gcc g++ git
	@scripts/fuzz --since '$(SINCE)'

.PHONY: stress
stress: staged-debug ## test-nightly: Run the C stress tests (forks, exits, signals, many threads), each for ETCD_STRESS_SECONDS (60)
	export ETCD_STRESS_SECONDS=$${ETCD_STRESS_SECONDS:-60} ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-stress}; \
		$(WITH_ETCD) scripts/ctest "$(DEBUG_STAGE)" c

.PHONY: test-go-race
test-go-race: staged-debug ## test-nightly: Run the Go package's tests in the race detector
	@$(WITH_ETCD) scripts/check-bindings "$(DEBUG_STAGE)" go race

# Each has a whole sweep of interrupts, and the two together can take more than an hour.
.PHONY: test-ruby-ffi test-ruby-fiddle
test-ruby-ffi: ## test-nightly: The long tier of test-ruby with the ffi gem
test-ruby-fiddle: ## test-nightly: The long tier of test-ruby with Fiddle
test-ruby-ffi test-ruby-fiddle: staged-debug
	@$(WITH_ETCD) env TIER=long scripts/check-bindings "$(DEBUG_STAGE)" ruby $(@:test-ruby-%=%)

# Each is a pattern for the names of the checks in scripts/check-released.
.PHONY: released-c released-cpp released-go released-python released-ruby released-etcdc
released-c: ## test-nightly: The C tests of every release, with this build
released-cpp: ## test-nightly: The last release's tests and examples in C++
released-go: ## test-nightly: The last release's tests in Go
released-python: ## test-nightly: The last release's tests in Python
released-ruby: ## test-nightly: The last release's tests in Ruby
released-etcdc: ## test-nightly: The last release's tests of etcdc
released-c: CHECKS = *:own:c-tests
released-cpp: CHECKS = $(LAST_RELEASE):*@(cpp|c++)
released-go: CHECKS = $(LAST_RELEASE):*-go
released-python: CHECKS = $(LAST_RELEASE):*-python
released-ruby: CHECKS = $(LAST_RELEASE):*-@(ruby|fiddle)
released-etcdc: CHECKS = $(LAST_RELEASE):*:etcdc-*
released-c released-cpp released-go released-python released-ruby released-etcdc: staged more-tools
	ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-'$(CHECKS)'} scripts/check-released "$(STAGE)"

.PHONY: test-scarce-memory
test-scarce-memory: staged test-tools ## test-nightly: Calls and mirrors under a limit on memory, and their stack, with the optimised library
	@$(WITH_ETCD) scripts/ctest "$(STAGE)" c-memory

.PHONY: check-binary
check-binary: staged check-abi deny etcdc ## test-nightly: The optimised library: its ABI, size and licences
	scripts/check-size $(SHARED)
	@# Only the tests' build of the library may panic on demand (the feature test-faults).
	! grep -q 'a fault that a test asked for' $(SHARED)
	@# And only it has the seams of the simulation (test-simulation).
	! grep -q 'would make the simulation differ' $(SHARED)

.PHONY: scenarios-optimised
scenarios-optimised: staged test-tools ## test-nightly: Run the scenarios in every language with the optimised library
	@$(WITH_ETCD) scripts/check-scenarios "$(STAGE)"

.PHONY: site
site: ## test-nightly: The site and the manual pages build without a warning
	@if scripts/install-missing python3-venv mandoc; then $(MAKE) --no-print-directory docs man; \
	else echo "SKIPPED: the site and the manual pages: python3-venv and mandoc cannot be installed here." >&2; fi

.PHONY: rustdoc
rustdoc: ## test-nightly: Write the documentation of the Rust source into target/doc; a warning is an error
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --no-deps --document-private-items

.PHONY: coverage
coverage: test-tools ## develop: Show in target/llvm-cov/html which lines the Rust suites run; SUITES='--lib --test timing' selects some
	@cargo llvm-cov --version >/dev/null 2>&1 || cargo install --locked cargo-llvm-cov@0.8.5
	@rustup component add llvm-tools
	cargo llvm-cov --workspace --html $(SUITES)
