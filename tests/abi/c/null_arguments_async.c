/* Live futures, watchers and contexts with NULL as a callback or an output. */
#include "refused.h"

static void nothing_ready(void *user_data, etcd_future *future)
{
    (void)user_data;
    (void)future;
}

static void nothing_watched(void *user_data, const etcd_response *response, const etcd_error *failure)
{
    (void)user_data;
    (void)response;
    (void)failure;
}

static void nothing_ended(void *user_data, const etcd_error *reason)
{
    (void)user_data;
    (void)reason;
}

static int dropped;

static void count_drop(void *user_data)
{
    (void)user_data;
    dropped++;
}

/* A future that has ended well. */
static etcd_future *ended(etcd_future *future)
{
    CHECK(etcd_future_wait(future, -1) == ETCD_OK, "a call has ended");
    return future;
}

static void test_futures(etcd_client *client)
{
    etcd_future *future = ended(etcd_members_list_async(client, NULL));

    dropped = 0;
    INVALID(etcd_future_on_ready(future, NULL, NULL, NULL, count_drop));
    HARMLESS(dropped == 1);
    HARMLESS(etcd_future_on_ready(future, NULL, nothing_ready, NULL, NULL) == ETCD_OK);
    INVALID(etcd_future_take_response(future, NULL, NULL));
    HARMLESS(etcd_future_take_members(future, NULL, NULL) == ETCD_OK);
    etcd_future_free(future);

    future = ended(etcd_client_version_async(client, NULL));
    HARMLESS(etcd_future_take_version(future, NULL, NULL) == ETCD_OK);
    etcd_future_free(future);
    future = ended(etcd_client_stats_async(client, NULL, "self"));
    HARMLESS(etcd_future_take_string(future, NULL, NULL, NULL) == ETCD_OK);
    etcd_future_free(future);
    future = ended(etcd_client_health_async(client, NULL, NULL));
    HARMLESS(etcd_future_take_bool(future, NULL, NULL) == ETCD_OK);
    etcd_future_free(future);
    future = ended(etcd_auth_role_list_async(client, NULL));
    HARMLESS(etcd_future_take_strings(future, NULL, NULL) == ETCD_OK);
    etcd_future_free(future);
    future = ended(etcd_auth_role_get_async(client, NULL, "root"));
    HARMLESS(etcd_future_take_prefixes(future, NULL, NULL, NULL) == ETCD_OK);
    etcd_future_free(future);
}

static void test_queues_and_watches(etcd_client *client)
{
    etcd_watcher *watcher = NULL;

    FINE(etcd_watcher_new(client, "/a", NULL, &watcher, &error));
    dropped = 0;
    REFUSED("fn", etcd_watcher_start(watcher, NULL, NULL, NULL, count_drop, &error));
    HARMLESS(dropped == 1);
    HARMLESS(etcd_watcher_start(watcher, NULL, nothing_watched, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_watcher_stop(watcher, 0) == ETCD_OK);
    etcd_watcher_free(watcher);
}

static void test_contexts(void)
{
    etcd_context *context = etcd_context_new(NULL);
    etcd_queue *queue = etcd_queue_new();
    dropped = 0;
    INVALID(etcd_context_on_end(context, NULL, NULL, NULL, count_drop));
    HARMLESS(dropped == 1);
    HARMLESS(etcd_context_on_end(context, queue, nothing_ended, NULL, NULL) == ETCD_OK);
    etcd_context_free(context);
    etcd_queue_free(queue);
}

int main(void)
{
    etcd_client *client = test_client();
    test_contexts();
    test_futures(client);
    test_queues_and_watches(client);
    /* A free would not wait for the library's threads, which valgrind then sees at the exit. */
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
