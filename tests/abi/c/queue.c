/* etcd_queue_run_pending runs as many callbacks as it is told to, and leaves a wakeup to the next poll. */
#include "awaited.h"

static void count(void *user_data, etcd_future *future)
{
    (void)future;
    ++*(int *)user_data;
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_queue *queue = etcd_queue_new();
    int calls = 0;
    for (int index = 0; index < 3; index++) {
        etcd_future *future = awaited(etcd_kv_get_async(client, NULL, test_key("k"), ETCD_STRLEN, NULL));
        FINE(etcd_future_on_ready(future, queue, count, &calls, NULL));
        etcd_future_free(future);
    }
    etcd_queue_wakeup(queue);
    HARMLESS(etcd_queue_run_pending(queue, 2) == 2 && calls == 2);
    HARMLESS(etcd_queue_run_pending(queue, 0) == 1 && calls == 3);
    int64_t started = now_ms();
    CHECK(etcd_queue_poll(queue, PATIENCE_MS, 0) == 0 && now_ms() - started < PATIENCE_MS / 2, "the wakeup ends a poll");
    etcd_queue_free(queue);
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    return checks_done();
}
