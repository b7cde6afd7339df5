# The benchmarks, and the counts of a call: docs/contributing/performance.md. `make bench NAME=scan` runs the target measure-scan.

# Each of these has a tiny round, and a driver of its name in benches/drivers. v3-member uses that of v3.
DRIVEN_BENCHMARKS := v3 v3-member batching contention keys watch scan locks options breadth rust etcdc gateway
# These are Rust tests in the fault laboratory.
FAULT_BENCHMARKS := recovery lock-contest
BENCHMARKS := $(DRIVEN_BENCHMARKS) $(FAULT_BENCHMARKS)
# Only the command line counts, because some systems have NAME in the environment.
CHOSEN_BENCHMARKS := $(patsubst all,$(DRIVEN_BENCHMARKS),$(or $(if $(filter command line,$(origin NAME)),$(NAME)),keys))
REFUSE_TINY = $(if $(TINY),$(error $(@:measure-%=%) has no tiny round))

.PHONY: bench
bench: $(addprefix measure-,$(CHOSEN_BENCHMARKS)) ## develop: Measure the keys API, or NAME; NAME=list prints the names

.PHONY: figures
figures: export ETCD_WRITE_FIGURES = 1
figures: ## release: Measure everything, and write the page (an hour, as root)
	@$(REFUSE_TINY)
	benches/report/page.py
	@$(MAKE) --no-print-directory --jobs=1 --keep-going bench NAME='$(filter-out v3-member,$(BENCHMARKS))'

.PHONY: $(addprefix measure-,$(BENCHMARKS))
measure-keys measure-v3 measure-watch measure-rust: measure-%:
	benches/drivers/$*

measure-v3-member:
	benches/drivers/v3 --one-member

measure-batching measure-contention measure-scan measure-locks measure-options: measure-%:
	$(BUILD) library && benches/drivers/$* "$(BUILT)"

measure-etcdc measure-gateway: measure-%:
	$(BUILD) etcdc && benches/drivers/$* "$(PROGRAM)"

# INSTALLED=PREFIX skips the build. ROWS, SEED and ROUNDS are the driver's options.
measure-breadth: $(if $(INSTALLED),,staged)
	benches/drivers/breadth '$(or $(INSTALLED),$(STAGE))' --rows='$(value ROWS)' $(SEED:%=--seed=%) $(ROUNDS:%=--rounds=%)

measure-recovery:
	@$(REFUSE_TINY)
	ETCD_FAULT_TABLE=1 $(call CARGO_TEST,$(call RUST_SUITES,recovery)) --nocapture
	$(call HISTORIES,kv_watch::table::) --nocapture

measure-lock-contest:
	@$(REFUSE_TINY)
	ETCD_FAULT_SECONDS=$${ETCD_FAULT_SECONDS:-600} $(call HISTORIES,locks::long::) --nocapture

# Any other name gets the list, and fails unless it has asked for that.
measure-%:
	@[ '$*' = list ] || echo "There is no benchmark '$*'." >&2
	@echo "NAME is one of: $(BENCHMARKS)"
	@echo "Each takes up to 11 minutes on an idle machine, and docs/performance.md describes it."
	@[ '$*' = list ]

# The instructions, system calls and allocations of a call, in benches/counts.txt.
.PHONY: bench-counts check-counts
bench-counts:
	benches/drivers/counts write

check-counts:
	scripts/check-counts
