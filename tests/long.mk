# The long runs, which .github/workflows/nightly.yml starts. They need `make tools FOR=all`, and tests/README.md describes them.

.PHONY: check-release
check-release: ## release: Decide whether this commit can be released (two hours)
	@.ci/check-release

# CI runs the slow tier of these.

HISTORIES = $(call CARGO_TEST,$(call RUST_SUITES,histories),$1)
# In the long tier, each load lasts $1 seconds, and $2 tests run at once.
LOADS = $(if $(IS_LONG),ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-$1} RUST_TEST_THREADS=$2,$(THREADS))
# With their long tier, these histories each have a target of their own.
OTHER_HISTORIES := proxies:: gateway:: $(if $(IS_LONG),upgrade:: counter:: kv_watch:: locks::long::,long::)

.PHONY: faults test-proxies test-gateway test-deployments differential valgrind test-mixed-clusters
faults: ## develop: Break real clusters under load (20 minutes, as root)
	$(call LOADS,60,$$(nproc)) $(call CARGO_TEST,$(call RUST_SUITES,histories recovery),$(addprefix --skip ,$(OTHER_HISTORIES)))
	$(if $(IS_LONG),ETCD_FAULT_ONLY=member $(call CARGO_TEST,$(call RUST_SUITES,recovery)))

test-proxies:
	@scripts/newest-etcd >/dev/null
	$(call LOADS,30,2) $(call HISTORIES,proxies:: $(SKIP_LONG))

# The catalogue's tests of the store and of /v2/keys. The others use scripted servers, or /v2/members and /v2/auth, which the gateway lacks.
GATEWAY_CATALOGUE := store:: store_watch:: server_kv:: server_parse:: server_http:: integration::
# The history ends at a compaction, not after 1000 events.
GATEWAY_CATALOGUE += --skip store_watch::event_queue --skip store_watch::event_index_history_cleared
# A TTL of more than 200 years is refused, where v2 makes the key permanent.
GATEWAY_CATALOGUE += --skip store::min_expire_time
THROUGH_GATEWAY = $(ON_NEWEST_ETCD) ETCD_TEST_GATEWAY="$(DEBUG_STAGE)/bin/etcdc"

test-gateway: etcdc-debug
	$(THROUGH_GATEWAY) $(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,catalogue),$(GATEWAY_CATALOGUE))
	$(THROUGH_GATEWAY) $(call LOADS,120,1) $(call HISTORIES,gateway:: $(SKIP_LONG))

test-deployments: $(TIER_STAGED)
	$(ON_NEWEST_ETCD) ETCD_TEST_STAGE="$(TIER_STAGE)" $(THREADS) \
		$(call CARGO_TEST,$(call RUST_SUITES,deployments $(if $(ETCD_FAULT_ONLY),,availability)),$(SKIP_LONG)) --nocapture

differential:
	$(if $(IS_LONG),scripts/differential,$(THREADS) $(call CARGO_TEST,$(call RUST_SUITES,$(DIFFERENTIAL_SUITES))))

valgrind: staged-debug
	$(WITH_ETCD) scripts/ctest "$(DEBUG_STAGE)" memcheck

# The servers come first, because use_stage forbids downloads.
test-mixed-clusters: staged-debug etcdc-debug
	@$(call GET_ETCDS,3.5 $(if $(IS_LONG),3.5.5 3.6 3.7))
	$(USE_STAGE) "$(DEBUG_STAGE)"; PATH="$(DEBUG_STAGE)/bin:$$PATH" bindings/python/tests/run ../../tests/mixed_clusters

# Clusters under load.

WATCH_TESTS := kv::watchers:: kv::mirror:: $(addprefix clientv3::,mirror:: watch_)

.PHONY: test-upgrade test-watches test-counter test-migration test-kine test-mixed-releases
test-upgrade:
	@$(call GET_ETCDS,3.5 3.6 3.7)
	$(call LOADS,120,$$(nproc)) $(call HISTORIES,upgrade::) --nocapture

test-watches:
	$(call CARGO_TEST,$(call RUST_SUITES,real_etcd histories),$(WATCH_TESTS) kv_watch:: --skip kv_watch::table::)

test-counter:
	$(ON_NEWEST_ETCD) ETCD_FAULT_COUNT=$${ETCD_FAULT_COUNT:-100000} $(call HISTORIES,counter::) --nocapture

test-migration: staged-debug etcdc-debug
	cli/tests/migration/run "$(DEBUG_STAGE)"

test-kine: staged-debug
	@$(call GET_ETCDS,kine-0.13 kine-0.17)
	$(USE_STAGE) "$(DEBUG_STAGE)"; bindings/python/tests/run ../../tests/kine

test-mixed-releases: staged-debug
	$(USE_STAGE) "$(DEBUG_STAGE)"; $(WITH_ETCD) bindings/python/tests/run ../../tests/mixed_releases

# Searches for faults.

.PHONY: simulate sanitize miri fuzz stress test-go-race
simulate: ## develop: Search for faults in simulated time (10 minutes)
	cargo run --profile simulation --package etcd-test-simulation -- "$(or $(SCHEDULE),$(SEED),$(SEEDS),10m)"

sanitize:
	$(WITH_ETCD) scripts/sanitize $(or $(SANITIZER),address)

miri:
	scripts/miri

fuzz:
	scripts/fuzz

stress: staged-debug
	ETCD_STRESS_SECONDS=$${ETCD_STRESS_SECONDS:-60} ETCD_TEST_ONLY=$${ETCD_TEST_ONLY:-stress} $(WITH_ETCD) scripts/ctest "$(DEBUG_STAGE)" c

test-go-race: staged-debug
	$(WITH_ETCD) scripts/check-bindings "$(DEBUG_STAGE)" go race

# What users get.

.PHONY: check-optimised test-debian test-newest-rust rustdoc
check-optimised: staged etcdc
	scripts/check-abi $(SHARED)
	scripts/check-glibc $(SHARED)
	scripts/check-size $(SHARED)
	@# Only the tests' build of the library may panic on demand (the feature test-faults).
	! grep -q 'a fault that a test asked for' $(SHARED)
	@# And only it has the seams of the simulation (test-simulation).
	! grep -q 'would make the simulation differ' $(SHARED)
	@# Only etcdc has the feature migrate.
	! grep -q etcdc-migrate/ $(SHARED)
	$(WITH_ETCD) env TIER=long scripts/ctest "$(STAGE)" c-memory
	$(WITH_ETCD) scripts/check-scenarios "$(STAGE)"
	scripts/check-static-link
	$(WITH_ETCD) scripts/check-installed $(SHARED) $(STATIC)
	$(WITH_ETCD) tests/install/static-library/run $(BUILT)

test-debian:
	tests/install/first-commands

test-newest-rust:
	tests/install/plain-cargo

rustdoc:
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --no-deps --document-private-items
