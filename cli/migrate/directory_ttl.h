/* --directory-ttls: decides which TTL the copy of a directory gets.
 *
 * The marker is copied like any other and then gets its lease, which the keys below inherit: see inheritance.h. Where v3 cannot do what
 * v2 does, the copy lasts longer than the source, and never less long. */
#ifndef ETCDC_MIGRATE_DIRECTORY_TTL_H
#define ETCDC_MIGRATE_DIRECTORY_TTL_H

#include "migration.h"

/* Brings the TTL of the copy into line with the entry, whose marker has been applied. */
void carry_ttl(struct migration *migration, const struct entry *entry);

#endif
