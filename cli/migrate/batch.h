/* Applies entries to the destination in their order, many in each transaction. */
#ifndef ETCDC_MIGRATE_BATCH_H
#define ETCDC_MIGRATE_BATCH_H

#include "migration.h"

/* Takes over the entry's memory. It is applied by the next apply_pending at the latest. */
void submit_entry(struct migration *migration, struct entry entry);

/* Reads the keys again whose TTL ends soon, because a refresh sends no event. It is cheap enough to call for each key. */
void apply_due_rereads(struct migration *migration);

void apply_pending(struct migration *migration);

#endif
