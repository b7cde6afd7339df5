/* A hook around each call. It opens a span, tells etcd its id, and closes it with the result. */
#include <etcd_client.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* These stand for a tracing library. A hook runs on the caller's thread, so with several threads the counter needs a lock. */
struct trace {
    const char *id;
    uint64_t spans;
};

struct span {
    uint64_t id;
};

static void open_span(void *user_data, etcd_call *call)
{
    struct trace *trace = user_data;
    struct span *span = malloc(sizeof *span);
    char traceparent[56];

    if (!span) return;
    span->id = ++trace->spans;
    snprintf(traceparent, sizeof traceparent, "00-%s-%016" PRIx64 "-01", trace->id, span->id);
    etcd_call_set_traceparent(call, traceparent);
    etcd_call_set_data(call, span);
}

static void close_span(void *user_data, etcd_call *call)
{
    struct span *span = etcd_call_data(call);
    const char *endpoint = etcd_call_endpoint(call);

    (void)user_data;
    if (!span) return;
    printf("span %" PRIu64 ": %s at %s: %s, attempts: %" PRId64 "\n", span->id, etcd_call_operation(call),
           endpoint ? endpoint : "no endpoint", etcd_status_name(etcd_call_status(call)), etcd_call_attempts(call));
    free(span);
}

int main(void)
{
    struct trace trace = {"4bf92f3577b34da6a3ce929d0e0e4736", 0};
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    must(etcd_config_read_env(config, NULL, &error), "settings", &error);
    must(etcd_config_set_hook(config, open_span, close_span, &trace, NULL), "hook", NULL);
    must(etcd_client_new(config, &client, &error), "client", &error);
    etcd_config_free(config);

    must(etcd_kv_put(client, NULL, "/example/traced", ETCD_STRLEN, "1", ETCD_STRLEN, NULL, NULL, &error), "put", &error);
    must(etcd_kv_delete(client, NULL, "/example/traced", ETCD_STRLEN, NULL, NULL, &error), "delete", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
