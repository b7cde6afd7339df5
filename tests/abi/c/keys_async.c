/* The asynchronous writes of the keys API, the renewal of a key, and a watch inside a transaction have their effects, over v3. */
#include "awaited.h"

#include <pthread.h>

enum { TTL_MS = 600000 };

static etcd_client *client;

static void test_writes(void)
{
    etcd_response *response = NULL;
    etcd_create_in_order_options *with_ttl = etcd_create_in_order_options_new();
    FINE(etcd_create_in_order_options_set_ttl_ms(with_ttl, TTL_MS));
    TAKE(etcd_keys_create_in_order_async(client, NULL, test_key("queue"), "job", 3, with_ttl), etcd_future_take_response, &response);
    CHECK_TEXT("job", etcd_node_value(etcd_response_node(response), NULL), "the appended value");
    HARMLESS(etcd_node_ttl(etcd_response_node(response)) > 0);
    etcd_response_free(response);
    etcd_create_in_order_options_free(with_ttl);

    etcd_delete_options *recursive = etcd_delete_options_new();
    FINE(etcd_delete_options_set_recursive(recursive, 1));
    TAKE(etcd_keys_delete_async(client, NULL, test_key("queue"), recursive), etcd_future_take_response, &response);
    HARMLESS(etcd_response_action(response) == ETCD_ACTION_DELETE && etcd_node_is_dir(etcd_response_node(response)));
    etcd_response_free(response);
    etcd_delete_options_free(recursive);

    FINE(etcd_keys_set(client, NULL, test_key("file"), "old", 3, NULL, NULL, &error));
    TAKE(etcd_keys_update_async(client, NULL, test_key("file"), "newer", 3), etcd_future_take_response, &response);
    HARMLESS(etcd_response_action(response) == ETCD_ACTION_UPDATE);
    CHECK_TEXT("new", etcd_node_value(etcd_response_node(response), NULL), "the updated value");
    etcd_response_free(response);
}

static void *keep_alive(void *context)
{
    static etcd_status status;
    status = etcd_keys_keep_alive(client, context, test_key("alive"), "mine", 4, TTL_MS, NULL);
    return &status;
}

static void test_keep_alive(void)
{
    /* A copy, because the other thread calls test_key. */
    char key[256];
    snprintf(key, sizeof key, "%s", test_key("alive"));
    FINE(etcd_keys_set(client, NULL, key, "mine", 4, NULL, NULL, &error));
    etcd_context *context = etcd_context_with_timeout_ms(NULL, PATIENCE_MS);
    etcd_status status = etcd_keys_keep_alive(client, context, key, "theirs", 6, TTL_MS, &error);
    HARMLESS(etcd_error_api_code(error) == ETCD_API_COMPARE_FAILED);
    CHECK_STATUS(ETCD_ERR_API, status, &error, "the renewal of another program's key");

    pthread_t thread;
    void *result = NULL;
    int64_t ttl = 0;
    if (pthread_create(&thread, NULL, keep_alive, context) != 0) bail_out("no thread");
    while (ttl <= 0 && etcd_context_status(context) == ETCD_OK) {
        etcd_response *response = NULL;
        if (etcd_keys_get(client, context, key, NULL, &response, NULL) == ETCD_OK) ttl = etcd_node_ttl(etcd_response_node(response));
        etcd_response_free(response);
    }
    etcd_context_cancel(context);
    pthread_join(thread, &result);
    HARMLESS(ttl > TTL_MS / 2000 && ttl <= TTL_MS / 1000);
    HARMLESS(*(etcd_status *)result == ETCD_ERR_CANCELED);
    etcd_context_free(context);
}

static void check_next(etcd_watcher *watcher, const char *value, bool more_follow)
{
    etcd_response *event = NULL;
    TAKE(etcd_watcher_next_async(watcher, NULL), etcd_future_take_response, &event);
    CHECK_TEXT(value, etcd_node_value(etcd_response_node(event), NULL), "the value of the event");
    HARMLESS(etcd_response_more_follow(event) == more_follow);
    etcd_response_free(event);
}

static void test_a_watch_inside_a_transaction(void)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_response *committed = NULL;
    FINE(etcd_kv_txn_put(txn, test_key("txn/a"), ETCD_STRLEN, "1", 1, NULL));
    FINE(etcd_kv_txn_put(txn, test_key("txn/b"), ETCD_STRLEN, "2", 1, NULL));
    FINE(etcd_kv_txn_put(txn, test_key("txn/c"), ETCD_STRLEN, "3", 1, NULL));
    FINE(etcd_kv_commit(client, NULL, txn, &committed, &error));

    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    FINE(etcd_watcher_options_set_recursive(options, 1));
    FINE(etcd_watcher_options_set_after_index(options, (uint64_t)etcd_kv_response_revision(committed) - 1));
    FINE(etcd_watcher_options_set_skip(options, 1));
    FINE(etcd_watcher_new(client, test_key("txn"), options, &watcher, &error));
    check_next(watcher, "2", true);
    check_next(watcher, "3", false);
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
    etcd_kv_response_free(committed);
    etcd_kv_txn_free(txn);
}

/* A watcher connects at its first read, so these would miss the set if nothing had waited for them. */
static void test_ready(void)
{
    etcd_watcher *first = NULL, *second = NULL;
    FINE(etcd_watcher_new(client, test_key("ready"), NULL, &first, &error));
    FINE(etcd_watcher_new(client, test_key("ready"), NULL, &second, &error));
    FINE(etcd_watcher_ready(first, NULL, &error));
    DONE(etcd_watcher_ready_async(second, NULL));
    FINE(etcd_keys_set(client, NULL, test_key("ready"), "seen", 4, NULL, NULL, &error));
    check_next(first, "seen", false);
    check_next(second, "seen", false);
    etcd_watcher_free(second);
    etcd_watcher_free(first);
}

int main(void)
{
    client = client_with_protocol(getenv("ETCD_ENDPOINTS"), PATIENCE_MS, ETCD_PROTOCOL_V3);
    test_writes();
    test_keep_alive();
    test_a_watch_inside_a_transaction();
    test_ready();
    remove_test_keys(client);
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    return checks_done();
}
