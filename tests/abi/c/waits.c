/* The asynchronous forms of waits: their results, what ends them, and what becomes of a result that nobody takes. */
#include "refused.h"
#include "server.h"

enum { WAITS = 7 };

static etcd_future *when_ready(etcd_future *future)
{
    if (etcd_future_wait(future, 60000) != ETCD_OK) bail_out("a wait does not end");
    return future;
}

/* Waits for the future, and frees it. */
static etcd_status status_of(etcd_future *future)
{
    etcd_status status = etcd_future_take(when_ready(future), NULL);
    etcd_future_free(future);
    return status;
}

static int64_t put(etcd_client *client, const char *key)
{
    etcd_kv_response *written = NULL;
    FINE(etcd_kv_put(client, NULL, key, ETCD_STRLEN, "v", 1, NULL, &written, &error));
    int64_t revision = etcd_kv_response_revision(written);
    etcd_kv_response_free(written);
    return revision;
}

static void test_mirror(etcd_client *client)
{
    etcd_mirror *mirror = NULL;
    int64_t first = 0, second = -1;
    FINE(etcd_mirror_new(client, test_key("mirror/"), ETCD_STRLEN, &mirror, &error));
    etcd_future *change = when_ready(etcd_mirror_changed_async(mirror, NULL, 0));
    FINE(etcd_future_take_revision(change, &first, &error));
    CHECK(first > 0, "the first state is a change");
    etcd_future_free(change);

    change = etcd_mirror_changed_async(mirror, NULL, first);
    /* A write outside the prefix reaches the mirror only because the wait asks for it. */
    int64_t outside = put(client, test_key("outside"));
    HARMLESS(status_of(etcd_mirror_wait_async(mirror, NULL, outside)) == ETCD_OK && etcd_mirror_revision(mirror) >= outside);
    CHECK_STATUS(ETCD_ERR_NOT_READY, etcd_future_take_revision(change, &second, &error), &error, "without a change");
    HARMLESS(second == 0);

    int64_t inside = put(client, test_key("mirror/a"));
    HARMLESS(status_of(etcd_mirror_wait_async(mirror, NULL, -1)) == ETCD_OK && etcd_mirror_revision(mirror) >= inside);
    REFUSED("future", etcd_future_take_response(when_ready(change), NULL, &error));
    FINE(etcd_future_take_revision(change, &second, &error));
    HARMLESS(second >= inside);
    etcd_future_free(change);

    HARMLESS(status_of(etcd_mirror_wait_async(mirror, NULL, -2)) == ETCD_ERR_INVALID_ARGUMENT);
    HARMLESS(status_of(etcd_mirror_changed_async(mirror, NULL, -1)) == ETCD_ERR_INVALID_ARGUMENT);
    etcd_mirror_free(mirror);
}

static void test_watcher_is_ready(etcd_client *client)
{
    etcd_kv_watcher *watcher = NULL;
    etcd_kv_events *events = NULL;
    FINE(etcd_kv_watcher_new(client, test_key("watched"), ETCD_STRLEN, NULL, &watcher, &error));
    HARMLESS(status_of(etcd_kv_watcher_ready_async(watcher, NULL)) == ETCD_OK);
    int64_t revision = put(client, test_key("watched"));
    FINE(etcd_kv_watcher_next(watcher, NULL, &events, &error));
    CHECK(etcd_kv_events_revision(events) == revision, "the first change after that arrives");
    etcd_kv_events_free(events);
    etcd_kv_watcher_free(watcher);
}

static void check_event(etcd_future *future, const char *value)
{
    etcd_response *event = NULL;
    FINE(etcd_future_take_response(when_ready(future), &event, &error));
    CHECK_TEXT(value, etcd_node_value(etcd_response_node(event), NULL), "the event's value");
    etcd_response_free(event);
    etcd_future_free(future);
}

static void set(etcd_client *client, const char *value, etcd_response **response)
{
    FINE(etcd_keys_set(client, NULL, test_key("keys"), value, strlen(value), NULL, response, &error));
}

