/* The ids by which the keys API knows its leases, as in src/compat/keys/lease.rs.
 *
 * That of a file begins with the bytes "v2k". That of a directory begins with "v2d" and the depth of its marker, and is shared by all
 * below it that has no TTL of its own. */
#ifndef ETCDC_MIGRATE_LEASE_ID_H
#define ETCDC_MIGRATE_LEASE_ID_H

#include <etcd_client.h>

enum { MAX_LEASE_DEPTH = 255 };

/* etcd refuses an id that is in use, and the step is then tried again. Watchers report no event for a refresh. */
int64_t new_file_lease_id(bool is_refresh);
int64_t new_directory_lease_id(const char *marker);

/* If the key is on the lease of a directory, the length of that directory's marker, with which the key begins. Otherwise 0. */
size_t expiring_length(const etcd_kv *kv);

/* The lease that gives the key a TTL of its own, or 0. One that it has inherited does not. */
int64_t own_lease(const etcd_kv *kv);

#endif
