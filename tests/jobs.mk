# What runs when: `make test`, the jobs of CI, and the jobs of the night. tests/parts.mk and tests/long.mk have the parts, and
# scripts/run-parts explains the words behind a part's name.
#
# Each list has its steps in their order. The parts of one step run two at a time, so the longest comes first. Many tests measure time:
# only idle checks run beside them, and the strictest have a step of their own.

EMPTY :=
TOGETHER = $(subst $(EMPTY) ,+,$(strip $1))

QUICK := build-for-test staged-debug $(call TOGETHER,test-real-etcd:quick test-unit:quick test-c test-cpp scenarios) test-scripted:quick

# Each job of CI also runs alone, on a new machine. None needs the optimised library, which the night's job `optimised` checks.
CI_JOBS := core clusters packages release
CI_core := build-for-more staged-debug $(call TOGETHER,test-simulation test-commands) \
	$(call TOGETHER,test-other-suites:slow valgrind:slow check-tiers) test-scripted:slow test-scripted:quick,slow:hyper check-oldest-rust
CI_clusters := $(call TOGETHER,build-for-more newest-etcd) \
	$(call TOGETHER,test-real-etcd:slow test-real-etcd:quick:newest test-catalogue:slow test-store:newest) \
	$(call TOGETHER,faults:slow differential:slow) test-proxies:slow:newest
CI_packages := $(call TOGETHER,staged-debug newest-etcd) \
	$(call TOGETHER,check-released:slow test-go:slow test-python:slow test-ruby:slow test-python-switching:slow check-cpp:slow \
		test-hosts:slow test-cpp-switching:slow check-etcdc:slow test-go-switching:slow)
CI_release := $(call TOGETHER,build-for-more newest-etcd) staged-debug \
	$(call TOGETHER,check-docs:slow test-examples:slow test-generated deny) test-deployments:slow:newest \
	$(call TOGETHER,lint-rust lint-scripts)
CI_BUILDS := $(call TOGETHER,build-for-more more-tools newest-etcd)
# On one machine, two checks that measure no time get the processor time that the tests leave.
CI_ALL := $(CI_BUILDS) lint-scripts:idle check-oldest-rust:idle $(filter-out check-oldest-rust,$(foreach job,$(CI_JOBS),$(CI_$(job))))

# Each job of the night can be repeated alone. Split one that grows past an hour.
RELEASED_JOBS := $(addprefix released-,$(shell cut -d ' ' -f 1 packaging/releases))
NIGHTLY_JOBS := optimised sanitizers miri fuzz stress go python ruby-ffi ruby-fiddle suites transports versions kine $(RELEASED_JOBS) \
	faults recovery watches watches-old proxies proxies-old counter deployments differential packaging benchmarks seeds advisories
NIGHTLY_optimised := staged check-binary test-scarce-memory scenarios-optimised check-installed check-docs
NIGHTLY_sanitizers := sanitize valgrind check-cpp test-go-race
NIGHTLY_miri := miri
NIGHTLY_fuzz := fuzz
NIGHTLY_stress := stress
NIGHTLY_go := test-go:long
NIGHTLY_python := test-python:long
NIGHTLY_ruby-ffi := test-ruby-ffi
NIGHTLY_ruby-fiddle := test-ruby-fiddle
NIGHTLY_suites := test-scripted:long test-catalogue:long test-other-suites:long check-etcdc \
	test-hosts test-cpp-switching test-python-switching test-go-switching:long test-go-switching:long:2.3
NIGHTLY_transports := test-real-etcd:quick,slow:tls test-real-etcd:quick,slow:async test-scripted:quick,slow:async test-catalogue:async \
	test-real-etcd:quick,slow:hyper test-catalogue:hyper
NIGHTLY_versions := old-etcds test-real-etcd:long \
	$(foreach etcd,3.5 3.6 3.7,test-real-etcd:quick,slow:$(etcd) examples:$(etcd) check-etcdc:$(etcd)) test-upgrade test-migration
NIGHTLY_kine := test-kine
$(foreach job,$(RELEASED_JOBS),$(eval NIGHTLY_$(job) := check-$(job)))
NIGHTLY_faults := faults
NIGHTLY_recovery := bench-recovery lock-contest
NIGHTLY_watches := $(addprefix test-watches:,3.5 3.6 3.7)
NIGHTLY_watches-old := $(addprefix test-watches:,3.4 3.5.5)
NIGHTLY_proxies := test-proxies:newest
NIGHTLY_proxies-old := test-proxies:3.4
NIGHTLY_counter := test-counter:newest
NIGHTLY_deployments := test-deployments:newest
NIGHTLY_differential := differential
NIGHTLY_packaging := staged test-packages:slow check-cinstall site rustdoc
NIGHTLY_benchmarks := staged check-counts test-benchmarks
# These two can fail without any change of the code.
NIGHTLY_seeds := simulate
NIGHTLY_advisories := advisories

RUN_PARTS = scripts/run-parts $(if $(findstring k,$(firstword -$(MAKEFLAGS))),--keep-going)
# The steps of JOB, which must be one of the jobs of $1.
STEPS_OF_JOB = $(if $(filter $(JOB),$($1_JOBS)),more-tools $($1_$(JOB)),$(error There is no job '$(JOB)', only: $($1_JOBS)))

.PHONY: test test-more test-all test-nightly
test: test-tools ## use: Run each API on a real etcd, from every language
	@$(RUN_PARTS) $(QUICK)

test-more: test-tools ## use: Run the other tests of CI, or one JOB of them
	@$(RUN_PARTS) $(if $(JOB),$(call STEPS_OF_JOB,CI),$(CI_ALL))

test-all: test-tools ## develop: Run test and test-more
	@$(RUN_PARTS) $(QUICK) $(CI_ALL)

test-nightly: test-tools ## develop: Run the long tests (hours, as root), or one JOB of them
	@$(RUN_PARTS) $(if $(JOB),$(call STEPS_OF_JOB,NIGHTLY),more-tools $(foreach job,$(NIGHTLY_JOBS),$(NIGHTLY_$(job))))

.PHONY: build-for-all
build-for-all: test-tools ## prepare: Build for test and test-more at once, which keeps the processors busier than one after the other
	@$(RUN_PARTS) $(CI_BUILDS)

.PHONY: lint
lint: test-tools ## develop: Run all linters: lint-rust and lint-scripts
	@$(RUN_PARTS) lint-rust lint-scripts

# For the hosted workflow. KIND is CI or NIGHTLY.
.PHONY: list-jobs
list-jobs:
	@echo $($(KIND)_JOBS)
