/* One pass through all keys of both sides. */
#ifndef ETCDC_MIGRATE_PASS_H
#define ETCDC_MIGRATE_PASS_H

#include "listing.h"

/* Copies or compares, prints a summary and returns the exit code. If the first pass refuses the job, has_begun stays false. */
int run_pass(struct migration *migration);

/* The same, but it goes through the keys once more if the copy of a directory has expired meanwhile. */
int run_last_pass(struct migration *migration);

#endif
