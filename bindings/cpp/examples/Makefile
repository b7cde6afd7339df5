# make        compiles every example with the flags from pkg-config
# make run    runs them all, on the cluster in ETCD_ENDPOINTS (default http://127.0.0.1:2379)

CXXFLAGS ?= -std=c++23 -O2 -Wall -Wextra -Wpedantic -Werror

PROGRAMS := $(basename $(wildcard *.cpp))

.PHONY: all
all: $(PROGRAMS)

$(PROGRAMS): %: %.cpp
	$(CXX) $(CXXFLAGS) $< $(shell pkg-config --cflags --libs etcd_client) -o $@

.PHONY: run
run: all
	@set -e; for program in $(PROGRAMS); do echo "== $$program"; ./$$program; done

.PHONY: clean
clean:
	rm -f $(PROGRAMS)
