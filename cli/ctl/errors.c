#define _POSIX_C_SOURCE 200809L

#include "errors.h"

#include "../output.h"
#include "../progress.h"
#include "compat.h"
#include "text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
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

/* The same for arguments that it refuses before any request. */
static const struct {
    const char *message, *words;
} empty_arguments[] = {
    {"key: is empty", "etcdserver: key is not provided"},
    {"user: is empty", "etcdserver: user name is empty"},
    {"role: is empty", "etcdserver: role name is empty"},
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
static char *library_message(enum side side, const etcd_error *error)
{
    return error ? reworded_error(side, error) : text_printf("there is not enough memory");
}

char *etcd_words(const etcd_error *error)
{
    const char *said = etcd_error_api_message(error), *quoted = error ? strstr(message_of(error), "(etcdserver: ") : NULL;

    if (etcd_error_is_deadline(error)) return text_printf("context deadline exceeded");
    if (etcd_error_is_canceled(error)) return text_printf("context canceled");
    if (said && starts_with(said, "etcdserver: ")) return text_printf("%s", said);
    if (said && quoted) return text_printf("%.*s", (int)strcspn(quoted + 1, ")"), quoted + 1);
    for (size_t i = 0; i < sizeof foreseen_refusals / sizeof foreseen_refusals[0]; i++)
        if (etcd_error_api_code(error) == foreseen_refusals[i].code) return text_printf("%s", foreseen_refusals[i].words);
    for (size_t i = 0; error && i < sizeof empty_arguments / sizeof empty_arguments[0]; i++)
        if (starts_with(message_of(error), empty_arguments[i].message)) return text_printf("%s", empty_arguments[i].words);
    return NULL;
}

bool had_no_connection(const etcd_error *error)
{
    for (size_t i = 0; i < etcd_error_list_len(error); i++) {
        etcd_status status = etcd_error_status(etcd_error_list_get(error, i));
        if (status != ETCD_ERR_CONNECT && status != ETCD_ERR_DNS && status != ETCD_ERR_TLS && status != ETCD_ERR_IO) return false;
    }
    return etcd_error_status(error) == ETCD_ERR_CLUSTER && etcd_error_outcome(error) == ETCD_NOT_APPLIED;
}

static char *error_text_about(enum side side, const etcd_error *error)
{
    char *message = library_message(side, error);
    char *words = etcd_words(error), *in_brackets = text_printf(" (%s)", words ? words : ""), *text = NULL;
    const char *repeated = strstr(message, in_brackets);

    /* Scripts know an unreachable cluster by those words, although there was no need to wait here. */
    if (had_no_connection(error)) text = text_printf("%s (etcdctl would wait, and then say: context deadline exceeded)", message);
    else if (!words || starts_with(message, words)) text = text_printf("%s", message);
    else if (!repeated) text = text_printf("%s: %s", words, message);
    else text = text_printf("%s: %.*s%s", words, (int)(repeated - message), message, repeated + strlen(in_brackets));
    free(in_brackets);
    free(words);
    free(message);
    return text;
}

char *error_text(const etcd_error *error)
{
    return error_text_about(SOURCE_SIDE, error);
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

void warn_about(enum side side, etcd_error *error)
{
    char *message = library_message(side, error);

    print_line("Warning", message);
    free(message);
    etcd_error_free(error);
}

void warn(etcd_error *error)
{
    warn_about(SOURCE_SIDE, error);
}

static void print_hints(enum side side, const etcd_error *error)
{
    if (etcd_error_api_code(error) == ETCD_API_AUTH_FAILED) print_login_hint(side, error, "");
    if (had_no_connection(error)) warn_of_unused_timeout();
}

static void report_about(enum side side, const char *label, etcd_error *error)
{
    char *text = error_text_about(side, error);

    print_line(label, text);
    free(text);
    print_hints(side, error);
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

static int exit_code_of(const etcd_error *error)
{
    return etcd_error_api_code(error) == ETCD_API_AUTH_FAILED ? CTL_BAD_CONNECTION : CTL_ERROR;
}

void check(etcd_status status, etcd_error **error)
{
    check_as(exit_code_of(*error), status, error);
}

void fail_in_batch(const char *label, const etcd_error *error, size_t count)
{
    char *text = error_text(error), *beginning = text_printf("; of %zu key", count), *counts = strstr(text, beginning);

    if (counts) *counts = '\0';
    print_line(label, text);
    print_hints(SOURCE_SIDE, error);
    exit(exit_code_of(error));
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
