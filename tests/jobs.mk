# What runs when: `make test`, the jobs of CI, the check of a release, and the long jobs. tests/parts.mk and tests/long.mk have the
# parts, and scripts/run-parts explains the words behind a part's name.
#
# Each list has its steps in their order. The parts of one step run two at a time, so the longest comes first. Many tests measure time:
# only idle checks run beside them, and the strictest have a step of their own.

EMPTY :=
TOGETHER = $(subst $(EMPTY) ,+,$(strip $1))

QUICK := build-for-test staged-debug $(call TOGETHER,test-real-etcd:quick test-unit:quick test-c test-cpp scenarios) test-scripted:quick
# For a machine that has only etcd 3.6 or newer.
ON_ETCD := test-real-etcd:quick test-c test-cpp scenarios
QUICK_WITHOUT_V2 := build-for-test staged-debug $(call TOGETHER,$(addsuffix :without-v2,$(ON_ETCD)) test-unit:quick) test-scripted:quick

# Each job of CI also runs alone, on a new machine. None needs the optimised library.
CI_TEST_JOBS := core clusters packages release
CI_JOBS := lint $(CI_TEST_JOBS) cross-checks debian-13
CI_BUILDS := $(call TOGETHER,build-for-more more-tools newest-etcd)
CI_lint := check-texts $(call TOGETHER,lint-rust more-tools lint-scripts:slow staged-debug) check-docs:slow
CI_core := more-tools build-for-more staged-debug $(call TOGETHER,test-simulation test-commands) test-other-suites:slow test-scripted:slow
CI_clusters := $(CI_BUILDS) newest-v2-etcd:idle $(call TOGETHER,faults:slow differential:slow) test-proxies:slow:newest newest-v2-etcd \
	$(call TOGETHER,test-real-etcd:slow test-real-etcd:quick:newest test-newest-v2 test-catalogue:slow test-store:newest) \
	staged-debug test-mixed-clusters:slow
CI_packages := $(call TOGETHER,staged-debug more-tools newest-etcd) \
	$(call TOGETHER,check-released:slow test-go:slow test-python:slow test-ruby:slow test-python-switching:slow check-cpp:slow \
		test-hosts:slow test-cpp-switching:slow check-etcdc:slow test-go-switching:slow)
CI_release := $(CI_BUILDS) staged-debug $(call TOGETHER,test-examples:slow check-static-library test-generated deny)
CI_cross-checks := $(CI_BUILDS) staged-debug $(call TOGETHER,check-oldest-rust valgrind:slow check-tiers) \
	test-scripted:quick,slow:hyper test-deployments:slow:newest
CI_debian-13 := test-debian-13
# To end within 45 minutes on one new machine, .ci/run leaves out the last two jobs. Idle processor time builds etcd 3.5.
CI_tests := $(CI_BUILDS) newest-v2-etcd:idle $(foreach job,$(CI_TEST_JOBS),$(CI_$(job)))
CI_ALL := $(CI_lint) $(CI_BUILDS) $(QUICK) $(CI_tests) $(CI_cross-checks)

# The first list decides a release, within two hours on two processors. A part that breaks that limit moves to the second list.
OPTIMISED := check-binary test-scarce-memory scenarios-optimised check-installed
RELEASE_CHECK := $(CI_ALL) $(call TOGETHER,staged check-types) $(OPTIMISED) $(call TOGETHER,test-packages:slow check-counts) \
	$(call TOGETHER,simulate-new-seeds sanitize-address) faults:20s lock-contest:60s \
	$(call TOGETHER,test-real-etcd:quick:3.6:tls test-real-etcd:quick:3.5 test-real-etcd:quick:3.7:async) test-upgrade \
	$(call TOGETHER,released-c test-go-race)

