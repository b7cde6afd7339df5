/* Waits for the lock of lock_queue.c: watches the preceding entry, and renews our own TTL meanwhile. */
#include "lock_queue_entry.h"

/* Restarts the TTL, while waiting for the lock or holding it. Returns 0 if the entry has expired or may have. */
static int renew(struct ticket *ticket)
{
    etcd_set_options *options = etcd_set_options_new();
    int is_renewed = 0;

    must(etcd_set_options_set_prev_exist(options, ETCD_PREV_EXIST), "options", NULL);
    must(etcd_set_options_set_ttl_ms(options, TTL_MS), "options", NULL);
    must(etcd_set_options_set_refresh(options, 1), "options", NULL); /* wakes no watchers */
    while (!is_renewed && now() < ticket->valid_until) {
        etcd_error *error = NULL;
        double start = now();

        is_renewed = etcd_keys_set(client, NULL, ticket->key, NULL, 0, options, NULL, &error) == ETCD_OK;
        int is_gone = etcd_error_is_key_not_found(error);
        /* Retry after any other error, even with ETCD_MAYBE_APPLIED: renewing twice is harmless. */
        etcd_error_free(error);
        if (is_gone) break;
        if (is_renewed) ticket->valid_until = start + TTL_MS / 1e3;
    }
    etcd_set_options_free(options);
    return is_renewed;
}

/* Waits until `key` is gone or an error requires reading the queue again. Renews our entry meanwhile. */
static void wait_for_end_of(const char *key, uint64_t index, struct ticket *ticket)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;
    etcd_status status;

    must(etcd_watcher_options_set_after_index(options, index), "options", NULL);
    must(etcd_watcher_new(client, key, options, &watcher, &error), "watcher", &error);
    do {
        etcd_context *soon = etcd_context_with_timeout_ms(NULL, TTL_MS / 3);
        /* An entry's only events are its deletion and its expiry. After an error the caller also reads the queue again. */
        status = etcd_watcher_next(watcher, soon, NULL, &error);
        etcd_context_free(soon);
        etcd_error_free(error);
    } while (status == ETCD_ERR_DEADLINE_EXCEEDED && renew(ticket));
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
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
            wait_for_end_of(before, etcd_response_index(response), ticket);
        } else if (place < 0 || !renew(ticket)) {
            enter_queue(ticket); /* our entry expired: rejoin at the end */
            place = 1;
        }
        etcd_response_free(response);
    } while (place != 0);
}
