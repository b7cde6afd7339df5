#include "envelope.h"

#include "../failure.h"

etcd_kv_txn *new_envelope(const etcd_kv_txn *contents)
{
    etcd_kv_txn *envelope = must_have(etcd_kv_txn_new());

    must(etcd_kv_txn_txn(envelope, contents), "migrate");
    must(etcd_kv_txn_else(envelope), "migrate");
    return envelope;
}

static void require(etcd_kv_txn *envelope, const char *key, bool is_prefix)
{
    etcd_kv_delete_options *how = must_have(etcd_kv_delete_options_new());

    must(etcd_kv_delete_options_set_prev_kv(how, 1), "migrate");
    if (is_prefix) must(etcd_kv_delete_options_set_range_end(how, NULL, ETCD_PREFIX), "migrate");
    must(etcd_kv_txn_delete(envelope, key, ETCD_STRLEN, how), "migrate");
    etcd_kv_delete_options_free(how);
}

void require_key(etcd_kv_txn *envelope, const char *key)
{
    require(envelope, key, false);
}

void require_prefix(etcd_kv_txn *envelope, const char *prefix)
{
    require(envelope, prefix, true);
}

etcd_status commit_envelope(const struct migration *migration, const etcd_kv_txn *envelope, etcd_error **error)
{
    etcd_kv_response *response = NULL;
    etcd_status status = etcd_kv_commit(migration->destination, NULL, envelope, &response, error);

    if (status == ETCD_OK && !etcd_kv_response_succeeded(etcd_kv_response_part(response, 0))) status = ETCD_ERR_CONDITION;
    etcd_kv_response_free(response);
    return status;
}