# The second list: a job runs if a file of its subject has changed. Subjects are paths as git takes them.
SUBJECT_JOBS := cpp go python ruby-ffi ruby-fiddle etcdc mixed-releases mixed-clusters miri stress decoders watches proxies counter systems
SUBJECT_cpp := bindings/cpp bindings/etcd-cpp-api
LONG_cpp := check-cpp test-cpp-switching released-cpp
SUBJECT_go := bindings/go
LONG_go := test-go:long released-go
SUBJECT_python := bindings/python
LONG_python := test-python:long released-python
SUBJECT_ruby-ffi := bindings/ruby
LONG_ruby-ffi := test-ruby-ffi released-ruby
SUBJECT_ruby-fiddle := bindings/ruby
LONG_ruby-fiddle := test-ruby-fiddle
SUBJECT_etcdc := cli src/compat/keys
LONG_etcdc := check-etcdc test-migration released-etcdc
SUBJECT_mixed-releases := src/compat
LONG_mixed-releases := test-mixed-releases test-mixed-releases:newest
SUBJECT_mixed-clusters := src/v3 src/compat src/recipes cli/migrate
LONG_mixed-clusters := test-mixed-clusters
SUBJECT_miri := src/ffi src/rt
LONG_miri := miri
SUBJECT_stress := src/ffi src/rt
LONG_stress := stress sanitize-thread
SUBJECT_decoders := src/net src/v2 src/v3 src/compat
LONG_decoders := fuzz-changed
SUBJECT_watches := src/cluster src/net/grpc src/*watch* src/recipes/mirror $(addprefix src/v3/,endpoint_attempt.rs resends.rs stream.rs)
LONG_watches := test-watches:3.4 test-watches:3.7
SUBJECT_proxies := $(SUBJECT_watches)
LONG_proxies := test-proxies:newest test-deployments:newest
SUBJECT_counter := src/*receipt* src/recipes/stm
LONG_counter := test-counter:newest
SUBJECT_systems := packaging tests/install Cargo.toml Cargo.lock build.rs CMakeLists.txt pyproject.toml libetcd_client.gemspec
LONG_systems := release test-packages targets check-cinstall reproduce

# The third list: one job runs each night, in turn. Split one that grows past an hour.
RELEASED_JOBS := $(addprefix released-,$(shell cut -d ' ' -f 1 packaging/releases))
TURN_JOBS := optimised sanitizers fuzz suites transports versions kine $(RELEASED_JOBS) faults recovery watches-old proxies-old \
	deployments differential packaging benchmarks machines seeds advisories
LONG_optimised := staged $(OPTIMISED) check-docs
LONG_sanitizers := sanitize-address sanitize-thread valgrind check-cpp test-go-race
LONG_fuzz := fuzz
LONG_suites := lint-scripts test-scripted:long test-other-suites:long check-etcdc \
	test-hosts test-cpp-switching test-python-switching test-go-switching:long test-go-switching:long:2.3
LONG_transports := test-real-etcd:quick,slow:tls test-real-etcd:quick,slow:async test-scripted:quick,slow:async test-catalogue:async \
	test-real-etcd:quick,slow:hyper test-catalogue:hyper
LONG_versions := old-etcds test-real-etcd:long \
	$(foreach etcd,3.5 3.6 3.7,test-real-etcd:quick,slow:$(etcd) examples:$(etcd) check-etcdc:$(etcd)) test-upgrade test-migration
LONG_kine := test-kine
$(foreach job,$(RELEASED_JOBS),$(eval LONG_$(job) := check-$(job)))
LONG_faults := faults
LONG_recovery := bench-recovery lock-contest
LONG_watches-old := $(addprefix test-watches:,3.5.5 3.5 3.6)
LONG_proxies-old := test-proxies:3.4
LONG_deployments := test-deployments:newest
LONG_differential := differential
LONG_packaging := staged test-packages:slow check-cinstall site rustdoc
LONG_benchmarks := staged check-counts test-benchmarks
# These three can fail without any change of the code.
LONG_machines := check-types test-newest-rust test-debian-12 test-debian-13
LONG_seeds := simulate
LONG_advisories := advisories

NIGHTLY_JOBS := $(SUBJECT_JOBS) $(TURN_JOBS)
DAY = $(shell echo $$(($$(date +%s) / 86400)))
TONIGHT_JOBS = $(word $(shell echo $$(($(DAY) % $(words $(TURN_JOBS)) + 1))),$(TURN_JOBS))
LONG_tonight = $(LONG_$(TONIGHT_JOBS))

SINCE_COMMIT = $(or $(shell git rev-parse --quiet --verify '$(SINCE)^{commit}'),$(error SINCE is '$(SINCE)', which is no commit of this clone))
# The files below the paths $1 that differ from that commit or are new. Documents do not count.
CHANGED_FILES = $(shell set -f; git diff --name-only $(SINCE_COMMIT) -- $1 ':!*.md'; git ls-files --others --exclude-standard -- $1 ':!*.md')
CHANGED_JOBS = $(strip $(foreach job,$(SUBJECT_JOBS),$(if $(call CHANGED_FILES,$(SUBJECT_$(job))),$(job))))

RUN_PARTS = scripts/run-parts $(if $(findstring k,$(firstword -$(MAKEFLAGS))),--keep-going)
# JOB, which must be one of $1.
CHOSEN_JOB = $(or $(filter $(JOB),$1),$(error There is no job '$(JOB)', only: $1))
STEPS_OF_LONG_JOBS = more-tools $(foreach job,$1,$(LONG_$(job)))

.PHONY: test test-more test-all test-nightly
test: test-tools ## use: Run each API on a real etcd, from every language
	@$(RUN_PARTS) $(if $(shell scripts/etcd-version with-v2 --if-built 2>/dev/null),$(QUICK),$(QUICK_WITHOUT_V2))

test-more: test-tools ## use: Run the other tests of CI, or one JOB of them
	@$(RUN_PARTS) $(if $(JOB),$(CI_$(call CHOSEN_JOB,$(CI_JOBS) tests)),$(CI_lint) $(CI_tests) $(CI_cross-checks))

test-all: test-tools ## develop: Run test and test-more
	@$(RUN_PARTS) $(CI_ALL)

test-nightly: test-tools ## develop: Run all long jobs (days, as root), or one JOB; JOB=tonight is the one whose turn it is
	@$(RUN_PARTS) $(call STEPS_OF_LONG_JOBS,$(if $(JOB),$(call CHOSEN_JOB,$(NIGHTLY_JOBS) tonight),$(NIGHTLY_JOBS)))

.PHONY: check-release check-changed
check-release: test-tools ## release: Decide whether this commit can be released (two hours, as root); it continues an interrupted run
	@. .ci/prepare.sh; use_quick_go_builds; $(RUN_PARTS) --record=$@ $(RELEASE_CHECK)

check-changed: test-tools ## release: Run the long jobs whose subject has changed SINCE a commit (the last release); it continues too
	@echo "Jobs whose subject has changed since $(SINCE): $(or $(CHANGED_JOBS),none)"
	@. .ci/prepare.sh; $(if $(filter miri,$(CHANGED_JOBS)),install_miri;) \
		$(RUN_PARTS) --record=$@-since-$(SINCE_COMMIT) $(call STEPS_OF_LONG_JOBS,$(CHANGED_JOBS))

.PHONY: build-for-all
build-for-all: test-tools ## prepare: Build for test and test-more at once, which keeps the processors busier than one after the other
	@$(RUN_PARTS) $(CI_BUILDS)

.PHONY: lint
lint: test-tools ## develop: Run all linters: lint-rust and lint-scripts
	@$(RUN_PARTS) lint-rust lint-scripts

.PHONY: list-jobs
list-jobs: ## develop: Name the jobs of a KIND: CI, NIGHTLY, TONIGHT or CHANGED
	@echo $($(KIND)_JOBS)
