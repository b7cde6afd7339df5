#include "ttl_record.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "numbers.h"
#include "retry.h"
#include "scan.h"

#include <stdlib.h>

enum { FIELDS = 3 };

/* A scan of the other records does not meet these keys, because those have a slash in place of the colon. */
char *ttl_record_key(const struct migration *migration, const char *path)
{
    return text_printf("%s:ttl%s", migration->records, path);
}

struct ttl_record parse_ttl_record(const etcd_kv *kv)
{
    uint64_t fields[FIELDS] = {0};

    if (kv) parse_numbers(kv, fields, FIELDS, FIELDS);
    return (struct ttl_record){.lease = (int64_t)fields[0], .expiration = fields[1], .lasts_until = fields[2]};
}

void write_ttl_record(etcd_kv_txn *txn, const char *key, const struct ttl_record *record)
{
    const uint64_t fields[FIELDS] = {(uint64_t)record->lease, record->expiration, record->lasts_until};
    char *text = text_of_numbers(fields, FIELDS);

    if (record->lease) must(etcd_kv_txn_put(txn, key, ETCD_STRLEN, text, ETCD_STRLEN, NULL), "migrate");
    else must(etcd_kv_txn_delete(txn, key, ETCD_STRLEN, NULL), "migrate");
    free(text);
}

bool has_ttl_record(const struct migration *migration, const char *path)
{
    char *key = ttl_record_key(migration, path);
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    for (int failures = 0;;) {
        etcd_status status = etcd_kv_get(migration->destination, NULL, key, ETCD_STRLEN, NULL, &response, &error);
        if (!must_repeat(migration, AT_DESTINATION, status, &error, &failures)) break;
    }

    bool exists = etcd_kv_response_len(response) > 0;
    etcd_kv_response_free(response);
    free(key);
    return exists;
}

void load_expiring_directories(struct migration *migration)
{
    char *prefix = ttl_record_key(migration, "");
    struct path_scan scan = {.migration = migration, .prefix = prefix, .top = "", .shows_hidden = true};

    for (const char *path = NULL; (path = next_path(&scan)) != NULL;) path_map_set(&migration->expiring, path, 1);
    free(prefix);
}
