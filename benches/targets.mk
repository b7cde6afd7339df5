# The benchmarks, and the counts of a call: docs/contributing/performance.md. `make bench NAME=scan` runs the target measure-scan.

# Each of these has a tiny round, and a driver of its name in benches/drivers. v3-member uses that of v3.
DRIVEN_BENCHMARKS := v3 v3-member batching contention keys watch scan locks options languages
# These are Rust tests in the fault laboratory.
FAULT_BENCHMARKS := recovery lock-contest
MEASURE_ALL := $(addprefix measure-,$(DRIVEN_BENCHMARKS) $(FAULT_BENCHMARKS))
MEASURE_FOR_PAGES := $(filter-out measure-v3-member,$(MEASURE_ALL))
# Only the command line counts, because some systems have NAME in the environment.
CHOSEN_BENCHMARK := $(or $(if $(filter command line,$(origin NAME)),$(NAME)),keys)
REFUSE_TINY = $(if $(TINY),$(error $(@:measure-%=%) has no tiny round))

.PHONY: bench
bench: $(addprefix measure-,$(CHOSEN_BENCHMARK)) ## release: Measure the keys API, or NAME; NAME=list lists the names; TINY=1 only tries it

.PHONY: test-benchmarks
test-benchmarks: ## test-nightly: Run the tiny round of each benchmark, which shows that it works
	@status=0; for name in $(or $(ETCD_TEST_ONLY),$(DRIVEN_BENCHMARKS)); do \
		$(MAKE) --no-print-directory bench NAME=$$name TINY=1 || { status=1; echo "Repeat it: make $@ ETCD_TEST_ONLY=$$name"; }; \
	done; exit $$status

.PHONY: figures
figures: export ETCD_WRITE_FIGURES = 1
figures: ## release: Run the benchmarks on a clean commit, and write the pages of figures (an hour, on a quiet machine, as root)
	@$(REFUSE_TINY)
	@scripts/install-missing python3 go
	benches/report/page.py
	@$(MAKE) --no-print-directory --jobs=1 --keep-going $(MEASURE_FOR_PAGES)

.PHONY: $(MEASURE_ALL)
measure-keys: ## bench: The keys API, a raw socket, libcurl and Go (10 minutes)
	@scripts/install-missing etcd gcc pkg-config python3 openssl
	@scripts/install-missing --optional libcurl json-c go
	benches/drivers/keys

measure-v3: ## bench: etcd_kv_* and Go's clientv3 on three members with TLS and a disk (7 minutes)
	@scripts/install-missing gcc python3 go openssl
	benches/drivers/v3

measure-v3-member: ## bench: The same on one member in memory, without TLS; no page has its figures
	@scripts/install-missing gcc python3 go
	benches/drivers/v3 --one-member

measure-batching: ## bench: batch_reads, batch_writes, get_many and put_many (3 minutes)
	@scripts/install-missing gcc python3 go openssl
	$(BUILD) && benches/drivers/batching "$(BUILT)"

measure-contention: ## bench: Conditional writes, one counter, current mirrors and locks, beside Go (3 minutes)
	@scripts/install-missing gcc python3 go openssl
	$(BUILD) && benches/drivers/contention "$(BUILT)"

measure-watch: ## bench: Watchers and mirrors of v3, Go's clientv3 and std::map (3 minutes)
	@scripts/install-missing gcc g++ python3 go
	benches/drivers/watch

measure-scan: ## bench: A scan of a million keys, beside etcdctl and Go (3 minutes)
	@scripts/install-missing etcd gcc python3 go
	$(BUILD) && benches/drivers/scan "$(BUILT)"

measure-locks: ## bench: The handover of a lock to a writer and to readers, beside Go (4 minutes)
	@scripts/install-missing gcc python3 go
	$(BUILD) && benches/drivers/locks "$(BUILT)"

measure-options: ## bench: Receipts, updates, Go's STM, the hook and the nearest member (3 minutes)
	@scripts/install-missing gcc python3 go
	$(BUILD) && benches/drivers/options "$(BUILT)"

measure-languages: ## bench: The packages and other clients (4 minutes); INSTALLED=PREFIX skips the build
	@scripts/install-missing gcc pkg-config python3 python3-venv go ruby
	$(if $(INSTALLED),,$(MAKE) --no-print-directory staged)
	benches/drivers/languages '$(or $(INSTALLED),$(STAGE))'

measure-recovery: ## bench: How soon calls, watchers and mirrors recover from faults, and Go's (5 minutes, as root)
	@$(REFUSE_TINY)
	@scripts/install-missing etcd gcc
	@$(LABORATORY_TOOLS)
	ETCD_FAULT_TABLE=1 scripts/rust-tests recovery -- --nocapture
	scripts/rust-tests histories::kv_watch::table -- --nocapture
	$(if $(ETCD_WRITE_FIGURES),benches/report/summary.py)

measure-lock-contest: ## bench: 20 processes compete for a lock under faults, also against Go's (11 minutes, as root)
	@$(REFUSE_TINY)
	@scripts/install-missing etcd gcc go ip nft
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-600} TIER=long scripts/rust-tests histories::locks -- --nocapture

# Any other name gets the list, and fails unless it has asked for that.
measure-%:
	@[ '$*' = list ] || echo "There is no benchmark '$*'." >&2
	@echo "make bench NAME=... measures one of these. Use an idle machine."
	@$(call LIST_TARGETS,bench,24) | sed 's/measure-//'
	@[ '$*' = list ]

# The pages of earlier releases name these.
BENCHMARK_ALIASES := $(addprefix bench-,v3 v3-member batching watch scan locks options languages recovery)
.PHONY: $(BENCHMARK_ALIASES) lock-contest
$(BENCHMARK_ALIASES): bench-%: measure-%
lock-contest: measure-lock-contest

.PHONY: bench-counts
bench-counts: ## release: Regenerate benches/counts.txt: instructions, system calls and allocations of a call
	@scripts/install-missing gcc valgrind strace python3
	benches/drivers/counts write

.PHONY: check-counts
check-counts: ## test-nightly: The instructions, system calls and allocations of a call
	@scripts/install-missing gcc valgrind python3
	@scripts/install-missing --optional strace
	scripts/check-counts
