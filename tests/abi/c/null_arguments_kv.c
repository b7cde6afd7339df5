/* The v3 API with NULL arguments, on live clients, options and transactions. */
#include "refused.h"

static void test_calls(etcd_client *client)
{
    const char *key = test_key("a");
    etcd_kv_txn *txn = etcd_kv_txn_new();

    REFUSED("key", etcd_kv_get(client, NULL, NULL, 0, NULL, NULL, &error));
    REFUSED("key", etcd_kv_put(client, NULL, NULL, 0, "v", 1, NULL, NULL, &error));
    REFUSED("key", etcd_kv_delete(client, NULL, NULL, 0, NULL, NULL, &error));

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
    INVALID(etcd_config_set_namespace(config, NULL, 1));
    HARMLESS(etcd_config_set_namespace(config, NULL, 0) == ETCD_OK);
    etcd_config_free(config);
}

static void test_get_options(etcd_client *client)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();

    FINE(etcd_kv_get_options_set_count_only(options, 1));
    FINE(etcd_kv_get_options_set_range_end(options, NULL, ETCD_PREFIX));
    FINE(etcd_kv_get(client, NULL, NULL, 0, options, NULL, &error));
    INVALID(etcd_kv_get_options_set_range_end(options, NULL, 1));
    REFUSED("set_range_end", etcd_kv_get(client, NULL, "a", 1, options, NULL, &error));
    INVALID(etcd_kv_get_options_set_after_key(options, NULL, 1));
    etcd_kv_get_options_free(options);
}

static void test_write_options(etcd_client *client)
{
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();

    INVALID(etcd_kv_delete_options_set_range_end(options, NULL, 1));
    REFUSED("set_range_end", etcd_kv_delete(client, NULL, test_key("a"), ETCD_STRLEN, options, NULL, &error));
    etcd_kv_delete_options_free(options);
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
}

static void test_scans(etcd_client *client)
{
    etcd_kv_scan *scan = (etcd_kv_scan *)&scan;
    REFUSED("key", etcd_kv_scan_new(client, NULL, 0, NULL, 0, &scan, &error));
    REFUSED("scan", etcd_kv_scan_new(client, "a", 1, NULL, 0, NULL, &error));
    HARMLESS(scan == NULL);
    HARMLESS(etcd_kv_scan_new(client, "a", 1, NULL, 0, &scan, NULL) == ETCD_OK);
    HARMLESS(etcd_kv_scan_next(scan, NULL, NULL, NULL) == ETCD_OK);
    etcd_kv_scan_free(scan);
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
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
