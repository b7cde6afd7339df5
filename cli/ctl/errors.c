#include "errors.h"

#include "../output.h"

#include <stdarg.h>
#include <stdlib.h>

void fail(int code, const char *format, ...)
{
    va_list arguments;

    fputs("Error: ", stderr);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
    exit(code);
}

void report(const char *label, etcd_error *error)
{
    fprintf(stderr, "%s: ", label);
    escaped_text(stderr, error ? message_of(error) : "there is not enough memory");
    fputc('\n', stderr);
    if (etcd_error_outcome(error) == ETCD_MAYBE_APPLIED) fputs("The change may have happened: check before repeating it.\n", stderr);
    if (etcd_error_outcome(error) == ETCD_APPLIED) fputs("The change has happened.\n", stderr);
    etcd_error_free(error);
}

void check_as(int code, etcd_status status, etcd_error **error)
{
    if (status == ETCD_OK) return;
    report("Error", *error);
    exit(code);
}

void check(etcd_status status, etcd_error **error)
{
    check_as(etcd_error_api_code(*error) == ETCD_API_AUTH_FAILED ? CTL_BAD_CONNECTION : CTL_ERROR, status, error);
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