static void test_the_keys_watcher_loses_no_event(etcd_client *client)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_response *written = NULL;
    set(client, "0", &written);
    FINE(etcd_watcher_options_set_after_index(options, etcd_response_index(written)));
    FINE(etcd_watcher_new(client, test_key("keys"), options, &watcher, &error));

    etcd_future *cancelled = etcd_watcher_next_async(watcher, NULL);
    HARMLESS(status_of(etcd_watcher_next_async(watcher, NULL)) == ETCD_ERR_BUSY);
    CHECK_STATUS(ETCD_ERR_BUSY, etcd_watcher_next(watcher, NULL, NULL, &error), &error, "a blocking call meanwhile");
    etcd_future_cancel(cancelled);
    etcd_future_free(etcd_watcher_next_async(watcher, NULL));
    etcd_future *next = etcd_watcher_next_async(watcher, NULL);
    HARMLESS(status_of(cancelled) == ETCD_ERR_CANCELED);
    set(client, "1", NULL);
    check_event(next, "1");

    set(client, "2", NULL);
    set(client, "3", NULL);
    etcd_future_free(when_ready(etcd_watcher_next_async(watcher, NULL)));
    etcd_future *untaken = when_ready(etcd_watcher_next_async(watcher, NULL));
    next = when_ready(etcd_watcher_next_async(watcher, NULL));
    check_event(untaken, "2");
    etcd_watcher_free(watcher);
    check_event(next, "3");
    etcd_response_free(written);
    etcd_watcher_options_free(options);
}

static void test_lock(etcd_client *client)
{
    const char *name = test_key("lock");
    etcd_lock *lock = NULL;
    etcd_future *first = when_ready(etcd_client_try_lock_async(client, NULL, name, ETCD_STRLEN, NULL, 0, 0));
    HARMLESS(status_of(etcd_client_try_lock_async(client, NULL, name, ETCD_STRLEN, NULL, 0, 0)) == ETCD_ERR_LOCKED);
    HARMLESS(status_of(etcd_client_lock_async(client, NULL, name, ETCD_STRLEN, NULL, 0, -1)) == ETCD_ERR_INVALID_ARGUMENT);
    /* Its lease would outlast the wait below, so only the free can release it. */
    etcd_future *untaken = etcd_client_lock_async(client, NULL, name, ETCD_STRLEN, NULL, 0, 600000);
    HARMLESS(etcd_future_wait(untaken, 200) == ETCD_ERR_NOT_READY);
    FINE(etcd_future_take_lock(first, &lock, &error));
    FINE(etcd_lock_release(lock, NULL, &error));
    etcd_future_free(when_ready(untaken));
    HARMLESS(status_of(etcd_client_lock_async(client, NULL, name, ETCD_STRLEN, NULL, 0, 0)) == ETCD_OK);
    etcd_lock_free(lock);
    etcd_future_free(first);
}

static size_t count_of(etcd_client *client, const char *key)
{
    etcd_kv_response *found = NULL;
    FINE(etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &found, &error));
    size_t count = etcd_kv_response_len(found);
    etcd_kv_response_free(found);
    return count;
}

static void test_registration(etcd_client *client)
{
    etcd_registration *registration = NULL;
    FINE(etcd_registration_new(client, test_key("service"), ETCD_STRLEN, "v", 1, 0, &registration, &error));
    HARMLESS(status_of(etcd_registration_wait_async(registration, NULL)) == ETCD_OK && count_of(client, test_key("service")) == 1);
    HARMLESS(status_of(etcd_registration_close_async(registration, NULL)) == ETCD_OK && count_of(client, test_key("service")) == 0);
    HARMLESS(status_of(etcd_registration_wait_async(registration, NULL)) == ETCD_ERR_CLOSED);
    HARMLESS(status_of(etcd_registration_close_async(registration, NULL)) == ETCD_ERR_CLOSED);
    etcd_registration_free(registration);
}

static void test_lease_info(etcd_client *client)
{
    etcd_lease_info *info = NULL;
    int64_t lease = 0;
    FINE(etcd_lease_grant(client, NULL, 600000, 0, &lease, NULL, &error));
    etcd_future *found = when_ready(etcd_lease_get_async(client, NULL, lease, 1));
    REFUSED("future", etcd_future_take_lease(found, NULL, NULL, &error));
    FINE(etcd_future_take_lease_info(found, &info, &error));
    HARMLESS(etcd_lease_info_granted_ttl_ms(info) == 600000);
    FINE(etcd_lease_revoke(client, NULL, lease, &error));
    HARMLESS(status_of(etcd_lease_get_async(client, NULL, lease, 0)) == ETCD_ERR_API);
    etcd_lease_info_free(info);
    etcd_future_free(found);
}

/* One wait of each kind, at a member that does not answer. */
struct stuck {
    etcd_client *client;
    etcd_kv_watcher *kv_watcher;
    etcd_watcher *watcher;
    etcd_mirror *mirror;
    etcd_registration *registration;
    /* The first two have the request timeout, and the last two need no object but the client. */
    etcd_future *waits[WAITS];
};

