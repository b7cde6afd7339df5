/* A tree of the source at one index, as a sorted list. */
#ifndef ETCDC_MIGRATE_LISTING_H
#define ETCDC_MIGRATE_LISTING_H

#include "migration.h"

struct listed {
    char *path;
    const etcd_node *node;
    bool is_in_order;
    bool is_refused; /* it is listed only so that an earlier copy stays */
};

struct listing {
    etcd_response *response; /* NULL = the tree does not exist */
    double read_at;
    struct listed *items;
    size_t count;
};

/* Reports queues, and reports and leaves out what cannot be copied. */
struct listing list_tree(struct migration *migration, struct tree *tree);
/* Returns NULL if the listing lacks the path. */
const etcd_node *listed_node(const struct listing *listing, const char *path);
/* The same for a path without a slash at its end, which may be a key or a directory. */
bool is_listed(const struct listing *listing, const char *path);
/* How many items are below the one at that position. */
size_t count_below(const struct listing *listing, size_t position);
void free_listing(struct listing *listing);

/* Reports the queue of an in-order key, and returns whether the key may be copied. */
bool check_queue(struct migration *migration, const char *path);

#endif
