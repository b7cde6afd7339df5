/* Who owns the batches of a native watcher. valgrind and the address sanitizer see what the checks cannot. */
#include "refused.h"

struct reader {
    etcd_kv_watcher *watcher;
    etcd_kv_events *kept;
    int is_dropped;
};

/* With a state and previous values. It does not check its member, which valgrind could make look slow. */
static etcd_kv_watcher *new_watcher(etcd_client *client)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    FINE(etcd_kv_watcher_options_set_range_end(options, NULL, ETCD_PREFIX));
    FINE(etcd_kv_watcher_options_set_state(options, 1));
    FINE(etcd_kv_watcher_options_set_prev_kv(options, 1));
    FINE(etcd_kv_watcher_options_set_idle_timeout_ms(options, 0));
    FINE(etcd_kv_watcher_new(client, test_key(""), ETCD_STRLEN, options, &watcher, &error));
    etcd_kv_watcher_options_free(options);
    if (etcd_kv_watcher_ready(watcher, NULL, NULL) != ETCD_OK) bail_out("no watch");
    return watcher;
}

static void keep_and_free(void *user_data, const etcd_kv_events *events, const etcd_error *failure)
{
    struct reader *reader = user_data;
    (void)failure;
    reader->kept = etcd_kv_events_clone(events);
    etcd_kv_watcher_free(reader->watcher);
}

static void mark_dropped(void *user_data)
{
    ((struct reader *)user_data)->is_dropped = 1;
}

static void test_a_callback_keeps_a_batch_and_frees_its_watcher(etcd_client *client)
{
    etcd_queue *queue = etcd_queue_new();
    struct reader reader = {NULL, NULL, 0};
    reader.watcher = new_watcher(client);
    FINE(etcd_kv_watcher_start(reader.watcher, queue, keep_and_free, &reader, mark_dropped, &error));
    while (!reader.is_dropped) (void)etcd_queue_poll(queue, 100, 0);
    CHECK_TEXT("old", etcd_kv_value(etcd_kv_events_kv(reader.kept, 0), NULL), "the value in the clone of the state");
    etcd_kv_events_free(reader.kept);
    etcd_queue_free(queue);
}

static void check_packed(const etcd_kv_events *events)
{
    int64_t revision = etcd_kv_events_revision(events), key_len = (int64_t)strlen(test_key("a"));
    int64_t numbers[] = {ETCD_EVENT_DELETE, key_len, 0, 0, 0, revision, 0, ETCD_EVENT_PUT, key_len, 3, 1, revision, revision, 0};
    char bytes[600];
    size_t len = 0, bytes_len = (size_t)snprintf(bytes, sizeof bytes, "%s%snew", test_key("a"), test_key("b"));
    const char *packed = etcd_kv_events_packed(events, &len);
    if (!CHECK(len == sizeof numbers + bytes_len, "the packed block has no previous values")) return;
    CHECK(memcmp(packed, numbers, sizeof numbers) == 0, "it begins with seven numbers for each event");
    CHECK(memcmp(packed + sizeof numbers, bytes, bytes_len) == 0, "keys and values follow");
}

static void test_a_ready_future_outlives_its_watcher(etcd_client *client)
{
    etcd_kv_watcher *watcher = new_watcher(client);
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_events *events = NULL;
    etcd_future *future;
    FINE(etcd_kv_watcher_next(watcher, NULL, NULL, &error));
    future = etcd_kv_watcher_next_async(watcher, NULL);
    FINE(etcd_kv_txn_delete(txn, test_key("a"), ETCD_STRLEN, NULL));
    FINE(etcd_kv_txn_put(txn, test_key("b"), ETCD_STRLEN, "new", 3, NULL));
    FINE(etcd_kv_commit(client, NULL, txn, NULL, &error));
    etcd_kv_txn_free(txn);
    FINE(etcd_future_wait(future, -1));
    etcd_kv_watcher_free(watcher);
    FINE(etcd_future_take_kv_events(future, &events, &error));
    etcd_future_free(future);
    CHECK_TEXT("old", etcd_kv_value(etcd_kv_events_prev_kv(events, 0), NULL), "the deleted value");
    HARMLESS(etcd_kv_events_prev_kv(events, 1) == NULL && etcd_kv_events_prev_kv(events, 2) == NULL);
    check_packed(events);
    etcd_kv_events_free(events);
}