static struct stuck begin_waits(const test_server *server, int64_t request_timeout_ms, const etcd_context *context)
{
    struct stuck stuck = {client_with_timeout(server->url, request_timeout_ms), NULL, NULL, NULL, NULL, {NULL}};
    FINE(etcd_kv_watcher_new(stuck.client, "a", 1, NULL, &stuck.kv_watcher, &error));
    FINE(etcd_watcher_new(stuck.client, "/a", NULL, &stuck.watcher, &error));
    FINE(etcd_mirror_new(stuck.client, "a", 1, &stuck.mirror, &error));
    FINE(etcd_registration_new(stuck.client, "a", 1, "v", 1, 0, &stuck.registration, &error));
    stuck.waits[0] = etcd_kv_watcher_ready_async(stuck.kv_watcher, context);
    stuck.waits[1] = etcd_registration_wait_async(stuck.registration, context);
    stuck.waits[2] = etcd_mirror_wait_async(stuck.mirror, context, 0);
    stuck.waits[3] = etcd_mirror_changed_async(stuck.mirror, context, 0);
    stuck.waits[4] = etcd_watcher_next_async(stuck.watcher, context);
    stuck.waits[5] = etcd_client_lock_async(stuck.client, context, "a", 1, NULL, 0, 0);
    stuck.waits[6] = etcd_client_try_lock_async(stuck.client, context, "a", 1, NULL, 0, 0);
    return stuck;
}

static void check_waits(struct stuck *stuck, int count, etcd_status expected, const char *cause)
{
    for (int i = 0; i < count; i++) {
        etcd_status status = etcd_future_take(when_ready(stuck->waits[i]), NULL);
        CHECK(status == expected, "%s ends wait %d with %s, and gives %s", cause, i, etcd_status_name(expected), etcd_status_name(status));
    }
}

static void free_objects(struct stuck *stuck)
{
    etcd_kv_watcher_free(stuck->kv_watcher);
    etcd_watcher_free(stuck->watcher);
    etcd_mirror_free(stuck->mirror);
    etcd_registration_free(stuck->registration);
}

static void free_client(struct stuck *stuck)
{
    FINE(etcd_client_close(stuck->client, 60000, &error));
    for (int i = 0; i < WAITS; i++) etcd_future_free(stuck->waits[i]);
    etcd_client_free(stuck->client);
}

static void test_what_ends_a_wait(void)
{
    test_server server;
    server_hang(&server);

    etcd_context *context = etcd_context_with_timeout_ms(NULL, 200);
    struct stuck stuck = begin_waits(&server, 60000, context);
    check_waits(&stuck, WAITS, ETCD_ERR_DEADLINE_EXCEEDED, "a deadline");
    free_objects(&stuck);
    free_client(&stuck);
    etcd_context_free(context);

    stuck = begin_waits(&server, 60000, NULL);
    for (int i = 0; i < WAITS; i++) etcd_future_cancel(stuck.waits[i]);
    check_waits(&stuck, WAITS, ETCD_ERR_CANCELED, "a cancel");
    free_objects(&stuck);
    free_client(&stuck);

    stuck = begin_waits(&server, 60000, NULL);
    free_objects(&stuck);
    check_waits(&stuck, WAITS - 2, ETCD_ERR_CLOSED, "a free");
    free_client(&stuck);

    stuck = begin_waits(&server, 60000, NULL);
    FINE(etcd_client_close(stuck.client, 60000, &error));
    check_waits(&stuck, WAITS, ETCD_ERR_CLOSED, "the client's close");
    free_objects(&stuck);
    free_client(&stuck);

    stuck = begin_waits(&server, 200, NULL);
    check_waits(&stuck, 2, ETCD_ERR_DEADLINE_EXCEEDED, "the request timeout");
    CHECK(etcd_future_wait(stuck.waits[2], 400) == ETCD_ERR_NOT_READY, "a mirror's wait has no limit");
    CHECK(!etcd_future_is_ready(stuck.waits[3]) && !etcd_future_is_ready(stuck.waits[4]), "nor has a wait for changes");
    /* Both have to get a session within the request timeout. */
    for (int i = WAITS - 2; i < WAITS; i++) CHECK(etcd_future_take(when_ready(stuck.waits[i]), NULL) != ETCD_OK, "a lock fails");
    free_objects(&stuck);
    free_client(&stuck);
    server_stop(&server);
}

int main(void)
{
    etcd_client *client = test_client();
    test_mirror(client);
    test_watcher_is_ready(client);
    test_the_keys_watcher_loses_no_event(client);
    test_lock(client);
    test_registration(client);
    test_lease_info(client);
    test_what_ends_a_wait();
    remove_test_keys(client);
    remove_test_kvs(client);
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);
    return checks_done();
}
