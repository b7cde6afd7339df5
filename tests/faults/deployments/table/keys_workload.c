/* Like workload.c, for the keys API. tests/lib/go/v2/workload is its twin. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEY "/app/key"
#define TTL_MS 3600000

static etcd_client *client;
static char *value;
static size_t value_len;
static etcd_watcher *watcher;
static uint64_t put_index, seen_index;

/* These two belong to the current step. */
static etcd_context *context;
static etcd_error *error;

static const char *answer(etcd_status status)
{
    return status == ETCD_OK ? "ok" : etcd_error_message(error);
}

static const char *put(void)
{
    etcd_response *response = NULL;
    etcd_set_options *options = etcd_set_options_new();
    etcd_set_options_set_ttl_ms(options, TTL_MS);
    etcd_status status = etcd_keys_set(client, context, KEY, value, value_len, options, &response, &error);
    if (status == ETCD_OK) put_index = etcd_node_modified_index(etcd_response_node(response));
    if (seen_index == 0) seen_index = put_index;
    etcd_set_options_free(options);
    etcd_response_free(response);
    return answer(status);
}

/* Follows the key from the first put up to the latest. */
static const char *watch(void)
{
    etcd_status status = ETCD_OK;
    bool is_in_order = true;

    if (seen_index == put_index) return "no put has left an event to wait for";
    if (watcher == NULL) {
        etcd_watcher_options *options = etcd_watcher_options_new();
        etcd_watcher_options_set_after_index(options, seen_index);
        status = etcd_watcher_new(client, KEY, options, &watcher, &error);
        etcd_watcher_options_free(options);
    }
    while (status == ETCD_OK && seen_index < put_index) {
        etcd_response *event = NULL;
        status = etcd_watcher_next(watcher, context, &event, &error);
        if (status != ETCD_OK) break;
        if (etcd_node_modified_index(etcd_response_prev_node(event)) != seen_index) is_in_order = false;
        seen_index = etcd_node_modified_index(etcd_response_node(event));
        etcd_response_free(event);
    }
    return is_in_order ? answer(status) : "an event is missing or repeated";
}

static const char *run(const char *step)
{
    if (strcmp(step, "put") == 0) return put();
    if (strcmp(step, "get") == 0) return answer(etcd_keys_get(client, context, KEY, NULL, NULL, &error));
    if (strcmp(step, "watch") == 0) return watch();
    return "there is no such step";
}

static int fail(const char *why)
{
    fprintf(stderr, "%s\n", why);
    return EXIT_FAILURE;
}

int main(int argc, char **argv)
{
    if (argc < 6) return fail("usage: workload TIMEOUT_MS VALUE_BYTES USER PASSWORD ENDPOINT...");
    int64_t timeout_ms = strtoll(argv[1], NULL, 10);
    value_len = strtoul(argv[2], NULL, 10);
    value = malloc(value_len);
    if (value == NULL) return fail("there is no memory for the value");
    memset(value, 'x', value_len);

    etcd_config *config = etcd_config_new();
    /* The gets of Go's client, with which the rows compare, are local too. */
    etcd_config_set_quorum_reads(config, 0);
    if (getenv("WORKLOAD_ONLY_V2") != NULL) etcd_config_set_protocol(config, ETCD_PROTOCOL_V2);
    if (*argv[3] != '\0') etcd_config_set_credentials(config, argv[3], argv[4]);
    for (int i = 5; i < argc; i++) etcd_config_add_endpoint(config, argv[i]);
    etcd_status status = etcd_client_new(config, &client, &error);
    etcd_config_free(config);
    if (status != ETCD_OK) return fail(etcd_error_message(error));

    for (char step[32]; scanf("%31s", step) == 1;) {
        context = etcd_context_with_timeout_ms(NULL, timeout_ms);
        puts(run(step));
        fflush(stdout);
        etcd_context_free(context);
        etcd_error_free(error);
        error = NULL;
    }
    return EXIT_SUCCESS;
}
