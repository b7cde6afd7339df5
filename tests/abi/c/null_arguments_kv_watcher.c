/* Native watchers with NULL as the key, the output or the callback. */
#include "refused.h"

static void count_drop(void *count)
{
    ++*(int *)count;
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_kv_watcher *watcher = (etcd_kv_watcher *)&watcher;
    int drops = 0;

    REFUSED("key", etcd_kv_watcher_new(client, NULL, 0, NULL, &watcher, &error));
    HARMLESS(watcher == NULL);
    REFUSED("watcher", etcd_kv_watcher_new(client, "a", 1, NULL, NULL, &error));

    HARMLESS(etcd_kv_watcher_new(client, "a", 1, NULL, &watcher, NULL) == ETCD_OK);
    REFUSED("fn", etcd_kv_watcher_start(watcher, NULL, NULL, &drops, count_drop, &error));
    CHECK(drops == 1, "a start that fails calls drop");
    etcd_kv_watcher_free(watcher);

    close_and_free(client);
    return checks_done();
}
