/* One pass through all keys of both sides. */
#ifndef ETCDC_MIGRATE_PASS_H
#define ETCDC_MIGRATE_PASS_H

#include "listing.h"

/* Copies or compares, prints a summary and returns the exit code. If the first pass refuses the job, has_begun stays false. */
int run_pass(struct migration *migration);

/* Submits a removal for each record at or below `top` whose path the listing lacks. */
void submit_removals(struct migration *migration, const char *top, const struct listing *listing, uint64_t as_of_index);

#endif
