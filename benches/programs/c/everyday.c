/* What registries, elections and queues do with the keys API. benches/drivers/everyday.py writes their keys.
 *
 * clients=N   the threads are divided among N clients (1) */
#include "measure.h"

#include "connect.h"

#define TTL_SECONDS INT64_C(3600)

typedef struct caller {
    etcd_client *client;
    char last_name[KEY_SIZE]; /* of its in-order creates */
} caller;

static etcd_client **clients;
static size_t client_count;
static etcd_set_options *with_ttl, *refreshing, *with_other_value;
static etcd_create_in_order_options *in_order_with_ttl;

static void client_open(const setting *setting)
{
    with_ttl = etcd_set_options_new();
    etcd_set_options_set_ttl_ms(with_ttl, TTL_SECONDS * 1000);
    refreshing = etcd_set_options_new();
    etcd_set_options_set_ttl_ms(refreshing, TTL_SECONDS * 1000);
    etcd_set_options_set_refresh(refreshing, 1);
    with_other_value = etcd_set_options_new();
    etcd_set_options_set_prev_value(with_other_value, "other", ETCD_STRLEN);
    in_order_with_ttl = etcd_create_in_order_options_new();
    etcd_create_in_order_options_set_ttl_ms(in_order_with_ttl, TTL_SECONDS * 1000);

    client_count = (size_t)number_argument(setting->argc, setting->argv, "clients", 1);
    clients = calloc(client_count, sizeof(etcd_client *));
    for (size_t i = 0; i < client_count; i++) {
        etcd_error *error = NULL;
        clients[i] = connect_client(setting->url, setting->argc, setting->argv);
        /* This also keeps connecting and detecting the protocol out of the measured time. */
        must(etcd_keys_set(clients[i], NULL, workloads[REFRESH].key, put_value(), ETCD_STRLEN, with_ttl, NULL, &error), "register", &error);
    }
}

static void *client_connect(const setting *setting, unsigned thread)
{
    (void)setting;
    caller *caller = calloc(1, sizeof *caller);
    caller->client = clients[thread % client_count];
    return caller;
}

static void client_disconnect(void *caller) { free(caller); }

static etcd_status watch_once(etcd_client *client, const char *key, uint64_t event, etcd_response **response, etcd_error **error)
{
    etcd_watcher *watcher = NULL;
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher_options_set_recursive(options, 1);
    etcd_watcher_options_set_after_index(options, event - 1);
    etcd_status status = etcd_watcher_new(client, key, options, &watcher, error);
    if (status == ETCD_OK) status = etcd_watcher_next(watcher, NULL, response, error);
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
    return status;
}

static etcd_status make_call(etcd_client *client, workload workload, uint64_t event, etcd_response **response, etcd_error **error)
{
    const char *key = workloads[workload].key, *value = put_value();
    switch (workload) {
    case REFUSED_CREATE: return etcd_keys_create(client, NULL, key, value, ETCD_STRLEN, response, error);
    case FAILED_SWAP: return etcd_keys_set(client, NULL, key, value, ETCD_STRLEN, with_other_value, response, error);
    case MISSING_DELETE: return etcd_keys_delete(client, NULL, key, NULL, response, error);
    case REFRESH: return etcd_keys_set(client, NULL, key, "", 0, refreshing, response, error);
    case TTL_SET: return etcd_keys_set(client, NULL, key, value, ETCD_STRLEN, with_ttl, response, error);
    case TTL_FILL: return etcd_keys_create_in_order(client, NULL, key, value, ETCD_STRLEN, in_order_with_ttl, response, error);
    case QUEUE:
    case IN_ORDER: return etcd_keys_create_in_order(client, NULL, key, value, ETCD_STRLEN, NULL, response, error);
    case NEW_WATCHER: return watch_once(client, key, event, response, error);
    default: return etcd_keys_get(client, NULL, key, NULL, response, error);
    }
}

/* The code that etcd has to refuse the call with, or 0. */
static int32_t expected_code(workload workload)
{
    switch (workload) {
    case MISSING:
    case MISSING_DELETE: return ETCD_API_KEY_NOT_FOUND;
    case REFUSED_CREATE: return ETCD_API_NODE_EXIST;
    case FAILED_SWAP: return ETCD_API_COMPARE_FAILED;
    default: return 0;
    }
}

static bool has_value(const etcd_node *node)
{
    size_t length = 0;
    return etcd_node_value(node, &length) != NULL && length == VALUE_LENGTH;
}

static bool has_value_and_ttl(const etcd_node *node)
{
    return has_value(node) && etcd_node_ttl(node) > 0 && etcd_node_ttl(node) <= TTL_SECONDS;
}

static bool is_right(const etcd_node *node, const setting *setting, uint64_t event, char *last_name)
{
    switch (setting->workload) {
    case TTL_LISTING: {
        size_t count = etcd_node_child_count(node);
        for (size_t i = 0; i < count; i++)
            if (!has_value_and_ttl(etcd_node_child(node, i))) return false;
        return count == (size_t)number_argument(setting->argc, setting->argv, "children", 0);
    }
    case QUEUE:
    case IN_ORDER:
        if (!has_value(node) || strcmp(etcd_node_key(node, NULL), last_name) <= 0) return false;
        snprintf(last_name, KEY_SIZE, "%s", etcd_node_key(node, NULL));
        return true;
    case NEW_WATCHER: return has_value(node) && etcd_node_modified_index(node) == event;
    default: return has_value_and_ttl(node);
    }
}

static bool client_call(void *connection, const setting *setting, uint64_t event)
{
    caller *caller = connection;
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    int32_t code = expected_code(setting->workload);
    etcd_status status = make_call(caller->client, setting->workload, event, &response, &error);
    if (code != 0 && status == ETCD_ERR_API && etcd_error_api_code(error) == code) {
        etcd_error_free(error);
        return true;
    }
    must(status, workloads[setting->workload].name, &error);
    bool right = code == 0 && is_right(etcd_response_node(response), setting, event, caller->last_name);
    etcd_response_free(response);
    return right;
}
