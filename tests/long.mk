# The long runs, of which .ci/nightly runs most. Those that look at SHORT have a short form; `make test-more` runs most of these.

# In front of commands that run on each of the etcd versions $1, up to a `done`. One that cannot be had is reported as skipped.
FOR_EACH_ETCD = for version in $1; do scripts/etcd-version $$version >/dev/null || { [ $$? -eq 3 ] && continue; exit 1; }; \
	echo "etcd $$version"; export ETCD_TEST_SERVER=$$version;

# These tests are about the connections of blocking calls, which asynchronous calls do not use.
NOT_ASYNC := --skip shared_connections::stuck_callers --skip many_calls::more_blocking_threads \
	--skip overload::more_calls_than_places --skip overload::a_call_that_waits_for_a_place \
	--skip ring::each_endpoint_is_asked_once_per_call --skip shared_connections::parallel \
	--skip wakeups::the_takeover_from_a_stopped_reader

.PHONY: test-async
test-async: test-tools ## develop: Run the tests with every call made through a future
ifdef SHORT
	ETCD_TEST_CALLS=async $(RUST_TESTS) scripted catalogue -- $(NOT_ASYNC) --skip member_checks:: --skip overtaking:: \
		--skip watch_failover:: --skip watch_history:: --skip watch_silence::
else
	ETCD_TEST_CALLS=async scripts/rust-tests scripted catalogue real_etcd -- $(NOT_ASYNC)
endif

.PHONY: test-tls
test-tls: newest-etcd ## develop: Run the tests with real etcds over TLS, with client certificates and a password
	ETCD_TEST_TRANSPORT=tls scripts/rust-tests real_etcd $(if $(SHORT),-- \
		setting:: reading:: not_served:: auth:: faults:: kv::gets:: kv::writes:: kv::sessions:: kv::watchers:: --skip watch_faults::)

.PHONY: test-v3
test-v3: test-tools ## develop: Run the tests with real etcds, the examples and etcdc on each of etcd 3.5, 3.6 and 3.7, without the v2 API
	@$(call FOR_EACH_ETCD,3.5 3.6 3.7) scripts/rust-tests real_etcd; $(MAKE) --no-print-directory examples check-etcdc; done

.PHONY: test-old-etcd
test-old-etcd: test-tools ## develop: Check on etcd 2.3 and 3.1 to 3.3 that the keys API works, and that a call that needs more is refused
	@$(call FOR_EACH_ETCD,2.3 3.1 3.2 3.3 3.5.5) done
	$(RUST_TESTS) real_etcd -- old_versions::

.PHONY: test-upgrade
test-upgrade: upgrade-etcds ## develop: Upgrade clusters from 3.5 over 3.6 to 3.7 under load (2 minutes)
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-$(if $(SHORT),1,120)} scripts/rust-tests histories -- upgrade:: --nocapture

.PHONY: faults
faults: test-tools ## develop: Break real clusters under load, check the histories, and time the recovery (20 minutes, as root)
	@$(LABORATORY_TOOLS)
ifdef SHORT
	$(RUST_TESTS) histories recovery -- --skip proxies:: --skip upgrade::
else
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-60} cargo test --workspace --test histories -- --include-ignored \
		--skip locks::twenty --skip kv_watch:: --skip proxies:: --skip counter:: --skip upgrade::
	cargo test --workspace --test scripted shared_connections::idle -- --ignored
	ETCD_FAULT_ONLY=member cargo test --workspace --test recovery
	@$(MAKE) --no-print-directory bench-recovery
endif

.PHONY: test-watches
test-watches: test-tools ## develop: Check watchers and mirrors under every fault, on etcd 3.4, 3.5.5, 3.5, 3.6 and 3.7 (long, as root)
	@$(LABORATORY_TOOLS)
	@$(call FOR_EACH_ETCD,3.4 3.5.5 3.5 3.6 3.7) \
		cargo test --workspace --test real_etcd -- kv::watch kv::mirror kv::clientv3::watch kv::clientv3::mirror; \
		cargo test --workspace --test histories kv_watch:: -- --include-ignored --skip table::; \
	done

.PHONY: test-proxies
test-proxies: test-tools ## develop: Run the histories behind nginx and HAProxy (long, as root: also over a slow link, and on etcd 3.4)
	@scripts/install-missing nginx haproxy
	@$(LABORATORY_TOOLS)
ifdef SHORT
	$(ON_NEWEST_ETCD) $(RUST_TESTS) histories -- proxies::
else
	@$(call FOR_EACH_ETCD,3.4 $$(scripts/newest-etcd)) \
		ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-30} RUST_TEST_THREADS=2 scripts/rust-tests histories -- proxies:: --include-ignored; \
	done
endif

SHORT_DEPLOYMENTS := dns-outage,no-descriptors,large-put,narrow-user,endpoint-down,etcd-3-streams,nginx-keepalive-time,keys-no-
SHORT_AVAILABILITY := --skip balance:: --skip restarts:: --skip idle_streams:: --skip crowds::

