#include "directory.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "lease_id.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { PART_MARKER, PART_RECORD, PART_COUNT };

/* Times are in whole seconds, and a request takes a moment. */
enum { ROUNDING_SECONDS = 2 };

static etcd_status read_keys(const struct migration *migration, struct directory *directory, etcd_error **error)
{
    etcd_kv_txn *txn = must_have(etcd_kv_txn_new());
    etcd_kv_get_options *counting = must_have(etcd_kv_get_options_new());

    must(etcd_kv_get_options_set_range_end(counting, NULL, ETCD_PREFIX), "migrate");
    must(etcd_kv_get_options_set_count_only(counting, 1), "migrate");
    must(etcd_kv_txn_get(txn, directory->marker_key, ETCD_STRLEN, NULL), "migrate");
    must(etcd_kv_txn_get(txn, directory->ttl_record_key, ETCD_STRLEN, NULL), "migrate");
    must(etcd_kv_txn_get(txn, directory->marker_key, ETCD_STRLEN, counting), "migrate");

    etcd_status status = etcd_kv_commit(migration->destination, NULL, txn, &directory->state, error);
    etcd_kv_get_options_free(counting);
    etcd_kv_txn_free(txn);
    return status;
}

static etcd_status read_lease(const struct migration *migration, struct directory *directory, etcd_error **error)
{
    etcd_lease_info *info = NULL;
    etcd_status status = etcd_lease_get(migration->destination, NULL, directory->lease, 0, &info, error);

    directory->seconds_left = etcd_lease_info_ttl_ms(info) / 1000;
    directory->granted_seconds = etcd_lease_info_granted_ttl_ms(info) / 1000;
    etcd_lease_info_free(info);
    return status;
}

etcd_status read_directory(const struct migration *migration, const char *path, struct directory *directory, etcd_error **error)
{
    *directory = (struct directory){
        .path = path,
        .marker_key = text_printf("%s%s", migration->root, path),
        .ttl_record_key = ttl_record_key(migration, path),
        .records = text_printf("%s%s", migration->records, path),
    };

    etcd_status status = read_keys(migration, directory, error);
    if (status != ETCD_OK) return status;
    directory->marker = etcd_kv_response_get(etcd_kv_response_part(directory->state, PART_MARKER), 0);
    directory->stored_record = etcd_kv_response_get(etcd_kv_response_part(directory->state, PART_RECORD), 0);
    directory->record = parse_ttl_record(directory->stored_record);
    directory->key_count = etcd_kv_response_count(etcd_kv_response_part(directory->state, PART_COUNT)) - (directory->marker != NULL);
    if (expiring_length(directory->marker) != strlen(directory->marker_key)) return ETCD_OK;
    directory->lease = etcd_kv_lease(directory->marker);
    return read_lease(migration, directory, error);
}

void free_directory(struct directory *directory)
{
    free(directory->marker_key);
    free(directory->ttl_record_key);
    free(directory->records);
    etcd_kv_response_free(directory->state);
}

bool has_foreign_ttl(const struct directory *directory)
{
    return directory->marker && own_lease(directory->marker) != directory->record.lease;
}

bool was_renewed_by_others(const struct directory *directory)
{
    return directory->lease && (uint64_t)(time(NULL) + directory->seconds_left) > directory->record.lasts_until + ROUNDING_SECONDS;
}

void compare_directory(etcd_kv_txn *txn, const struct directory *directory)
{
    const char *key = directory->marker_key;
    int64_t record_revision = etcd_kv_mod_revision(directory->stored_record);

    must(etcd_kv_txn_if(txn, key, ETCD_STRLEN, ETCD_KV_CREATE_REVISION, ETCD_EQUAL, etcd_kv_create_revision(directory->marker)), "migrate");
    must(etcd_kv_txn_if(txn, key, ETCD_STRLEN, ETCD_KV_LEASE, ETCD_EQUAL, etcd_kv_lease(directory->marker)), "migrate");
    must(etcd_kv_txn_if(txn, directory->ttl_record_key, ETCD_STRLEN, ETCD_KV_MOD_REVISION, ETCD_EQUAL, record_revision), "migrate");
}

etcd_status save_ttl_record(const struct migration *migration, const struct directory *directory, etcd_error **error)
{
    etcd_kv_txn *txn = must_have(etcd_kv_txn_new());
    etcd_kv_response *response = NULL;

    compare_directory(txn, directory);
    write_ttl_record(txn, directory->ttl_record_key, &directory->record);

    etcd_status status = etcd_kv_commit(migration->destination, NULL, txn, &response, error);
    if (status == ETCD_OK && !etcd_kv_response_succeeded(response)) status = ETCD_ERR_CONDITION;
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
    return status;
}

etcd_status renew_directory(const struct migration *migration, struct directory *directory, etcd_error **error)
{
    time_t started_at = time(NULL);
    etcd_status status = etcd_lease_keep_alive(migration->destination, NULL, directory->lease, NULL, error);

    if (status != ETCD_OK || directory->record.lease != directory->lease) return status;
    directory->record.lasts_until = (uint64_t)(started_at + directory->granted_seconds);
    return save_ttl_record(migration, directory, error);
}
