#include "listing.h"

#include "../ctl/text.h"
#include "../ctl/timing.h"
#include "memory.h"
#include "path.h"
#include "source.h"

#include <stdlib.h>
#include <string.h>

static void report_parent(struct migration *migration, enum finding finding, const char *path)
{
    char *parent = copy_of(path, parent_length(path));

    if (!migration->options->verify) report_finding(&migration->report, finding, parent);
    free(parent);
}

bool check_queue(struct migration *migration, const char *path)
{
    report_parent(migration, migration->options->renumber ? FOUND_RENUMBERED : FOUND_QUEUE, path);
    return migration->options->renumber || migration->options->verify;
}

/* Returns false if the node is left out. */
static bool add_node(struct migration *migration, struct listing *listing, const etcd_node *node, bool is_in_queue)
{
    char *path = path_of(node);
    uint64_t name = in_order_name(path);
    /* A set gives an entry a later created index, so only its neighbours tell it from a key that a program has numbered. */
    bool could_be_in_order = name > 0 && name <= etcd_node_created_index(node);
    bool is_in_order = could_be_in_order && is_in_queue && !etcd_node_is_dir(node);

    if (!check_node(migration, node, path)) {
        free(path);
        return false;
    }
    if (migration->options->no_markers && etcd_node_is_dir(node) && etcd_node_child_count(node) == 0)
        report_finding(&migration->report, FOUND_EMPTY, path);
    if (could_be_in_order && !is_in_order) report_parent(migration, FOUND_NUMBERED, path);
    listing->items = with_room(listing->items, listing->count, sizeof *listing->items);
    listing->items[listing->count++] = (struct listed){path, node, is_in_order, .is_refused = is_in_order && !check_queue(migration, path)};
    return true;
}

static void add_children(struct migration *migration, struct listing *listing, const etcd_node *directory)
{
    size_t count = etcd_node_child_count(directory);
    bool is_queue = false;

    for (size_t i = 0; i < count && !is_queue; i++) is_queue = was_created_in_order(etcd_node_child(directory, i));
    for (size_t i = 0; i < count; i++) {
        const etcd_node *child = etcd_node_child(directory, i);
        if (add_node(migration, listing, child, is_queue)) add_children(migration, listing, child);
    }
}

static int compare_with_item(const void *path, const void *item)
{
    return strcmp(path, ((const struct listed *)item)->path);
}

static int compare_items(const void *left, const void *right)
{
    return compare_with_item(((const struct listed *)left)->path, right);
}

struct listing list_tree(struct migration *migration, struct tree *tree)
{
    struct listing listing = {.response = fetch_tree(migration, tree)};
    const etcd_node *top = etcd_response_node(listing.response);

    listing.read_at = now_seconds();
    if (!top) report_finding(&migration->report, FOUND_NO_SOURCE, tree->path);
    else if (!*tree->path || add_node(migration, &listing, top, was_created_in_order(top))) add_children(migration, &listing, top);
    if (listing.count > 0) qsort(listing.items, listing.count, sizeof *listing.items, compare_items);
    return listing;
}

const etcd_node *listed_node(const struct listing *listing, const char *path)
{
    if (listing->count == 0) return NULL;

    const struct listed *item = bsearch(path, listing->items, listing->count, sizeof *listing->items, compare_with_item);
    return item ? item->node : NULL;
}

bool is_listed(const struct listing *listing, const char *path)
{
    char *directory = text_printf("%s/", path);
    bool is_found = listed_node(listing, path) || listed_node(listing, directory);

    free(directory);
    return is_found;
}

size_t count_below(const struct listing *listing, size_t position)
{
    const char *top = listing->items[position].path;
    size_t end = position + 1;

    while (is_directory(top) && end < listing->count && starts_with(listing->items[end].path, top)) end++;
    return end - position - 1;
}

void free_listing(struct listing *listing)
{
    for (size_t i = 0; i < listing->count; i++) free(listing->items[i].path);
    free(listing->items);
    etcd_response_free(listing->response);
}
