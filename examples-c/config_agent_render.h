/* Renders the configuration of config_agent.c as the lines of a file. */
#include "example.h"

#include <string.h>

#define CONFIG "/example/config"
#define LAST_VERSION "3"

static void print_lines(const etcd_node *node)
{
    if (!etcd_node_is_dir(node))
        printf("  %s = %s\n", etcd_node_key(node, NULL) + strlen(CONFIG "/"), etcd_node_value(node, NULL));
    for (size_t i = 0; i < etcd_node_child_count(node); i++) print_lines(etcd_node_child(node, i));
}

static int is_last_version(const etcd_node *directory)
{
    for (size_t i = 0; i < etcd_node_child_count(directory); i++) {
        const etcd_node *child = etcd_node_child(directory, i);
        if (strcmp(etcd_node_key(child, NULL), CONFIG "/version") == 0)
            return strcmp(etcd_node_value(child, NULL), LAST_VERSION) == 0;
    }
    return 0;
}

/* Reads and prints the whole configuration. Returns the index at which it was read. */
static uint64_t render(etcd_client *client, int *is_last)
{
    etcd_get_options *state = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    uint64_t index;

    must(etcd_get_options_set_recursive(state, 1), "options", NULL);
    must(etcd_get_options_set_sort(state, 1), "options", NULL);
    /* Without quorum, a lagging member could return a state older than the event. */
    must(etcd_get_options_set_quorum(state, 1), "options", NULL);
    must(etcd_keys_get(client, NULL, CONFIG, state, &response, &error), "get", &error);
    index = etcd_response_index(response);
    printf("the configuration at index %" PRIu64 ":\n", index);
    print_lines(etcd_response_node(response));
    *is_last = is_last_version(etcd_response_node(response));
    etcd_response_free(response);
    etcd_get_options_free(state);
    return index;
}
