/* Each copy has a record, which is a v3 key outside the tree. One transaction writes both, so a copy is untouched exactly as long as the
 * two have the same revision. A record without its copy shows that a program has deleted the key over v3, or that it has expired. */
#ifndef ETCDC_MIGRATE_RECORD_H
#define ETCDC_MIGRATE_RECORD_H

#include <etcd_client.h>
#include <stdbool.h>

struct record {
    uint64_t modified_index, value_hash; /* of the source's key */
    uint64_t name;                       /* the copy's in-order name; 0 = that of the source */
    uint64_t lasts_until;                /* the copy does not expire before this Unix time; 0 = no TTL */

    /* The copy was made with --directory-ttls, or has been put on the lease of a directory. */
    bool may_share_lease;
};

/* The key of a record is this prefix and the source's path. The caller frees it. */
char *record_prefix(const char *root, const char *source_cluster_id);

/* The caller frees the text. */
char *record_text(const struct record *record);

/* Gives zeros for NULL. Exits if the value is not a record. */
struct record parse_record(const etcd_kv *kv);

#endif
