/* Every function of the v3 API with NULL in each of its pointer parameters, one at a time. */
#include "refused.h"

static void test_calls(etcd_client *client)
{
    const char *key = test_key("a");
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_response *response = (etcd_kv_response *)&response;

    REFUSED("client", etcd_kv_get(NULL, NULL, "a", 1, NULL, &response, &error));
    HARMLESS(response == NULL);
    REFUSED("key", etcd_kv_get(client, NULL, NULL, 0, NULL, NULL, &error));
    REFUSED("key", etcd_kv_get(client, NULL, NULL, 1, NULL, NULL, &error));
    REFUSED("key", etcd_kv_get(client, NULL, NULL, ETCD_STRLEN, NULL, NULL, &error));
    REFUSED("client", etcd_kv_put(NULL, NULL, "a", 1, "v", 1, NULL, NULL, &error));
    REFUSED("key", etcd_kv_put(client, NULL, NULL, 0, "v", 1, NULL, NULL, &error));
    REFUSED("value", etcd_kv_put(client, NULL, key, ETCD_STRLEN, NULL, 1, NULL, NULL, &error));
    REFUSED("value", etcd_kv_put(client, NULL, key, ETCD_STRLEN, NULL, ETCD_STRLEN, NULL, NULL, &error));
    REFUSED("client", etcd_kv_delete(NULL, NULL, "a", 1, NULL, NULL, &error));
    REFUSED("key", etcd_kv_delete(client, NULL, NULL, 0, NULL, NULL, &error));
    REFUSED("client", etcd_kv_commit(NULL, NULL, txn, NULL, &error));
    REFUSED("txn", etcd_kv_commit(client, NULL, NULL, NULL, &error));
    REFUSED("client", etcd_kv_compact(NULL, NULL, 1, 0, &error));

    REFUSED_LATER("client", etcd_kv_get_async(NULL, NULL, "a", 1, NULL));
    REFUSED_LATER("key", etcd_kv_get_async(client, NULL, NULL, 1, NULL));
    REFUSED_LATER("client", etcd_kv_put_async(NULL, NULL, "a", 1, "v", 1, NULL));
    REFUSED_LATER("key", etcd_kv_put_async(client, NULL, NULL, 1, "v", 1, NULL));
    REFUSED_LATER("value", etcd_kv_put_async(client, NULL, key, ETCD_STRLEN, NULL, 1, NULL));
    REFUSED_LATER("client", etcd_kv_delete_async(NULL, NULL, "a", 1, NULL));
    REFUSED_LATER("key", etcd_kv_delete_async(client, NULL, NULL, 1, NULL));
    REFUSED_LATER("client", etcd_kv_commit_async(NULL, NULL, txn));
    REFUSED_LATER("txn", etcd_kv_commit_async(client, NULL, NULL));
    REFUSED("future", etcd_future_take_kv_response(NULL, &response, &error));

    HARMLESS(etcd_kv_put(client, NULL, key, ETCD_STRLEN, NULL, 0, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_kv_delete(client, NULL, key, ETCD_STRLEN, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_kv_commit(client, NULL, txn, NULL, NULL) == ETCD_OK);
    /* A future revision, so that the history stays for other tests. */
    HARMLESS(etcd_kv_compact(client, NULL, INT64_MAX, 0, NULL) == ETCD_ERR_API);
    etcd_kv_txn_free(txn);
}

static void test_namespace(void)
{
    etcd_config *config = etcd_config_new();
    INVALID(etcd_config_set_namespace(NULL, "a", 1));
    INVALID(etcd_config_set_namespace(config, NULL, 1));
    HARMLESS(etcd_config_set_namespace(config, NULL, 0) == ETCD_OK);
    etcd_config_free(config);
}

static void test_get_options(etcd_client *client)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    INVALID(etcd_kv_get_options_set_prefix(NULL, 1));
    INVALID(etcd_kv_get_options_set_from_key(NULL, 1));
    INVALID(etcd_kv_get_options_set_range_end(NULL, "b", 1));
    INVALID(etcd_kv_get_options_set_after_key(NULL, "b", 1));
    INVALID(etcd_kv_get_options_set_limit(NULL, 1));
    INVALID(etcd_kv_get_options_set_revision(NULL, 1));
    INVALID(etcd_kv_get_options_set_sort(NULL, ETCD_KV_KEY, 1));
    INVALID(etcd_kv_get_options_set_serializable(NULL, 1));
    INVALID(etcd_kv_get_options_set_keys_only(NULL, 1));
    INVALID(etcd_kv_get_options_set_count_only(NULL, 1));
    INVALID(etcd_kv_get_options_set_mod_revisions(NULL, 1, 2));
    INVALID(etcd_kv_get_options_set_create_revisions(NULL, 1, 2));

    FINE(etcd_kv_get_options_set_count_only(options, 1));
    FINE(etcd_kv_get_options_set_range_end(options, NULL, ETCD_PREFIX));
    FINE(etcd_kv_get(client, NULL, NULL, 0, options, NULL, &error));
    INVALID(etcd_kv_get_options_set_range_end(options, NULL, 1));
    REFUSED("set_range_end", etcd_kv_get(client, NULL, "a", 1, options, NULL, &error));
    INVALID(etcd_kv_get_options_set_after_key(options, NULL, 1));
    etcd_kv_get_options_free(options);
    etcd_kv_get_options_free(NULL);
}

static void test_write_options(etcd_client *client)
{
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();
    INVALID(etcd_kv_put_options_set_lease(NULL, 1));
    INVALID(etcd_kv_put_options_set_ttl_ms(NULL, 1000));
    INVALID(etcd_kv_put_options_set_prev_kv(NULL, 1));
    INVALID(etcd_kv_put_options_set_ignore_value(NULL, 1));
    INVALID(etcd_kv_put_options_set_ignore_lease(NULL, 1));
    INVALID(etcd_kv_put_options_set_prev_revision(NULL, 1));
    etcd_kv_put_options_free(NULL);

    INVALID(etcd_kv_delete_options_set_prefix(NULL, 1));
    INVALID(etcd_kv_delete_options_set_from_key(NULL, 1));
    INVALID(etcd_kv_delete_options_set_range_end(NULL, "b", 1));
    INVALID(etcd_kv_delete_options_set_prev_kv(NULL, 1));
    INVALID(etcd_kv_delete_options_set_prev_revision(NULL, 1));
    INVALID(etcd_kv_delete_options_set_range_end(options, NULL, 1));
    REFUSED("set_range_end", etcd_kv_delete(client, NULL, test_key("a"), ETCD_STRLEN, options, NULL, &error));
    etcd_kv_delete_options_free(options);
    etcd_kv_delete_options_free(NULL);
}

/* The builder call fails on a new transaction, and the commit names it. */
#define FAILS_COMMIT(function, ...)                                          \
    do {                                                                     \
        etcd_kv_txn *txn = etcd_kv_txn_new();                                \
        INVALID(function(txn, __VA_ARGS__));                                 \
        REFUSED(#function, etcd_kv_commit(client, NULL, txn, NULL, &error)); \
        etcd_kv_txn_free(txn);                                               \
    } while (0)

static void test_transactions(etcd_client *client)
{
    etcd_kv_txn *nested = etcd_kv_txn_new();
    INVALID(etcd_kv_txn_if(NULL, "a", 1, ETCD_KV_VERSION, ETCD_EQUAL, 0));
    INVALID(etcd_kv_txn_if_value(NULL, "a", 1, ETCD_EQUAL, "v", 1));
    INVALID(etcd_kv_txn_if_range(NULL, "a", 1, "b", 1, ETCD_KV_VERSION, ETCD_EQUAL, 0));
    INVALID(etcd_kv_txn_if_range_value(NULL, "a", 1, "b", 1, ETCD_EQUAL, "v", 1));
    INVALID(etcd_kv_txn_get(NULL, "a", 1, NULL));
    INVALID(etcd_kv_txn_put(NULL, "a", 1, "v", 1, NULL));
    INVALID(etcd_kv_txn_delete(NULL, "a", 1, NULL));
    INVALID(etcd_kv_txn_txn(NULL, nested));
    INVALID(etcd_kv_txn_else(NULL));

    FAILS_COMMIT(etcd_kv_txn_if, NULL, 0, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    FAILS_COMMIT(etcd_kv_txn_if_value, NULL, 0, ETCD_EQUAL, "v", 1);
    FAILS_COMMIT(etcd_kv_txn_if_value, "a", 1, ETCD_EQUAL, NULL, 1);
    FAILS_COMMIT(etcd_kv_txn_if_range, NULL, 1, "b", 1, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    FAILS_COMMIT(etcd_kv_txn_if_range, "a", 1, NULL, 1, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    FAILS_COMMIT(etcd_kv_txn_if_range_value, NULL, 1, "b", 1, ETCD_EQUAL, "v", 1);
    FAILS_COMMIT(etcd_kv_txn_if_range_value, "a", 1, NULL, 1, ETCD_EQUAL, "v", 1);
    FAILS_COMMIT(etcd_kv_txn_if_range_value, "a", 1, "b", 1, ETCD_EQUAL, NULL, 1);
    FAILS_COMMIT(etcd_kv_txn_get, NULL, 0, NULL);
    FAILS_COMMIT(etcd_kv_txn_put, NULL, 0, "v", 1, NULL);
    FAILS_COMMIT(etcd_kv_txn_put, test_key("a"), ETCD_STRLEN, NULL, 1, NULL);
    FAILS_COMMIT(etcd_kv_txn_delete, NULL, 0, NULL);
    FAILS_COMMIT(etcd_kv_txn_txn, NULL);
    etcd_kv_txn_free(nested);
    etcd_kv_txn_free(NULL);
}

static void test_scans(etcd_client *client)
{
    etcd_kv_scan *scan = (etcd_kv_scan *)&scan;
    etcd_kv_response *page = (etcd_kv_response *)&page;
    REFUSED("client", etcd_kv_scan_new(NULL, "a", 1, NULL, 0, &scan, &error));
    REFUSED("key", etcd_kv_scan_new(client, NULL, 0, NULL, 0, &scan, &error));
    REFUSED("scan", etcd_kv_scan_new(client, "a", 1, NULL, 0, NULL, &error));
    REFUSED("scan", etcd_kv_scan_next(NULL, NULL, &page, &error));
    HARMLESS(scan == NULL && page == NULL);
    REFUSED_LATER("scan", etcd_kv_scan_next_async(NULL, NULL));
    HARMLESS(etcd_kv_scan_new(client, "a", 1, NULL, 0, &scan, NULL) == ETCD_OK);
    HARMLESS(etcd_kv_scan_next(scan, NULL, NULL, NULL) == ETCD_OK);
    etcd_kv_scan_free(scan);
    etcd_kv_scan_free(NULL);
}

static void test_accessors(void)
{
    size_t packed_len = 1, key_len = 1, value_len = 1;
    HARMLESS(etcd_kv_response_revision(NULL) == 0);
    HARMLESS(etcd_kv_response_cluster_id(NULL) == 0);
    HARMLESS(etcd_kv_response_member_id(NULL) == 0);
    HARMLESS(etcd_kv_response_raft_term(NULL) == 0);
    HARMLESS(!etcd_kv_response_succeeded(NULL));
    HARMLESS(etcd_kv_response_len(NULL) == 0);
    HARMLESS(etcd_kv_response_get(NULL, 0) == NULL);
    HARMLESS(etcd_kv_response_count(NULL) == 0);
    HARMLESS(!etcd_kv_response_more(NULL));
    HARMLESS(etcd_kv_response_part_count(NULL) == 0);
    HARMLESS(etcd_kv_response_part(NULL, 0) == NULL);
    HARMLESS(etcd_kv_response_clone(NULL) == NULL);
    HARMLESS(etcd_kv_response_packed(NULL, &packed_len) == NULL && packed_len == 0);
    etcd_kv_response_free(NULL);

    HARMLESS(etcd_kv_key(NULL, &key_len) == NULL && key_len == 0);
    HARMLESS(etcd_kv_value(NULL, &value_len) == NULL && value_len == 0);
    HARMLESS(etcd_kv_version(NULL) == 0);
    HARMLESS(etcd_kv_create_revision(NULL) == 0);
    HARMLESS(etcd_kv_mod_revision(NULL) == 0);
    HARMLESS(etcd_kv_lease(NULL) == 0);
    HARMLESS(etcd_error_kv(NULL) == NULL);
    HARMLESS(etcd_error_grpc_code(NULL) == 0);
}

int main(void)
{
    etcd_client *client = test_client();
    test_calls(client);
    test_namespace();
    test_get_options(client);
    test_write_options(client);
    test_transactions(client);
    test_scans(client);
    test_accessors();
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
