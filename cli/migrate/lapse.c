#include "lapse.h"

#include "../failure.h"
#include "contents.h"
#include "retry.h"
#include "rewrite.h"

#include <time.h>

/* The keys of this many records fit into a request, unless they have more than 10 KB each. */
enum { RECORDS_PER_PART = 128 };

bool has_lapsed(const struct directory *directory, const struct entry *entry)
{
    const struct ttl_record *record = &directory->record;

    return !directory->marker && record->lease && record->expiration != entry->expiration && (uint64_t)time(NULL) >= record->lasts_until;
}

/* The record of the TTL goes last, so that a kill leaves the lapse to be found again. */
static etcd_status delete_records(const struct migration *migration, const struct directory *directory, const struct contents *contents,
                                  etcd_error **error)
{
    const struct ttl_record none = {0};
    etcd_status status = ETCD_OK;

    for (size_t first = 0; first <= contents->count && status == ETCD_OK; first += RECORDS_PER_PART) {
        struct rewrite rewrite = begin_rewrite(directory);
        size_t end = first + RECORDS_PER_PART;
        for (size_t i = first; i < end && i < contents->count; i++) {
            const struct member *member = &contents->members[i];
            if (!member->key) must(etcd_kv_txn_delete(next_operation(&rewrite), member->record_key, ETCD_STRLEN, NULL), "migrate");
        }
        if (end > contents->count) write_ttl_record(next_operation(&rewrite), directory->ttl_record_key, &none);
        status = finish_rewrite(migration, &rewrite, error);
    }
    return status;
}

bool forget_lapsed(struct migration *migration, const struct entry *entry)
{
    for (int failures = 0;;) {
        struct directory directory;
        struct contents contents = {0};
        etcd_error *error = NULL;
        etcd_status status = read_directory(migration, entry->path, &directory, &error);
        bool is_lapsed = status == ETCD_OK && has_lapsed(&directory, entry);

        if (is_lapsed) status = read_contents(migration, &directory, &contents, &error);
        if (is_lapsed && status == ETCD_OK) status = delete_records(migration, &directory, &contents, &error);
        free_contents(&contents);
        free_directory(&directory);
        if (status != ETCD_ERR_CONDITION && !must_repeat(migration, AT_DESTINATION, status, &error, &failures)) return is_lapsed;
    }
}

bool needs_another_pass(const struct migration *migration)
{
    return migration->report.counts[FOUND_LAPSED] > 0;
}
