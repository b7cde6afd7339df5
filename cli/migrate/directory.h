/* The copy of a directory and its TTL, as the destination has them. */
#ifndef ETCDC_MIGRATE_DIRECTORY_H
#define ETCDC_MIGRATE_DIRECTORY_H

#include "ttl_record.h"

struct directory {
    const char *path;
    char *marker_key, *ttl_record_key;
    char *records; /* the prefix of its own record and of all below it */

    etcd_kv_response *state; /* owns the key-values */
    const etcd_kv *marker, *stored_record;
    struct ttl_record record;
    int64_t key_count; /* below the marker */

    int64_t lease;                         /* 0 unless it has a TTL of its own from the keys API or from migrate */
    int64_t seconds_left, granted_seconds; /* of that lease */
};

/* The caller frees the directory, also after a failure. The path must last as long. */
etcd_status read_directory(const struct migration *migration, const char *path, struct directory *directory, etcd_error **error);
void free_directory(struct directory *directory);

/* Whether a program has given it a TTL, another one or none. */
bool has_foreign_ttl(const struct directory *directory);

/* Whether its lease lasts longer than migrate has made it. A new leader has that effect too. */
bool was_renewed_by_others(const struct directory *directory);

/* Adds the comparisons that neither the marker's lease nor the record has changed since they were read. */
void compare_directory(etcd_kv_txn *txn, const struct directory *directory);

/* Writes `directory->record`. Returns ETCD_ERR_CONDITION, without an error, if the directory has changed since it was read. */
etcd_status save_ttl_record(const struct migration *migration, const struct directory *directory, etcd_error **error);

/* Renews its lease in place, and records that if the lease is migrate's. It returns what save_ttl_record does. */
etcd_status renew_directory(const struct migration *migration, struct directory *directory, etcd_error **error);

#endif
