/* The copy of a directory can expire while its source is refreshed, during an outage or between two runs. Its records then say that a
 * program has deleted every key, so they have to go before the directory can be copied again. */
#ifndef ETCDC_MIGRATE_LAPSE_H
#define ETCDC_MIGRATE_LAPSE_H

#include "directory.h"

/* Whether the copy is gone because its lease has ended before the TTL of the entry. */
bool has_lapsed(const struct directory *directory, const struct entry *entry);

/* Deletes those records, and returns true, if the copy of the entry's directory has lapsed. */
bool forget_lapsed(struct migration *migration, const struct entry *entry);

/* Whether a lapse was reported since the last pass began, so that only another pass brings the directory's keys back. */
bool needs_another_pass(const struct migration *migration);

#endif
