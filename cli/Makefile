# make    compiles etcdc with the flags from pkg-config

CFLAGS ?= -O2 -g
WARNINGS := -std=c11 -Wall -Wextra -Wpedantic -Wconversion -Werror

SOURCES := $(sort $(wildcard *.c ctl/*.c migrate/*.c))

etcdc: $(SOURCES) $(wildcard *.h ctl/*.h migrate/*.h)
	$(CC) $(WARNINGS) $(CFLAGS) $(SOURCES) $(shell pkg-config --cflags --libs etcd_client) -lm -pthread $(LDFLAGS) -o $@

.PHONY: clean
clean:
	rm -f etcdc
