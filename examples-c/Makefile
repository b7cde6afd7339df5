# make        compiles every example with the flags from pkg-config
# make run    runs them all, on the cluster in ETCD_ENDPOINTS (default http://127.0.0.1:2379), each under WRAPPER if that
#             is set (WRAPPER="valgrind --quiet --error-exitcode=99"), and compares what they print with expected/;
#             then kills participants of the barrier, the semaphore and the queue, and checks that the others go on

CFLAGS ?= -std=c23 -Wall -Wextra -pedantic -Werror

# A loop example is skipped, with a message, if pkg-config does not find its library.
PACKAGE_libuv := libuv
PACKAGE_libevent := libevent_core
PACKAGE_glib := glib-2.0

# `make targets` at the top of the source tree runs the Windows example.
SOURCES := $(filter-out loops/windows.c,$(wildcard *.c loops/*.c))
is_missing = $(if $(PACKAGE_$(notdir $1)),$(shell pkg-config --exists $(PACKAGE_$(notdir $1)) || echo $1))
SKIPPED := $(foreach program,$(basename $(SOURCES)),$(call is_missing,$(program)))
PROGRAMS := $(filter-out $(SKIPPED),$(basename $(SOURCES)))

.PHONY: all
all: $(PROGRAMS) skipped

.PHONY: skipped
skipped:
	@$(foreach program,$(SKIPPED),echo "SKIPPED $(program): pkg-config does not find $(PACKAGE_$(notdir $(program)))" >&2;)

$(PROGRAMS): %: %.c
	$(CC) $(CFLAGS) $< $(shell pkg-config --cflags --libs etcd_client $(PACKAGE_$(notdir $@))) $(LDLIBS) -o $@

callbacks cancel config_agent lock_queue mirror signals: LDLIBS += -pthread

.PHONY: run
run: check-sources all
	@set -e; for program in $(PROGRAMS); do WRAPPER="$(WRAPPER)" ./check_output.sh $$program; done
	@WRAPPER="$(WRAPPER)" ./check_crashes.sh

.PHONY: check-sources
check-sources:
	@./check_sources.sh

.PHONY: clean
clean:
	rm -f $(basename $(SOURCES))
