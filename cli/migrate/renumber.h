/* New names for in-order keys. The keys API relies on two rules: no name is above the revision that has created it, and that revision
 * also puts the directory's marker. So the free names are those above the marker's revision, up to the store's next one. */
#ifndef ETCDC_MIGRATE_RENUMBER_H
#define ETCDC_MIGRATE_RENUMBER_H

#include "slot.h"

/* Names the new entries of each queue. If too few names are free, it first raises the store's revision. */
etcd_status assign_names(const struct migration *migration, struct batch *batch, etcd_error **error);

#endif
