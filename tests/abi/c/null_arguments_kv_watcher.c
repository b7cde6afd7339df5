/* Native watchers and their batches with each NULL. */
#include "refused.h"

static void count_drop(void *count)
{
    ++*(int *)count;
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_kv_watcher *watcher = (etcd_kv_watcher *)&watcher;
    etcd_kv_events *events = (etcd_kv_events *)&events;
    size_t len = 1;
    int drops = 0;

    INVALID(etcd_kv_watcher_options_set_prefix(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_from_key(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_range_end(NULL, "b", 1));
    INVALID(etcd_kv_watcher_options_set_after_revision(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_start_revision(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_state(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_prev_kv(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_skip_puts(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_skip_deletes(NULL, 1));
    INVALID(etcd_kv_watcher_options_set_idle_timeout_ms(NULL, 1));
    etcd_kv_watcher_options_free(NULL);

    REFUSED("client", etcd_kv_watcher_new(NULL, "a", 1, NULL, &watcher, &error));
    REFUSED("key", etcd_kv_watcher_new(client, NULL, 0, NULL, &watcher, &error));
    REFUSED("watcher", etcd_kv_watcher_new(client, "a", 1, NULL, NULL, &error));
    REFUSED("watcher", etcd_kv_watcher_ready(NULL, NULL, &error));
    REFUSED("watcher", etcd_kv_watcher_next(NULL, NULL, &events, &error));
    REFUSED("watcher", etcd_kv_watcher_start(NULL, NULL, NULL, &drops, count_drop, &error));
    REFUSED("future", etcd_future_take_kv_events(NULL, NULL, &error));
    REFUSED_LATER("watcher", etcd_kv_watcher_next_async(NULL, NULL));
    INVALID(etcd_kv_watcher_stop(NULL, 0));
    HARMLESS(watcher == NULL && events == NULL && etcd_kv_watcher_revision(NULL) == 0);
    etcd_kv_watcher_free(NULL);

    HARMLESS(etcd_kv_watcher_new(client, "a", 1, NULL, &watcher, NULL) == ETCD_OK);
    REFUSED("fn", etcd_kv_watcher_start(watcher, NULL, NULL, &drops, count_drop, &error));
    CHECK(drops == 2, "each start that fails calls drop");
    etcd_kv_watcher_free(watcher);

    HARMLESS(!etcd_kv_events_is_state(NULL) && etcd_kv_events_revision(NULL) == 0 && etcd_kv_events_len(NULL) == 0);
    HARMLESS(etcd_kv_events_type(NULL, 0) == -1 && etcd_kv_events_kv(NULL, 0) == NULL && etcd_kv_events_prev_kv(NULL, 0) == NULL);
    HARMLESS(etcd_kv_events_packed(NULL, &len) == NULL && len == 0 && etcd_kv_events_clone(NULL) == NULL);
    etcd_kv_events_free(NULL);
    etcd_client_free(client);
    return checks_done();
}
