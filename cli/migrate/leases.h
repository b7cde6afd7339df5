/* Gives each copy with a TTL a lease of its own, as the keys API does. */
#ifndef ETCDC_MIGRATE_LEASES_H
#define ETCDC_MIGRATE_LEASES_H

#include "slot.h"

/* How long the lease of the entry's copy has to be. */
int64_t lease_seconds(const struct migration *migration, const struct entry *entry);

/* Whether a file may have a lease of its own in a directory, if those are granted for these times. */
bool fits_into(const struct migration *migration, int64_t file_seconds, int64_t directory_seconds);

etcd_status grant_leases(const struct migration *migration, struct batch *batch, etcd_error **error);

/* Revokes the leases that hold no key: the replaced ones if the batch was written, and otherwise the new ones. */
void revoke_unused_leases(const struct migration *migration, const struct batch *batch, bool was_written);

#endif
