/* Reads and writes a batch in the destination. */
#ifndef ETCDC_MIGRATE_TRANSACTION_H
#define ETCDC_MIGRATE_TRANSACTION_H

#include "slot.h"

/* Reads the copy, the record and the obstacle of each slot, all at one revision. */
etcd_status read_batch(const struct migration *migration, struct batch *batch, etcd_error **error);

/* Takes all steps or none. Returns ETCD_ERR_CONDITION, without an error, if something has changed since it was read. */
etcd_status write_batch(const struct migration *migration, struct batch *batch, etcd_error **error);

#endif
