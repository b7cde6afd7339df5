/* Waits for the lock of lock_queue.c: watches the preceding entry, while the library keeps ours alive. */
#include "lock_queue_entry.h"

/* Waits until `key` is gone or an error requires reading the queue again. */
static void wait_for_end_of(const char *key, uint64_t index)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;

    must(etcd_watcher_options_set_after_index(options, index), "options", NULL);
    must(etcd_watcher_new(client, key, options, &watcher, &error), "watcher", &error);
    etcd_watcher_next(watcher, NULL, NULL, NULL); /* an entry's only events are its deletion and its expiry */
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
}

/* Deleting twice is harmless, and an entry that cannot be deleted expires. */
static void leave_queue(const struct ticket *ticket)
{
    double expiry = now() + TTL_MS / 1e3;
    int is_gone = 0;

    etcd_future_cancel(ticket->alive);
    etcd_future_free(ticket->alive);
    while (!is_gone && now() < expiry) {
        etcd_error *error = NULL;
        is_gone = etcd_keys_delete(client, NULL, ticket->key, NULL, NULL, &error) == ETCD_OK ||
                  etcd_error_is_key_not_found(error);
        etcd_error_free(error);
    }
}

static void lock(struct ticket *ticket)
{
    int place;

    enter_queue(ticket);
    do {
        etcd_response *response = list();
        const etcd_node *queue = etcd_response_node(response);

        place = place_of(ticket, queue);
        if (place > 0) {
            const char *before = etcd_node_key(etcd_node_child(queue, (size_t)place - 1), NULL);
            wait_for_end_of(before, etcd_response_index(response));
        } else if (place < 0 || etcd_future_is_ready(ticket->alive)) {
            leave_queue(ticket);
            enter_queue(ticket); /* our entry may have expired: rejoin at the end */
            place = 1;
        }
        etcd_response_free(response);
    } while (place != 0);
}
