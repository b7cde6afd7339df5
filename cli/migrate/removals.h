/* Finds the copies whose source is gone.
 *
 * Whoever moves a store in stages deletes a directory over v2 once its programs have switched, and its copies are then the only data left.
 * So a listing carries over only the deletes of single keys. That of a directory or of a key that any run has named takes an event,
 * or --force.
 *
 * A directory also expires over v2 once its programs have switched, and nothing tells that from their death. So an expiry deletes the copies
 * only if the directory has got no TTL over v3, where nothing else would ever end them. */
#ifndef ETCDC_MIGRATE_REMOVALS_H
#define ETCDC_MIGRATE_REMOVALS_H

#include "listing.h"

/* Submits a removal for each record of the tree whose path the listing lacks. Each has the guard that may keep its copy. */
void submit_unlisted(struct migration *migration, const struct tree *tree, const struct listing *listing);

/* Submits the removals for an event that has deleted the node at that index. */
void submit_deleted(struct migration *migration, const struct tree *tree, const etcd_node *node, uint64_t index);

/* The same for a node that has expired. */
void submit_expired(struct migration *migration, const struct tree *tree, const etcd_node *node, uint64_t index);

#endif
