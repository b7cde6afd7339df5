/* Gives the copy of a directory a TTL, another one or none, by moving its markers and plain files to another lease.
 *
 * The keys API does the same in src/compat/keys/tree_move.rs, but the copies would then count as changed, because their records stay
 * behind. The old lease is left to expire, since watchers may still ask it. */
#ifndef ETCDC_MIGRATE_TREE_MOVE_H
#define ETCDC_MIGRATE_TREE_MOVE_H

#include "directory.h"

/* Both return ETCD_ERR_CONDITION, without an error, if the directory has to be read again. */

/* Moves the tree to a new lease in one transaction, or changes nothing and sets `refusal`. A dry run only looks for that. */
etcd_status give_ttl(struct migration *migration, struct directory *directory, const struct entry *entry, int64_t seconds,
                     enum finding *refusal, etcd_error **error);

/* Takes a tree that is too large for one transaction off its lease in parts, because all of it would otherwise expire.
 * `is_done` tells whether this was the last part, which has the marker. */
etcd_status remove_ttl(const struct migration *migration, const struct directory *directory, bool *is_done, etcd_error **error);

#endif
