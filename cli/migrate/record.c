#include "record.h"

#include "../ctl/text.h"
#include "numbers.h"

/* The last field is left out unless it is set. Both lengths are part of the stored format. */
enum { USUAL_FIELDS = 4, ALL_FIELDS = 5 };

char *record_prefix(const char *root, const char *source_cluster_id)
{
    /* The keys API sees neither form, and a user who is limited to the root may write the second. */
    return text_printf("%s%setcdc-migrate/%s", root, *root ? "//" : "", source_cluster_id);
}

char *record_text(const struct record *record)
{
    const uint64_t fields[ALL_FIELDS] = {record->modified_index, record->value_hash, record->name, record->lasts_until, record->may_share_lease};

    return text_of_numbers(fields, record->may_share_lease ? ALL_FIELDS : USUAL_FIELDS);
}

struct record parse_record(const etcd_kv *kv)
{
    uint64_t fields[ALL_FIELDS] = {0};

    if (kv) parse_numbers(kv, fields, USUAL_FIELDS, ALL_FIELDS);
    return (struct record){
        .modified_index = fields[0],
        .value_hash = fields[1],
        .name = fields[2],
        .lasts_until = fields[3],
        .may_share_lease = fields[4] != 0,
    };
}
