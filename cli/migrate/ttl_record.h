/* A directory to which migrate has given a TTL has a second record, which tells whether a program has since changed that TTL.
 *
 * It is a key of its own, because a marker counts as untouched only while its first record is not written again. */
#ifndef ETCDC_MIGRATE_TTL_RECORD_H
#define ETCDC_MIGRATE_TTL_RECORD_H

#include "migration.h"

struct ttl_record {
    int64_t lease;
    uint64_t expiration;  /* of the source, as in struct entry */
    uint64_t lasts_until; /* the lease does not expire before this Unix time */
};

/* The caller frees the key. */
char *ttl_record_key(const struct migration *migration, const char *path);

/* Gives zeros for NULL. Exits if the value is not such a record. */
struct ttl_record parse_ttl_record(const etcd_kv *kv);

/* Adds a put of the record, or a delete if it has no lease. */
void write_ttl_record(etcd_kv_txn *txn, const char *key, const struct ttl_record *record);

/* Whether migrate has given the directory a TTL, and has not removed it. */
bool has_ttl_record(const struct migration *migration, const char *path);

/* Adds all directories that have such a record to the expiring ones, because a path of the run can be inside any of them. */
void load_expiring_directories(struct migration *migration);

#endif