static void test_a_blocking_call_gets_the_batch_of_an_untaken_future(etcd_client *client)
{
    etcd_kv_watcher *watcher = new_watcher(client);
    etcd_future *future = etcd_kv_watcher_next_async(watcher, NULL);
    etcd_kv_events *events = NULL;
    FINE(etcd_future_wait(future, -1));
    FINE(etcd_kv_watcher_next(watcher, NULL, &events, &error));
    HARMLESS(etcd_kv_events_is_state(events));
    CHECK_STATUS(ETCD_ERR_ALREADY_TAKEN, etcd_future_take(future, &error), &error, "the future");
    etcd_future_free(future);
    etcd_kv_events_free(events);
    etcd_kv_watcher_free(watcher);
}

static void test_a_batch_of_the_history(etcd_client *client)
{
    etcd_kv_response *put = NULL;
    FINE(etcd_kv_put(client, NULL, test_key("c"), ETCD_STRLEN, "earlier", ETCD_STRLEN, NULL, &put, &error));
    int64_t revision = etcd_kv_response_revision(put);
    etcd_kv_response_free(put);

    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_kv_events *events = NULL;
    FINE(etcd_kv_watcher_options_set_prefix(options, 1));
    FINE(etcd_kv_watcher_options_set_start_revision(options, revision));
    FINE(etcd_kv_watcher_new(client, test_key(""), ETCD_STRLEN, options, &watcher, &error));
    FINE(etcd_kv_watcher_next(watcher, NULL, &events, &error));
    HARMLESS(etcd_kv_events_len(events) == 1 && etcd_kv_events_type(events, 0) == ETCD_EVENT_PUT);
    HARMLESS(etcd_kv_events_revision(events) == revision && etcd_kv_watcher_revision(watcher) >= revision);
    etcd_kv_events_free(events);
    etcd_kv_watcher_free(watcher);
    etcd_kv_watcher_options_free(options);
}

/* The delete comes first and is of the watched key itself, and the put is outside its prefix. */
static void test_a_watch_from_a_key_without_deletes(etcd_client *client)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_response *committed = NULL;
    FINE(etcd_kv_txn_delete(txn, test_key("c"), ETCD_STRLEN, NULL));
    FINE(etcd_kv_txn_put(txn, test_key("d"), ETCD_STRLEN, "beyond", ETCD_STRLEN, NULL));
    FINE(etcd_kv_commit(client, NULL, txn, &committed, &error));

    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_kv_events *events = NULL;
    FINE(etcd_kv_watcher_options_set_from_key(options, 1));
    FINE(etcd_kv_watcher_options_set_skip_deletes(options, 1));
    FINE(etcd_kv_watcher_options_set_start_revision(options, etcd_kv_response_revision(committed)));
    FINE(etcd_kv_watcher_new(client, test_key("c"), ETCD_STRLEN, options, &watcher, &error));
    FINE(etcd_kv_watcher_next(watcher, NULL, &events, &error));
    CHECK_TEXT("beyond", etcd_kv_value(etcd_kv_events_kv(events, 0), NULL), "the value of the first event");

    FINE(etcd_kv_watcher_stop(watcher, PATIENCE_MS));
    CHECK_STATUS(ETCD_ERR_CLOSED, etcd_kv_watcher_next(watcher, NULL, NULL, &error), &error, "a read after the stop");
    etcd_kv_events_free(events);
    etcd_kv_watcher_free(watcher);
    etcd_kv_watcher_options_free(options);
    etcd_kv_response_free(committed);
    etcd_kv_txn_free(txn);
}

int main(void)
{
    etcd_client *client = test_client();
    CHECK(kv_round_trip(client, test_key("a"), "old"), "a put");
    test_a_callback_keeps_a_batch_and_frees_its_watcher(client);
    test_a_ready_future_outlives_its_watcher(client);
    test_a_blocking_call_gets_the_batch_of_an_untaken_future(client);
    test_a_batch_of_the_history(client);
    test_a_watch_from_a_key_without_deletes(client);
    remove_test_kvs(client);
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
