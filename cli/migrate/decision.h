/* Compares the source, the copy and the record of each path. */
#ifndef ETCDC_MIGRATE_DECISION_H
#define ETCDC_MIGRATE_DECISION_H

#include "slot.h"

/* Sets the step and the finding of each slot of a batch that has been read. */
void decide_batch(struct migration *migration, struct batch *batch);

/* The same for --verify, which takes no step. */
void verify_batch(struct migration *migration, struct batch *batch);

#endif
