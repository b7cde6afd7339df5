/* Adds an entry to the queue of lock_queue.c, even if the response to the create is lost. */
#include "example.h"

#include <string.h>
#include <time.h>

#define TTL_MS 10000

static etcd_client *client;
static const char *directory = "/example/lock";

/* An entry in the queue. */
struct ticket {
    char value[128]; /* unique; identifies the owner */
    char key[256];
    etcd_future *alive; /* becomes ready when the entry is no longer kept alive */
};

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

/* Reads the queue with quorum, oldest entry first. */
static etcd_response *list(void)
{
    etcd_get_options *options = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_get_options_set_sort(options, 1), "options", NULL);
    must(etcd_get_options_set_quorum(options, 1), "options", NULL);
    must(etcd_keys_get(client, NULL, directory, options, &response, &error), "list", &error);
    etcd_get_options_free(options);
    return response;
}

/* Returns the ticket's position from 0, or -1 if it is absent. Matches by value while the key is unknown. */
static int place_of(const struct ticket *ticket, const etcd_node *queue)
{
    for (size_t i = 0; i < etcd_node_child_count(queue); i++) {
        const etcd_node *entry = etcd_node_child(queue, i);
        if (ticket->key[0] != '\0' ? strcmp(etcd_node_key(entry, NULL), ticket->key) == 0
                                   : strcmp(etcd_node_value(entry, NULL), ticket->value) == 0) return (int)i;
    }
    return -1;
}

static void enter_queue(struct ticket *ticket)
{
    etcd_create_in_order_options *options = etcd_create_in_order_options_new();

    must(etcd_create_in_order_options_set_ttl_ms(options, TTL_MS), "options", NULL);
    for (ticket->key[0] = '\0'; ticket->key[0] == '\0';) {
        etcd_response *response = NULL;
        etcd_error *error = NULL;
        const etcd_node *entry = NULL;

        etcd_status status = etcd_keys_create_in_order(client, NULL, directory, ticket->value, ETCD_STRLEN, options,
                                                       &response, &error);
        if (etcd_error_outcome(error) == ETCD_MAYBE_APPLIED) {
            /* The response was lost, so search the queue for our value. An entry that is created after this check has no
             * owner, and blocks the queue until its TTL expires. */
            int place = place_of(ticket, etcd_response_node(response = list()));
            if (place >= 0) entry = etcd_node_child(etcd_response_node(response), (size_t)place);
        } else {
            must(status, "create", &error);
            entry = etcd_response_node(response);
        }
        if (entry) snprintf(ticket->key, sizeof ticket->key, "%s", etcd_node_key(entry, NULL));
        etcd_error_free(error);
        etcd_response_free(response);
    }
    etcd_create_in_order_options_free(options);
    ticket->alive = etcd_keys_keep_alive_async(client, NULL, ticket->key, NULL, 0, TTL_MS);
}
