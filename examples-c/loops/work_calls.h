/* The state and the callbacks of work.h. */
#include "../example.h"

#include <string.h>

#define BURST 100

typedef struct work {
    etcd_client *client;
    etcd_context *context;
    etcd_queue *queue;
    etcd_watcher *watcher;
    unsigned answers, events;
    struct call {
        struct work *work;
        char key[64];
    } calls[BURST];
} work;

static inline int is_done(const work *work)
{
    return work->answers == BURST && work->events == BURST;
}

/* Registers the callback and frees the future. The callback still runs. */
static inline void when_done(etcd_future *future, etcd_future_fn fn, struct call *call)
{
    must(etcd_future_on_ready(future, call->work->queue, fn, call, NULL), "callback", NULL);
    etcd_future_free(future);
}

static inline void on_get(void *user_data, etcd_future *future)
{
    struct call *call = user_data;
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    must(etcd_future_take_response(future, &response, &error), "get", &error);
    if (strcmp(etcd_node_value(etcd_response_node(response), NULL), call->key) == 0) call->work->answers++;
    etcd_response_free(response);
}

static inline void on_set(void *user_data, etcd_future *future)
{
    struct call *call = user_data;
    etcd_error *error = NULL;
    must(etcd_future_take(future, &error), "set", &error);
    when_done(etcd_keys_get_async(call->work->client, call->work->context, call->key, NULL), on_get, call);
}

static inline void on_event(void *user_data, const etcd_response *response, const etcd_error *error)
{
    work *work = user_data;
    /* The watch continues after an error. */
    if (error != NULL) fprintf(stderr, "watch: %s\n", etcd_error_message(error));
    if (response != NULL) work->events++;
}