.PHONY: test-deployments
test-deployments: staged newest-etcd ## develop: Check that the installed library works in each set-up in which Go's clients do (10 minutes, as root)
	@scripts/install-missing nginx haproxy
	@$(LABORATORY_TOOLS)
	$(ON_NEWEST_ETCD) ETCD_TEST_STAGE="$(STAGE)" ETCD_FAULT_ONLY=$${ETCD_FAULT_ONLY:-$(if $(SHORT),$(SHORT_DEPLOYMENTS))} \
		$(RUST_TESTS) deployments $(if $(ETCD_FAULT_ONLY),,availability) -- --nocapture $(if $(SHORT),$(SHORT_AVAILABILITY))

.PHONY: test-counter
test-counter: ## develop: Let 16 threads count to 100,000 with receipts while members are killed, also behind HAProxy (long)
	@scripts/install-missing gcc haproxy
	$(ON_NEWEST_ETCD) ETCD_FAULT_COUNT=$${ETCD_FAULT_COUNT:-100000} \
		cargo test --workspace --test histories counter:: -- --include-ignored --nocapture

.PHONY: lock-contest
lock-contest: ## develop: Let 20 processes compete for a lock under faults, also against Go's (11 minutes, as root)
	@scripts/install-missing etcd gcc go ip nft
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-600} cargo test --workspace --test histories locks::twenty -- --ignored --nocapture

.PHONY: differential
differential: test-tools ## develop: Compare with Go's v2 client and clientv3, and the model with etcd (long)
	$(if $(SHORT),$(RUST_TESTS) against_go against_model against_v2,scripts/differential)

.PHONY: simulate
simulate: ## develop: Search for faults in simulated time: SEEDS=FIRST..LAST or a time (10m); SEED=N or SCHEDULE=FILE runs one
	@scripts/install-missing gcc
	cargo run --profile simulation --package etcd-test-simulation -- "$(or $(SCHEDULE),$(SEED),$(SEEDS),10m)"

MEMCHECK := valgrind --quiet --leak-check=full --show-leak-kinds=definite,indirect,possible \
	--errors-for-leak-kinds=definite,indirect,possible --error-exitcode=99 --suppressions=tests/abi/c/valgrind.supp
SHORT_MEMCHECK := ownership ownership_context ownership_kv ownership_stm async fork log kv_watcher locks

.PHONY: valgrind
valgrind: ## develop: Run the C tests under valgrind: any leak or error fails
	@scripts/install-missing gcc python3 valgrind
	built=$$(scripts/build-for-tests); export ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-$(if $(SHORT),$(SHORT_MEMCHECK))}; \
		$(WITH_ETCD) scripts/c-tests "$$built" $(MEMCHECK)

.PHONY: sanitize
sanitize: ## develop: Run the C tests under the address sanitizer (and under the thread sanitizer, which installs a second Rust and clang 22)
	@scripts/install-missing gcc python3
	@$(WITH_ETCD) scripts/sanitize address
ifndef SHORT
	@if scripts/install-missing clang-22 rust-web; then $(WITH_ETCD) scripts/sanitize thread; \
	else echo "SKIPPED: the thread sanitizer: Debian 12's clang-22 and rustc-web cannot be had here." >&2; fi
endif

.PHONY: miri
miri: ## develop: Run the unit tests of unsafe code in Miri (needs a nightly Rust with miri and rust-src)
	@scripts/miri

.PHONY: fuzz
fuzz: ## develop: Run the decoders of what servers send under libFuzzer, each for ETCD_FUZZ_SECONDS (60)
	@scripts/install-missing gcc g++
	@scripts/fuzz

.PHONY: stress
stress: staged-debug ## develop: Run the C stress tests (forks, exits, signals, many threads), each for ETCD_STRESS_SECONDS (60)
	export ETCD_STRESS_SECONDS=$${ETCD_STRESS_SECONDS:-60} ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-exits fork_storm guest hammer hammer_async signals}; \
		$(WITH_ETCD) scripts/c-tests "$(DEBUG_STAGE)/lib"

.PHONY: test-go-switching-old
test-go-switching-old: staged-debug ## develop: Run the same tests on Go's v2 client and on its replacement, on etcd 2.3
	@bindings/go/switching/run "$(DEBUG_STAGE)" 2.3

.PHONY: test-go-race
test-go-race: staged-debug ## develop: Run the Go package's tests in the race detector
	@$(WITH_ETCD) scripts/check-bindings "$(DEBUG_STAGE)" go race

OLDEST_RUST = $(shell sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)

.PHONY: check-oldest-rust
check-oldest-rust: ## develop: Check that the library compiles with the oldest Rust that Cargo.toml promises
	rustup toolchain install $(OLDEST_RUST) --no-self-update --profile minimal
	cargo +$(OLDEST_RUST) check --locked --lib --target-dir "$(TARGET)/oldest-rust"

.PHONY: rustdoc
rustdoc: ## develop: Write the documentation of the Rust source into target/doc; a warning is an error
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --no-deps --document-private-items

.PHONY: coverage
coverage: test-tools ## develop: Show in target/llvm-cov/html which lines the Rust suites run; SUITES='--lib --test timing' selects some
	@cargo llvm-cov --version >/dev/null 2>&1 || cargo install --locked cargo-llvm-cov@0.8.5
	@rustup component add llvm-tools
	cargo llvm-cov --workspace --html $(SUITES)
