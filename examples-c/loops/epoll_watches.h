/* The watches of epoll.c and the sets that trigger them. Each completed set starts the next. */
#include "../example.h"

#include <string.h>

typedef struct watch {
    etcd_watcher *watcher;
    bool has_seen;
} watch;

static struct {
    etcd_client *client;
    etcd_context *context;
    etcd_queue *queue;
    watch *watches;
    size_t count, begun, answered, seen;
    char value[32];
} all;

static const char *key_of(size_t number)
{
    static char key[64]; /* only one thread uses it */
    snprintf(key, sizeof key, "/example/epoll/%zu", number);
    return key;
}

static void on_event(void *user_data, const etcd_response *response, const etcd_error *error)
{
    watch *watch = user_data;
    if (error != NULL) fprintf(stderr, "watch: %s\n", etcd_error_message(error)); /* the watch continues */
    /* If etcd no longer has the event, a resync delivers the key's state, which has no node if the key does not exist. */
    const etcd_node *node = etcd_response_node(response);
    if (node == NULL || watch->has_seen || strcmp(etcd_node_value(node, NULL), all.value) != 0) return;
    watch->has_seen = true;
    all.seen++;
}

static void set_the_next(void);

static void on_set(void *user_data, etcd_future *future)
{
    etcd_error *error = NULL;
    (void)user_data;
    must(etcd_future_take(future, &error), "set", &error);
    all.answered++;
    set_the_next();
}

static void set_the_next(void)
{
    if (all.begun == all.count) return;
    etcd_future *future =
        etcd_keys_set_async(all.client, all.context, key_of(all.begun++), all.value, ETCD_STRLEN, NULL);
    must(etcd_future_on_ready(future, all.queue, on_set, NULL, NULL), "callback", NULL);
    etcd_future_free(future);
}

static void watch_all(uint64_t after_index)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_error *error = NULL;

    must(etcd_watcher_options_set_after_index(options, after_index), "options", NULL);
    must(etcd_watcher_options_set_resync(options, 1), "options", NULL);
    for (size_t i = 0; i < all.count; i++) {
        watch *watch = &all.watches[i];
        must(etcd_watcher_new(all.client, key_of(i), options, &watch->watcher, &error), "watcher", &error);
        must(etcd_watcher_start(watch->watcher, all.queue, on_event, watch, NULL, &error), "watch", &error);
    }
    etcd_watcher_options_free(options);
}
