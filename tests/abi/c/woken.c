/* A thread that is woken frees the object at once, while the call that woke it may still be running. The thread sanitizer
 * reports a call that touches the object afterwards even if it came first this time. */
#include "check.h"

#include <pthread.h>
#include <sched.h>

enum { ROUNDS = 200 };

static void *cancel_context(void *context)
{
    etcd_context_cancel(context);
    return NULL;
}

static void *cancel_future(void *future)
{
    etcd_future_cancel(future);
    return NULL;
}

static void *wake_queue(void *queue)
{
    etcd_queue_wakeup(queue);
    return NULL;
}

static pthread_t start(void *(*wake)(void *), void *object)
{
    pthread_t thread;
    if (pthread_create(&thread, NULL, wake, object) != 0) bail_out("no thread");
    return thread;
}

static int context_is_cancelled(void)
{
    etcd_context *context = etcd_context_new(NULL);
    pthread_t thread = start(cancel_context, context);
    etcd_status status = ETCD_OK;
    while ((status = etcd_context_status(context)) == ETCD_OK) sched_yield();
    etcd_context_free(context);
    pthread_join(thread, NULL);
    return status == ETCD_ERR_CANCELED;
}

static int future_is_cancelled(etcd_kv_watcher *of_quiet_key)
{
    etcd_future *future = etcd_kv_watcher_next_async(of_quiet_key, NULL);
    pthread_t thread = start(cancel_future, future);
    etcd_status status = etcd_future_wait(future, -1) == ETCD_OK ? etcd_future_take(future, NULL) : ETCD_ERR_NOT_READY;
    etcd_future_free(future);
    pthread_join(thread, NULL);
    return status == ETCD_ERR_CANCELED;
}

static int queue_is_woken(void)
{
    etcd_queue *queue = etcd_queue_new();
    pthread_t thread = start(wake_queue, queue);
    int32_t ran = etcd_queue_poll(queue, -1, 0);
    etcd_queue_free(queue);
    pthread_join(thread, NULL);
    return ran == 0;
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_kv_watcher *watcher = NULL;
    int contexts = 0;
    int futures = 0;
    int queues = 0;
    if (etcd_kv_watcher_new(client, test_key("quiet"), ETCD_STRLEN, NULL, &watcher, NULL) != ETCD_OK) bail_out("no watcher");
    for (int round = 0; round < ROUNDS; round++) {
        contexts += context_is_cancelled();
        futures += future_is_cancelled(watcher);
        queues += queue_is_woken();
    }
    CHECK(contexts == ROUNDS, "a context is freed as soon as it is cancelled");
    CHECK(futures == ROUNDS, "a future is freed as soon as it is cancelled");
    CHECK(queues == ROUNDS, "a queue is freed as soon as it is woken");
    etcd_kv_watcher_free(watcher);
    /* Only a close waits for the library's thread, which valgrind would otherwise report. */
    CHECK_STATUS(ETCD_OK, etcd_client_close(client, 20000, NULL), NULL, "close");
    etcd_client_free(client);
    return checks_done();
}
