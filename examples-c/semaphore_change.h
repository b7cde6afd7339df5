/* Acquires and releases a slot of semaphore.c by retrying a compare-and-swap. */
#include "semaphore_value.h"

#define SEMAPHORE "/example/semaphore"

static etcd_client *client;

static void wait_for_change_after(uint64_t index)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_context *patience = etcd_context_with_timeout_ms(NULL, 10000);
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;

    must(etcd_watcher_options_set_after_index(options, index), "options", NULL);
    /* A resync counts as a change too: the caller reads the key again after any event. */
    must(etcd_watcher_options_set_resync(options, 1), "options", NULL);
    must(etcd_watcher_new(client, SEMAPHORE, options, &watcher, &error), "watcher", &error);
    must(etcd_watcher_next(watcher, patience, NULL, &error), "no slot becomes free", &error);
    etcd_watcher_free(watcher);
    etcd_context_free(patience);
    etcd_watcher_options_free(options);
}

/* Adds the name to the list or removes it. Retries until a write succeeds or a read shows the change. */
static void change(const char *name, int is_to_hold)
{
    etcd_get_options *newest = etcd_get_options_new();
    etcd_set_options *unchanged = etcd_set_options_new();
    int is_done = 0;

    must(etcd_get_options_set_quorum(newest, 1), "options", NULL);
    while (!is_done) {
        etcd_response *response = NULL;
        etcd_error *error = NULL;
        char text[128];

        must(etcd_keys_get(client, NULL, SEMAPHORE, newest, &response, &error), "get", &error);
        const etcd_node *node = etcd_response_node(response);
        struct holders holders = parse(etcd_node_value(node, NULL));
        int position = position_of(name, &holders), holds = position < holders.count;
        must(etcd_set_options_set_prev_index(unchanged, etcd_node_modified_index(node)), "options", NULL);
        uint64_t index = etcd_response_index(response);
        etcd_response_free(response);

        if (holds == is_to_hold) break;
        if (is_to_hold && holders.count == SLOTS) {
            wait_for_change_after(index);
            continue;
        }
        if (is_to_hold) strcpy(holders.names[holders.count++], name);
        else memmove(holders.names[position], holders.names[--holders.count], sizeof holders.names[0]);
        print_into(text, sizeof text, &holders);
        etcd_status status = etcd_keys_set(client, NULL, SEMAPHORE, text, ETCD_STRLEN, unchanged, NULL, &error);
        is_done = status == ETCD_OK;
        /* If another writer came first, or our write may have been or may yet be applied, read again. A second write with
         * the same previous index is harmless, because etcd applies only one of the two. */
        int look_again = etcd_error_api_code(error) == ETCD_API_COMPARE_FAILED ||
                         etcd_error_outcome(error) == ETCD_MAYBE_APPLIED;
        if (!look_again) must(status, "compare-and-swap", &error);
        etcd_error_free(error);
    }
    etcd_set_options_free(unchanged);
    etcd_get_options_free(newest);
}
