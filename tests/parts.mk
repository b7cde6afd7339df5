# `make test` and `make test-more`, and their parts: tests/README.md. Each part installs what it needs, and also runs alone.

EMPTY :=
IN_ONE_STEP = $(subst $(EMPTY) ,+,$(strip $1))

# The steps in their order. The parts of one step run two at a time, so the longest comes first. Many tests measure time: none runs
# beside a build of the library, and the strictest have a step of their own. `make test` uses only the debug build.
QUICK := $(call IN_ONE_STEP,build-for-test test-tools) staged-debug lint-rust test-generated \
	$(call IN_ONE_STEP,test-unit test-newest-etcd) \
	$(call IN_ONE_STEP,test-ruby test-cpp test-python test-c scenarios test-go) \
	test-simulation test-scripted
MORE := $(call IN_ONE_STEP,staged build-for-more old-etcds lint-scripts site) \
	$(call IN_ONE_STEP,check-released-short check-cpp test-packages-short valgrind-short check-docs check-installed \
		sanitize-short test-switching test-hosts scenarios-optimised test-examples check-binary test-scarce-memory) \
	$(call IN_ONE_STEP,check-etcdc check-counts) $(call IN_ONE_STEP,test-real-etcd test-other-suites) \
	$(call IN_ONE_STEP,test-faults test-tls-short test-old-etcd) test-proxies-short \
	$(call IN_ONE_STEP,test-differential test-differential-newest) test-async-short

# For the scripts, which print how to repeat a failed test: scripts/one-test.sh.
export ETCD_TEST_PART = $@
RUN_PARTS = scripts/install-missing python3; scripts/run-parts $(if $(findstring k,$(firstword -$(MAKEFLAGS))),--keep-going)

.PHONY: test test-more test-all
test: ## develop: Run the tests for every change: each API on a real etcd, from every language (5 minutes)
	@$(RUN_PARTS) $(QUICK)

test-more: ## develop: Run the other tests that CI runs (25 minutes)
	@$(RUN_PARTS) $(MORE)

test-all: ## develop: Run test and test-more
	@$(RUN_PARTS) $(QUICK) $(MORE)

.PHONY: lint
lint: ## develop: Run all linters: lint-rust and lint-scripts
	@$(RUN_PARTS) lint-rust lint-scripts

# The parts of `make test`.

DEBUG_STAGE := $(abspath $(TARGET))/debug/stage
UNIT_SUITES := lib layers header capi
SIMULATED_SUITES := timing seeds
# The suites that some part names. test-other-suites runs the rest, so a new suite can't be forgotten.
NAMED_SUITES := $(UNIT_SUITES) $(SIMULATED_SUITES) committed scripted real_etcd histories recovery against_go against_model against_v2
# More threads than processors: the tests mostly wait.
RUST_TESTS := RUST_TEST_THREADS=4 scripts/rust-tests
WITH_ETCD = scripts/install-missing $(if $(ETCD_ENDPOINTS),,etcd); scripts/with-etcd
ON_NEWEST_ETCD = ETCD_TEST_SERVER=$$(scripts/newest-etcd); export ETCD_TEST_SERVER;

.PHONY: build-for-test
build-for-test:
	@scripts/install-missing gcc
	cargo test --quiet --workspace --no-run --lib $(addprefix --test ,$(filter-out lib,$(UNIT_SUITES)) $(SIMULATED_SUITES) committed scripted real_etcd)

.PHONY: staged-debug
staged-debug:
	@scripts/install-missing gcc
	@built=$$(scripts/build-for-tests); $(MAKE) --silent install-library BUILT="$$built" $(call INTO,$(DEBUG_STAGE))

.PHONY: test-tools
test-tools:
	@scripts/install-missing etcd etcdctl gcc g++ clang pkg-config go ruby python3 git
	@scripts/install-missing abidw || true
	@# Some tests make and break networks with these, as root. Without them they report what they skip.
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing ip nft strace || true
	@scripts/newest-etcd >/dev/null

.PHONY: lint-rust
lint-rust: ## test: rustfmt and clippy
	@scripts/install-missing gcc
	cargo fmt --all --check
	rustfmt --edition 2024 --check tests/fuzz/src/main.rs
	cargo clippy --workspace --all-targets -- -D warnings

.PHONY: test-generated
test-generated: test-tools ## test: The generated files are current, and the ABI of every release is intact
	scripts/generate --check

.PHONY: test-unit
test-unit: test-tools ## test: The unit tests, the layers, the header, and the C API from Rust
	$(RUST_TESTS) $(UNIT_SUITES)

.PHONY: test-simulation
test-simulation: ## test: The client in simulated time: exact timing, and the first seeds of `make simulate`
	@scripts/install-missing gcc
	scripts/rust-tests $(SIMULATED_SUITES)

