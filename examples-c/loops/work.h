/* The single-threaded workload of the loop examples: a burst of sets, a get after each set, and a watch that sees every
 * set. This code is independent of the loop, and the loop needs only the queue. */
#include "work_calls.h"

#include <unistd.h>

static inline void begin(work *work, const char *directory)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    char key[64];

#ifndef _WIN32
    alarm(60); /* turns a hang into a visible failure */
#endif
    memset(work, 0, sizeof *work);
    work->client = connect_to_cluster();
    work->context = etcd_context_with_timeout_ms(NULL, 30000); /* one deadline for the whole burst */
    work->queue = etcd_queue_new();

    /* The loop is not running yet, so this set may block. The watch starts after its index and sees the whole burst. */
    snprintf(key, sizeof key, "%s/begin", directory);
    must(etcd_keys_set(work->client, work->context, key, "", 0, NULL, &response, &error), "set", &error);
    must(etcd_watcher_options_set_after_index(options, etcd_response_index(response)), "options", NULL);
    must(etcd_watcher_options_set_recursive(options, 1), "options", NULL);
    must(etcd_watcher_new(work->client, directory, options, &work->watcher, &error), "watcher", &error);
    must(etcd_watcher_start(work->watcher, work->queue, on_event, work, NULL, &error), "watch", &error);
    etcd_response_free(response);
    etcd_watcher_options_free(options);

    for (unsigned i = 0; i < BURST; i++) {
        struct call *call = &work->calls[i];
        call->work = work;
        snprintf(call->key, sizeof call->key, "%s/%u", directory, i);
        when_done(etcd_keys_set_async(work->client, work->context, call->key, call->key, ETCD_STRLEN, NULL), on_set, call);
    }
}

/* Call this after the loop has stopped polling the queue's descriptor. */
static inline int end(work *work)
{
    int ok = is_done(work);
    printf("%u answers, %u events\n", work->answers, work->events);
    must(etcd_watcher_stop(work->watcher, 5000), "stop", NULL); /* none of its callbacks runs after this */
    etcd_watcher_free(work->watcher);
    etcd_queue_free(work->queue);
    etcd_context_free(work->context);
    must(etcd_client_close(work->client, 5000, NULL), "close", NULL);
    etcd_client_free(work->client);
    return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
