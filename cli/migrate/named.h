/* Remembers which single keys a command line has named, because each may be a stage of its own: see removals.h.
 *
 * Each has an empty v3 key beside the records. */
#ifndef ETCDC_MIGRATE_NAMED_H
#define ETCDC_MIGRATE_NAMED_H

#include "listing.h"

/* Stores the arguments in the tree that the listing does not show as directories. */
void store_named_keys(const struct migration *migration, const struct tree *tree, const struct listing *listing);

/* Adds the keys in the tree that earlier runs have stored to the named paths. */
void load_named_keys(struct migration *migration, const struct tree *tree);

#endif