.PHONY: test-scripted
test-scripted: test-tools ## test: The client against scripted servers
	$(RUST_TESTS) scripted

# The tests of etcd_kv_* without the catalogue, which starts many servers.
SHORT_KV := kv:: --skip kv::clientv3::

.PHONY: test-newest-etcd
test-newest-etcd: test-tools ## test: Both APIs on the newest etcd, without the tests that kill members
	$(ON_NEWEST_ETCD) scripts/rust-tests real_etcd -- locks::queue:: locks::data_format:: cluster:: setting:: creating:: deleting:: comparing:: \
		reading:: lifetimes:: names:: members:: auth:: watching::a_watch $(SHORT_KV) --skip members::a_leader

.PHONY: test-c
test-c: staged-debug ## test: The C tests, on an etcd with both APIs
	scripts/check-null-arguments
	scripts/check-after-fork
	@$(WITH_ETCD) scripts/c-tests $(DEBUG_STAGE)/lib

.PHONY: test-cpp
test-cpp: staged-debug test-tools ## test: The C++ tests
	@$(WITH_ETCD) scripts/check-cpp $(DEBUG_STAGE) quick

.PHONY: test-go test-python test-ruby
test-go: ## test: The Go package and its examples
test-python: ## test: The Python package and its examples
test-ruby: ## test: The Ruby package and its examples
test-go test-python test-ruby: staged-debug test-tools
	@$(WITH_ETCD) scripts/check-bindings $(DEBUG_STAGE) $(@:test-%=%)

.PHONY: scenarios
scenarios: staged-debug test-tools ## test: The same scenarios print the same in every language
	@$(WITH_ETCD) scripts/check-scenarios $(DEBUG_STAGE)

# The parts of `make test-more`. Those for installation are in packaging/.

.PHONY: build-for-more
build-for-more: test-tools
	@scripts/install-missing valgrind shellcheck rubocop clang-tidy python3-venv openssl zsh fish cmake file \
		puma ruby-async rspec
	@# Optional: what needs a missing one is reported as skipped.
	@scripts/install-missing mandoc libuv libevent glib meson debhelper || true
	cargo test --quiet --workspace --no-run
	@scripts/sanitize address build

.PHONY: lint-scripts
lint-scripts: ## test-more: shellcheck, ruff and mypy; for new files also go vet, RuboCop and clang-tidy
	@scripts/install-missing shellcheck python3 python3-venv ruby git
	scripts/lint-packaging
	scripts/lint-new
	tests/lint/run

.PHONY: check-docs
check-docs: staged ## test-more: The code blocks of the documentation run, and its links and names exist
	@scripts/install-missing gcc g++ python3
	@# Optional: code blocks that need a missing one are reported as skipped.
	@scripts/install-missing libuv libevent glib go ruby || true
	@$(WITH_ETCD) scripts/check-docs $(STAGE)

.PHONY: site
site:
	@if scripts/install-missing python3-venv mandoc; then $(MAKE) --no-print-directory docs man; \
	else echo "SKIPPED: the site and the manual pages: python3-venv and mandoc cannot be installed here." >&2; fi

.PHONY: check-cpp
check-cpp: staged test-tools ## test-more: The C++ header with every compiler and under sanitizers, and its examples
	@$(WITH_ETCD) scripts/check-cpp $(STAGE) more

.PHONY: scenarios-optimised
scenarios-optimised: staged test-tools ## test-more: The scenarios in every language, with the optimised library
	@$(WITH_ETCD) scripts/check-scenarios $(STAGE)

.PHONY: test-hosts
test-hosts: staged test-tools ## test-more: The Python and Ruby packages in servers that fork, with greenlets and fibers, and their fixtures
	@scripts/install-missing python3-venv puma ruby-async rspec
	@. scripts/use-stage.sh; use_stage $(STAGE); bindings/python/hosts/run; bindings/ruby/hosts/run

.PHONY: test-switching
test-switching: staged test-tools ## test-more: The layers for etcd-cpp-apiv3, python-etcd3 and python-etcd; the last two beside their originals
	@scripts/install-missing python3-venv
	scripts/check-etcd-cpp-api $(STAGE)
	@. scripts/use-stage.sh; use_stage $(STAGE); bindings/python/switching/run

.PHONY: test-scarce-memory
test-scarce-memory: staged ## test-more: Calls and mirrors under a limit on memory, and their stack, with the optimised library
	@$(WITH_ETCD) env ETCD_TEST_FOLDER=tests/abi/c-memory scripts/c-tests $(STAGE)/lib

.PHONY: test-other-suites
test-other-suites: test-tools ## test-more: The Rust suites that no other part names: the catalogue, the model, the schedules, tests/lib
	@scripts/install-missing valgrind
	$(RUST_TESTS) --except $(NAMED_SUITES)

.PHONY: test-real-etcd
test-real-etcd: test-tools ## test-more: Every call on etcd 3.4 with its v2 API, also while members die
	$(RUST_TESTS) real_etcd -- --skip old_versions::

