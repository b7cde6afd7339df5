/* Error messages, and the exit codes of etcdctl. */
#ifndef ETCDC_CTL_ERRORS_H
#define ETCDC_CTL_ERRORS_H

#include "../advice.h"

#include <etcd_client.h>

enum {
    CTL_OK = 0,
    CTL_ERROR = 1,
    CTL_BAD_CONNECTION = 2,
    CTL_INVALID_INPUT = 3,
    CTL_BAD_FEATURE = 4,
    CTL_INTERRUPTED = 5,
    CTL_IO = 6,
    CTL_BAD_ARGUMENTS = 128
};

/* Prints an error and exits with `code`. */
_Noreturn void fail(int code, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Prints a line on stderr if that is a terminal. */
void tell_terminal(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Makes `fail` on this thread name that line of `input`, such as "stdin". NULL ends it. */
void set_input_line(size_t number, const char *input);

/* Returns what etcdctl prints for this error, which scripts search for, or NULL if it has no fixed text. It lives as long as the error. */
const char *etcd_words(const etcd_error *error);

/* Returns the library's message, together with etcdctl's words. The caller frees it. */
char *error_text(const etcd_error *error);

/* Prints a library error after `label`, with what is known of the write, and frees it. */
void report(const char *label, etcd_error *error);

/* The same for the destination of make-mirror, which has other flags. */
void report_destination(etcd_error *error);

/* Reports the error, and exits with CTL_ERROR, or with CTL_BAD_CONNECTION for a failed login. */
_Noreturn void fail_with(const char *label, etcd_error *error);

/* Prints and frees the error of a command that goes on. */
void warn(etcd_error *error);

/* Unless `status` is ETCD_OK, reports `*error` and exits with `code`. */
void check_as(int code, etcd_status status, etcd_error **error);

/* The same with the code of fail_with. */
void check(etcd_status status, etcd_error **error);

/* Whether the cluster could not be reached, which a long-running command waits out. */
bool is_outage(etcd_status status);

/* Returns `pointer`, or exits if it is NULL. */
void *allocated(void *pointer);

/* Flushes stdout, and exits if it cannot be written. */
void flush_or_fail(void);

#endif
