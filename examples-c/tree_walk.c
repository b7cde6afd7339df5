/* DNS records in etcd, like skydns. One get reads a tree, and the path of each value is its domain name reversed. A record
 * lives as long as its key, so the node's TTL becomes the record's TTL. */
#include "tree_walk_services.h"

#include <string.h>

static const int64_t for_ever = 3600;

/* "/example/skydns/local/cluster/web/a" is a.web.cluster.local. */
static void print_name(const char *key)
{
    const char *path = key + strlen(ROOT);

    for (const char *end = path + strlen(path), *slash = end; slash > path; end = slash) {
        do slash--; while (*slash != '/');
        printf("%.*s.", (int)(end - slash - 1), slash + 1);
    }
}

/* An expiring directory removes everything below it, so the shortest TTL on the path applies. */
static int walk(const etcd_node *node, int64_t ttl)
{
    int records = 0;

    if (etcd_node_ttl(node) > 0 && etcd_node_ttl(node) < ttl) ttl = etcd_node_ttl(node);
    if (!etcd_node_is_dir(node)) {
        print_name(etcd_node_key(node, NULL));
        printf(" %" PRId64 " IN SRV %s\n", ttl, etcd_node_value(node, NULL));
        return 1;
    }
    for (size_t i = 0; i < etcd_node_child_count(node); i++) records += walk(etcd_node_child(node, i), ttl);
    return records;
}

/* Prints and counts the records at or below `key`. A missing key has no records and is not an error. */
static int answer(etcd_client *client, const char *key)
{
    etcd_get_options *tree = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    int records = 0;

    must(etcd_get_options_set_recursive(tree, 1), "options", NULL);
    must(etcd_get_options_set_sort(tree, 1), "options", NULL);
    etcd_status status = etcd_keys_get(client, NULL, key, tree, &response, &error);
    if (!etcd_error_is_key_not_found(error)) {
        must(status, "get", &error);
        records = walk(etcd_response_node(response), for_ever);
    }
    printf("%s: %d records\n", key, records);

    etcd_error_free(error);
    etcd_response_free(response);
    etcd_get_options_free(tree);
    return records;
}

int main(void)
{
    etcd_client *client = connect_to_cluster();

    register_services(client);
    int all = answer(client, ROOT "/local/cluster"), web = answer(client, ROOT "/local/cluster/web");
    int one = answer(client, ROOT "/local/cluster/db"), none = answer(client, ROOT "/local/cluster/absent");

    etcd_client_free(client);
    return all >= 3 && web >= 2 && one == 1 && none == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
