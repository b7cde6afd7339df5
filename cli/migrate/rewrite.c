#include "rewrite.h"

#include "../failure.h"
#include "envelope.h"

/* etcd takes 128 operations along each path through nested transactions. */
enum { OPERATIONS_PER_GROUP = 64 };

static void compare_range(etcd_kv_txn *txn, const char *prefix, int64_t revision)
{
    must(etcd_kv_txn_if_range(txn, prefix, ETCD_STRLEN, NULL, ETCD_PREFIX, ETCD_KV_MOD_REVISION, ETCD_LESS, revision + 1), "migrate");
}

struct rewrite begin_rewrite(const struct directory *directory)
{
    struct rewrite rewrite = {.directory = directory, .txn = must_have(etcd_kv_txn_new())};
    int64_t revision = etcd_kv_response_revision(directory->state);

    compare_directory(rewrite.txn, directory);
    compare_range(rewrite.txn, directory->marker_key, revision);
    compare_range(rewrite.txn, directory->records, revision);
    return rewrite;
}

static void end_group(struct rewrite *rewrite)
{
    if (rewrite->group) must(etcd_kv_txn_txn(rewrite->txn, rewrite->group), "migrate");
    etcd_kv_txn_free(rewrite->group);
    rewrite->group = NULL;
    rewrite->group_size = 0;
}

etcd_kv_txn *next_operation(struct rewrite *rewrite)
{
    if (rewrite->group_size == OPERATIONS_PER_GROUP) end_group(rewrite);
    if (!rewrite->group) rewrite->group = must_have(etcd_kv_txn_new());
    rewrite->group_size++;
    return rewrite->group;
}

etcd_status finish_rewrite(const struct migration *migration, struct rewrite *rewrite, etcd_error **error)
{
    end_group(rewrite);

    etcd_kv_txn *envelope = new_envelope(rewrite->txn);
    require_prefix(envelope, rewrite->directory->marker_key);
    require_prefix(envelope, migration->records);
    etcd_status status = commit_envelope(migration, envelope, error);
    etcd_kv_txn_free(envelope);
    etcd_kv_txn_free(rewrite->txn);

    /* No comparison sees a delete, but a put that keeps the value fails for a missing key. */
    if (etcd_error_api_code(*error) != ETCD_API_KEY_MISSING) return status;
    etcd_error_free(*error);
    *error = NULL;
    return ETCD_ERR_CONDITION;
}
