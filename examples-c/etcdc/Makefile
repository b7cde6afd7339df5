# make    compiles etcdc with the flags from pkg-config
#
# The installed program finds the library in LIBDIR_FROM_BIN, relative to its own directory, so the tree can be moved.
# If that is empty, only the loader's normal search path applies.

CFLAGS ?= -O2 -g
WARNINGS := -std=c11 -Wall -Wextra -Wpedantic -Wconversion -Werror

comma := ,
LIBDIR_FROM_BIN ?= ../lib
RPATH := $(if $(LIBDIR_FROM_BIN),-Wl$(comma)-rpath$(comma)'$$ORIGIN/$(LIBDIR_FROM_BIN)')

SOURCES := $(sort $(wildcard *.c))

etcdc: $(SOURCES) $(wildcard *.h)
	$(CC) $(WARNINGS) $(CFLAGS) $(SOURCES) $$(pkg-config --cflags --libs etcd_client) -lm -pthread $(RPATH) $(LDFLAGS) -o $@

.PHONY: clean
clean:
	rm -f etcdc
