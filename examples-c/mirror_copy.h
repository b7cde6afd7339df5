/* The local copy of mirror.c, and how events update it. */
#include "example.h"

#include <string.h>

struct entry {
    char *key, *value;
    uint64_t modified_index;
};

/* An unordered array. Use a hash table or a tree for a large copy. */
struct copy {
    struct entry *entries;
    size_t count;
};

static char *duplicate(const char *text)
{
    char *duplicate = malloc(strlen(text) + 1);
    if (duplicate == NULL) abort();
    return strcpy(duplicate, text);
}

/* Returns whether `key` is `directory` itself or a key below it. */
static int is_at_or_below(const char *directory, const char *key)
{
    size_t length = strlen(directory);
    return strncmp(key, directory, length) == 0 && (key[length] == '\0' || key[length] == '/');
}

static void forget(struct copy *copy, const char *key)
{
    size_t kept = 0;
    for (size_t i = 0; i < copy->count; i++) {
        if (is_at_or_below(key, copy->entries[i].key)) {
            free(copy->entries[i].key);
            free(copy->entries[i].value);
        } else {
            copy->entries[kept++] = copy->entries[i];
        }
    }
    copy->count = kept;
}

/* Adds all values at or below `node` to the copy. */
static void remember(struct copy *copy, const etcd_node *node)
{
    for (size_t i = 0; i < etcd_node_child_count(node); i++) remember(copy, etcd_node_child(node, i));
    if (node == NULL || etcd_node_is_dir(node)) return;
    copy->entries = realloc(copy->entries, (copy->count + 1) * sizeof *copy->entries);
    if (copy->entries == NULL) abort();
    copy->entries[copy->count].key = duplicate(etcd_node_key(node, NULL));
    copy->entries[copy->count].value = duplicate(etcd_node_value(node, NULL));
    copy->entries[copy->count++].modified_index = etcd_node_modified_index(node);
}

/* An event removes a key or directory, sets its new value, or replaces the whole state. */
static void apply(struct copy *copy, const etcd_response *event)
{
    const etcd_node *node = etcd_response_node(event);

    switch (etcd_response_action(event)) {
    case ETCD_ACTION_DELETE:
    case ETCD_ACTION_COMPARE_AND_DELETE:
    case ETCD_ACTION_EXPIRE:
        forget(copy, etcd_node_key(node, NULL));
        break;
    case ETCD_ACTION_RESYNC:
        forget(copy, "");
        remember(copy, node);
        break;
    default:
        /* A directory keeps its contents when its TTL changes. */
        if (!etcd_node_is_dir(etcd_response_prev_node(event))) forget(copy, etcd_node_key(node, NULL));
        remember(copy, node);
    }
}
