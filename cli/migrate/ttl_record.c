#include "ttl_record.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "memory.h"
#include "record.h"
#include "scan.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A scan of the other records does not meet these keys, because those have a slash in place of the colon. */
char *ttl_record_key(const struct migration *migration, const char *path)
{
    return text_printf("%s:ttl%s", migration->records, path);
}

static char *text_of(const struct ttl_record *record)
{
    return text_printf("%" PRIx64 " %" PRIx64 " %" PRIx64, (uint64_t)record->lease, record->expiration, record->lasts_until);
}

struct ttl_record parse_ttl_record(const etcd_kv *kv)
{
    struct ttl_record record = {0};
    size_t length = 0;

    if (!kv) return record;
    const char *value = etcd_kv_value(kv, &length);
    char *text = copy_of(value, length);
    char *next = text;
    record.lease = (int64_t)strtoull(next, &next, 16);
    record.expiration = strtoull(next, &next, 16);
    record.lasts_until = strtoull(next, &next, 16);

    char *expected = text_of(&record);
    bool is_valid = strcmp(text, expected) == 0;
    free(expected);
    free(text);
    if (!is_valid) refuse_record(kv);
    return record;
}

void write_ttl_record(etcd_kv_txn *txn, const char *key, const struct ttl_record *record)
{
    char *text = text_of(record);

    if (record->lease) must(etcd_kv_txn_put(txn, key, ETCD_STRLEN, text, ETCD_STRLEN, NULL), "migrate");
    else must(etcd_kv_txn_delete(txn, key, ETCD_STRLEN, NULL), "migrate");
    free(text);
}

void load_expiring_directories(struct migration *migration)
{
    char *prefix = ttl_record_key(migration, "");
    struct path_scan scan = {.migration = migration, .prefix = prefix, .top = "", .shows_hidden = true};

    for (const char *path = NULL; (path = next_path(&scan)) != NULL;) path_map_set(&migration->expiring, path, 1);
    free(prefix);
}
