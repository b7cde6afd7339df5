/* Which failures a migration outlasts, and when it has to stop. */
#ifndef ETCDC_MIGRATE_RETRY_H
#define ETCDC_MIGRATE_RETRY_H

#include "../failure.h"
#include "migration.h"

/* FOUND_TOO_DEEP if a request had too many operations, FOUND_TOO_LARGE if too many bytes, and otherwise FOUND_NOTHING. */
enum finding exceeded_limit(const etcd_error *error);

/* Returns false if the status is ETCD_OK. Otherwise frees the error, and either returns true after a pause or exits.
 * `failures` counts those of one step, from 0. */
bool must_repeat(const struct migration *migration, const char *side, etcd_status status, etcd_error **error, int *failures);

/* From now on, the first SIGINT or SIGTERM only makes is_stopping true. */
void catch_stop(void);
bool is_stopping(void);

#endif