.PHONY: old-etcds
old-etcds: test-tools
	@# Status 3 says that a version cannot be had here. Its tests are then reported as skipped.
	@for version in 2.3 3.1 3.2 3.3 3.5.5; do scripts/etcd-version $$version >/dev/null || [ $$? -eq 3 ] || exit; done

.PHONY: test-old-etcd
test-old-etcd: old-etcds ## test-more: etcd 2.3 and 3.1 to 3.3: the keys API works, and a call that needs more is refused
	$(RUST_TESTS) real_etcd -- old_versions::

.PHONY: test-faults
test-faults: test-tools ## test-more: The short form of `make faults`
	$(RUST_TESTS) histories recovery -- --skip proxies::

.PHONY: test-proxies-short
test-proxies-short: test-tools ## test-more: The short form of `make test-proxies`
	@scripts/install-missing nginx haproxy
	$(ON_NEWEST_ETCD) $(RUST_TESTS) histories -- proxies::

.PHONY: test-differential
test-differential: test-tools ## test-more: The short form of `make differential`
	$(RUST_TESTS) against_go against_model against_v2

.PHONY: test-differential-newest
test-differential-newest: test-tools ## test-more: The comparisons with clientv3 and of the model, on the newest etcd
	$(ON_NEWEST_ETCD) scripts/rust-tests against_go -- kv::random_
	$(ON_NEWEST_ETCD) $(RUST_TESTS) against_model

.PHONY: test-tls-short
test-tls-short: test-tools ## test-more: The short form of `make test-tls`
	ETCD_TEST_TRANSPORT=tls scripts/rust-tests real_etcd -- \
		setting:: creating:: deleting:: comparing:: reading:: not_served:: auth:: faults:: $(SHORT_KV) --skip watch_faults::

# These tests count the connections of blocking calls, which asynchronous calls do not use.
NOT_ASYNC := --skip shared_connections::stuck_callers --skip many_calls::more_blocking_threads \
	--skip overload::more_calls_than_places --skip overload::a_call_that_waits_for_a_place \
	--skip ring::each_endpoint_is_asked_once_per_call --skip shared_connections::parallel

.PHONY: test-async-short
test-async-short: test-tools ## test-more: The short form of `make test-async`
	ETCD_TEST_CALLS=async $(RUST_TESTS) scripted catalogue -- $(NOT_ASYNC) --skip member_checks:: --skip overtaking:: \
		--skip watch_failover:: --skip watch_history:: --skip watch_silence::

MEMCHECK := valgrind --quiet --leak-check=full --show-leak-kinds=definite,indirect,possible \
	--errors-for-leak-kinds=definite,indirect,possible --error-exitcode=99 --suppressions=tests/abi/c/valgrind.supp

.PHONY: valgrind
valgrind: ## develop: The C tests under valgrind: any leak or error fails
	@scripts/install-missing gcc valgrind
	built=$$(scripts/build-for-tests); $(WITH_ETCD) scripts/c-tests "$$built" $(MEMCHECK)

.PHONY: valgrind-short
valgrind-short: ## test-more: The short form of `make valgrind`
	@ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-ownership ownership_context ownership_kv ownership_stm async fork log kv_watcher locks} \
		$(MAKE) --no-print-directory valgrind

.PHONY: sanitize-short
sanitize-short: ## test-more: The C tests under the address sanitizer
	@scripts/install-missing gcc
	@$(WITH_ETCD) scripts/sanitize address

.PHONY: test-examples
test-examples: quickstart examples ## test-more: The C examples, and the quickstart on the newest etcd too
	@$(ON_NEWEST_ETCD) scripts/with-etcd scripts/quickstart $(STAGE)

.PHONY: check-etcdc
check-etcdc: staged ## test-more: etcdc on real etcds
	@scripts/install-missing etcd gcc clang valgrind python3 openssl mandoc zsh fish
	scripts/check-etcdc $(STAGE)

.PHONY: check-released-short
check-released-short: staged test-tools ## test-more: The short form of `make check-released`
	scripts/check-released $(STAGE) short

.PHONY: check-binary
check-binary: staged check-abi check-cinstall etcdc ## test-more: The optimised library: its ABI, size and licences
	scripts/check-size $(SHARED)
	@packaging/cargo-deny
	@# Only the tests' build of the library may panic on demand (the feature test-faults).
	! grep -q 'a fault that a test asked for' $(SHARED)
	@# And only it has the seams of the simulation (test-simulation).
	! grep -q 'would make the simulation differ' $(SHARED)

.PHONY: check-counts
check-counts: ## test-more: The instructions, system calls and allocations of a call
	@scripts/install-missing gcc valgrind python3
	@[ "$$(id -u)" -ne 0 ] || scripts/install-missing strace || true
	scripts/check-counts
