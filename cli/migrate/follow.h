/* --follow: a pass, then the source's changes until a signal arrives, and a last pass. */
#ifndef ETCDC_MIGRATE_FOLLOW_H
#define ETCDC_MIGRATE_FOLLOW_H

#include "migration.h"

/* Returns the exit code. */
int follow_source(struct migration *migration);

#endif
