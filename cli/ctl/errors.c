#define _POSIX_C_SOURCE 200809L

#include "errors.h"

#include "../output.h"
#include "../progress.h"
#include "compat.h"
#include "text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

static _Thread_local size_t line_number;
static _Thread_local const char *line_input;

/* The refusals that the library finds by a read of its own, so that etcd has not worded them. */
static const struct {
    int32_t code;
    const char *words;
} foreseen_refusals[] = {
    {ETCD_API_ROLE_NOT_FOUND, "etcdserver: role name not found"},
    {ETCD_API_ROLE_NOT_GRANTED, "etcdserver: role is not granted to the user"},
    {ETCD_API_INVALID_AUTH_MANAGEMENT, "etcdserver: invalid auth management"},
};

void set_input_line(size_t number, const char *input)
{
    line_number = number;
    line_input = input;
}

void fail(int code, const char *format, ...)
{
    va_list arguments;

    progress_end();
    fputs("Error: ", stderr);
    if (line_input) fprintf(stderr, "line %zu of %s: ", line_number, line_input);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
    exit(code);
}

void tell_terminal(const char *format, ...)
{
    va_list arguments;

    if (!isatty(STDERR_FILENO)) return;
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
}

/* A call that fails without an error had no memory for one. */
static const char *library_message(const etcd_error *error)
{
    return error ? message_of(error) : "there is not enough memory";
}

const char *etcd_words(const etcd_error *error)
{
    const char *said = etcd_error_api_message(error), *cause = etcd_error_api_cause(error);

    if (etcd_error_is_deadline(error)) return "context deadline exceeded";
    if (etcd_error_is_canceled(error)) return "context canceled";
    if (said && starts_with(said, "etcdserver: ")) return said;
    if (cause && starts_with(cause, "etcdserver: ")) return cause;
    for (size_t i = 0; i < sizeof foreseen_refusals / sizeof foreseen_refusals[0]; i++)
        if (etcd_error_api_code(error) == foreseen_refusals[i].code) return foreseen_refusals[i].words;
    return NULL;
}

char *error_text(const etcd_error *error)
{
    const char *message = library_message(error), *words = etcd_words(error);

    /* Scripts know an unreachable cluster by those words, although there was no need to wait here. */
    if (had_no_connection(error)) return text_printf("%s (etcdctl would wait, and then say: context deadline exceeded)", message);
    return words ? text_printf("%s: %s", words, message) : text_printf("%s", message);
}

static void print_line(const char *label, const char *text)
{
    flockfile(stderr);
    progress_clear();
    fprintf(stderr, "%s: ", label);
    escaped_text(stderr, text);
    fputc('\n', stderr);
    funlockfile(stderr);
}

void warn(etcd_error *error)
{
    print_line("Warning", library_message(error));
    etcd_error_free(error);
}

/* The line that etcdctl would print comes first, and the library's message explains it. */
static void report_about(enum side side, const char *label, etcd_error *error)
{
    const char *words = etcd_words(error);
    char *text = words ? NULL : error_text(error);

    print_line(label, words ? words : text);
    free(text);
    if (words) print_line("Details", message_of(error));
    print_hints(side, error, "");
    if (had_no_connection(error)) warn_of_unused_timeout();
    etcd_error_free(error);
}

void report(const char *label, etcd_error *error)
{
    report_about(SOURCE_SIDE, label, error);
}

void report_destination(etcd_error *error)
{
    report_about(DESTINATION_SIDE, "Error: the destination", error);
}

void check_as(int code, etcd_status status, etcd_error **error)
{
    if (status == ETCD_OK) return;
    report("Error", *error);
    exit(code);
}

void fail_with(const char *label, etcd_error *error)
{
    int code = etcd_error_api_code(error) == ETCD_API_AUTH_FAILED ? CTL_BAD_CONNECTION : CTL_ERROR;

    report(label, error);
    exit(code);
}

void check(etcd_status status, etcd_error **error)
{
    if (status != ETCD_OK) fail_with("Error", *error);
}

bool is_outage(etcd_status status)
{
    return status == ETCD_ERR_DEADLINE_EXCEEDED || (status >= ETCD_ERR_CLUSTER && status < ETCD_ERR_API);
}

void *allocated(void *pointer)
{
    if (!pointer) fail(CTL_ERROR, "there is not enough memory");
    return pointer;
}

void flush_or_fail(void)
{
    if (flush_output() != 0) exit(CTL_IO);
}
