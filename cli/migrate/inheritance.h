/* Copies inside a directory that has a TTL over v3, as in src/compat/keys/inheritance.rs.
 *
 * Every marker there has the directory's lease, and so has every file without a TTL of its own. A file's own lease must be no longer
 * than the directory's, and must not end after it. */
#ifndef ETCDC_MIGRATE_INHERITANCE_H
#define ETCDC_MIGRATE_INHERITANCE_H

#include "slot.h"

/* Sets the inheritance of each slot of a batch that has been read. */
etcd_status read_inheritance(const struct migration *migration, struct batch *batch, etcd_error **error);

/* Whether the slot's key has a TTL in the source, and can have one of its own in the destination. */
bool gets_own_lease(const struct migration *migration, const struct slot *slot);

/* Whether a put would make the key expire with a directory whose TTL this run does not keep in line with the source. */
bool would_expire(const struct migration *migration, const struct slot *slot);

/* Renews the directories that would end before the new leases of the batch. */
etcd_status outlast_files(const struct migration *migration, const struct batch *batch, etcd_error **error);

/* The TTL in seconds that this run has given to a directory above the path, or 0. */
int64_t carried_above(const struct migration *migration, const char *path);

/* Whether the copy of the directory has a TTL over v3, or is inside one that has. */
bool has_expiring_marker(const struct migration *migration, const char *directory);

/* Whether the root of the copies is in a directory with a TTL, so that no slot would know of it. */
bool has_expiring_root(const struct migration *migration);

#endif
