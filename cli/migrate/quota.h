/* Estimates how much of etcd's quota a copy takes. */
#ifndef ETCDC_MIGRATE_QUOTA_H
#define ETCDC_MIGRATE_QUOTA_H

#include "slot.h"

/* For the step of a slot that has been decided. */
uint64_t quota_bytes(const struct migration *migration, const struct slot *slot);

#endif
