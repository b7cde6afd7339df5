/* Error messages and exit codes. --help explains the codes. */
#ifndef ETCDC_FAILURE_H
#define ETCDC_FAILURE_H

#include "options.h"

#include <etcd_client.h>

enum {
    EXIT_OK = 0,
    EXIT_NO_SUCH_KEY = 1,
    EXIT_USAGE = 2,
    EXIT_COMPARE_FAILED = 3,
    EXIT_UNREACHABLE = 4,
    EXIT_TIMED_OUT = 5,
    EXIT_NOT_ALLOWED = 6,
    EXIT_REFUSED = 7,
    EXIT_UNHEALTHY = 8,
    EXIT_MAYBE_APPLIED = 9,
    EXIT_OTHER = 10
};

/* In place of a key, these say on which side of a migration a call has failed. */
#define AT_SOURCE "(source)"
#define AT_DESTINATION "(destination)"

int exit_code_of(etcd_status status, const etcd_error *error);

/* Prints the command's error to stderr, frees the error and returns the exit code. `key` may be NULL. */
int report_failure(const struct options *options, const char *key, etcd_status status, etcd_error *error);

/* Prints like report_failure but does not free the error. For errors that do not end the program. */
void print_failure(const struct options *options, const char *key, etcd_status status, const etcd_error *error);

/* Exits unless `status` is ETCD_OK. For functions that fail only on invalid arguments or lack of memory. */
void must(etcd_status status, const char *what);

/* Returns `allocation`, or exits if it is NULL. */
void *must_have(void *allocation) __attribute__((returns_nonnull));

/* Tells a person at a terminal why a key that was written with ctl or etcdctl may seem to be missing. */
void print_two_apis_hint(const struct options *options);

#endif
