/* Who owns what in the v3 API: inputs are copied, and objects can be freed in any order. valgrind and the address
 * sanitizer see what the checks cannot. */
#include "refused.h"

static const char *first_value(const etcd_kv_response *response)
{
    return etcd_kv_value(etcd_kv_response_get(response, 0), NULL);
}

static etcd_kv_response *take(etcd_future *future)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_future_wait(future, -1));
    FINE(etcd_future_take_kv_response(future, &response, &error));
    etcd_future_free(future);
    return response;
}

static void test_results_outlive_their_client(void)
{
    etcd_client *client = test_client();
    etcd_kv_put_options *if_absent = etcd_kv_put_options_new();
    etcd_kv_response *response = NULL, *clone;
    etcd_error *conflict = NULL;
    const char *key = test_key("result"), *packed;
    size_t len = 0;

    FINE(etcd_kv_put_options_set_prev_revision(if_absent, 0));
    FINE(etcd_kv_put(client, NULL, key, ETCD_STRLEN, "first", 5, if_absent, NULL, &error));
    CHECK_STATUS(ETCD_ERR_CONDITION, etcd_kv_put(client, NULL, key, ETCD_STRLEN, "second", 6, if_absent, NULL, &conflict), NULL, "a second create");
    FINE(etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &response, &error));
    etcd_kv_put_options_free(if_absent);
    etcd_client_free(client);

    clone = etcd_kv_response_clone(response);
    etcd_kv_response_free(response);
    CHECK_TEXT("first", first_value(clone), "the value in a clone of a freed response");
    packed = etcd_kv_response_packed(clone, &len);
    CHECK(etcd_kv_response_packed(clone, NULL) == packed, "a second call returns the same packed block");
    CHECK(len == 6 * sizeof(int64_t) + strlen(key) + 5 && memcmp(packed + len - 5, "first", 5) == 0, "the block ends with the value");
    etcd_kv_response_free(clone);
    CHECK_TEXT("first", etcd_kv_value(etcd_error_kv(conflict), NULL), "the value in the error");
    etcd_error_free(conflict);
}

static void test_transactions_copy_their_inputs(etcd_client *client)
{
    etcd_kv_txn *outer = etcd_kv_txn_new(), *inner = etcd_kv_txn_new();
    etcd_kv_get_options *prefix = etcd_kv_get_options_new();
    etcd_kv_response *response, *part;
    etcd_future *future;
    char value[] = "copied";

    FINE(etcd_kv_get_options_set_prefix(prefix, 1));
    FINE(etcd_kv_txn_put(outer, test_key("txn/a"), ETCD_STRLEN, value, ETCD_STRLEN, NULL));
    FINE(etcd_kv_txn_get(inner, test_key("txn/"), ETCD_STRLEN, prefix));
    FINE(etcd_kv_txn_txn(outer, inner));
    value[0] = 'X';
    etcd_kv_get_options_free(prefix);
    etcd_kv_txn_free(inner);
    future = etcd_kv_commit_async(client, NULL, outer);
    etcd_kv_txn_free(outer);

    response = take(future);
    part = etcd_kv_response_clone(etcd_kv_response_part(response, 1));
    etcd_kv_response_free(response);
    CHECK_TEXT("copied", first_value(etcd_kv_response_part(part, 0)), "the value in a cloned part of a freed response");
    etcd_kv_response_free(part);
}

static void test_a_transaction_nests_a_copy_of_itself(etcd_client *client)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_response *response = NULL;
    FINE(etcd_kv_txn_get(txn, test_key("missing"), ETCD_STRLEN, NULL));
    FINE(etcd_kv_txn_txn(txn, txn));
    FINE(etcd_kv_commit(client, NULL, txn, &response, &error));
    CHECK(etcd_kv_response_part_count(etcd_kv_response_part(response, 1)) == 1, "the nested copy has only the get");
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
}

static void test_futures_copy_inputs_and_own_untaken_results(etcd_client *client)
{
    etcd_context *context = etcd_context_new(NULL);
    etcd_kv_response *response;
    const char *key = test_key("future");
    char value[] = "copied";
    etcd_future *future = etcd_kv_put_async(client, context, key, ETCD_STRLEN, value, ETCD_STRLEN, NULL);

    value[0] = 'X';
    etcd_context_free(context);
    FINE(etcd_future_wait(future, -1));
    FINE(etcd_future_take_kv_response(future, NULL, &error));
    CHECK_STATUS(ETCD_ERR_ALREADY_TAKEN, etcd_future_take_kv_response(future, &response, &error), &error, "a second take");
    etcd_future_free(future);

    /* One is freed while it runs, one with its result. */
    etcd_future_free(etcd_kv_get_async(client, NULL, key, ETCD_STRLEN, NULL));
    future = etcd_kv_get_async(client, NULL, key, ETCD_STRLEN, NULL);
    FINE(etcd_future_wait(future, -1));
    etcd_future_free(future);

    response = take(etcd_kv_get_async(client, NULL, key, ETCD_STRLEN, NULL));
    CHECK_TEXT("copied", first_value(response), "the value in a response of a freed future");
    etcd_kv_response_free(response);
}

/* A scan of the values "a", "b" and "c", one on each page. */
static etcd_kv_scan *new_scan(etcd_client *client)
{
    etcd_kv_get_options *prefix = etcd_kv_get_options_new();
    etcd_kv_scan *scan = NULL;
    FINE(etcd_kv_put(client, NULL, test_key("scan/a"), ETCD_STRLEN, "a", 1, NULL, NULL, &error));
    FINE(etcd_kv_put(client, NULL, test_key("scan/b"), ETCD_STRLEN, "b", 1, NULL, NULL, &error));
    FINE(etcd_kv_put(client, NULL, test_key("scan/c"), ETCD_STRLEN, "c", 1, NULL, NULL, &error));
    FINE(etcd_kv_get_options_set_prefix(prefix, 1));
    FINE(etcd_kv_scan_new(client, test_key("scan/"), ETCD_STRLEN, prefix, 1, &scan, &error));
    etcd_kv_get_options_free(prefix);
    return scan;
}

static void test_a_scan_outlives_its_client_and_pages_their_scan(void)
{
    etcd_client *client = test_client();
    etcd_kv_scan *scan = new_scan(client);
    etcd_kv_response *first = NULL, *second = NULL;
    etcd_client_free(client);
    FINE(etcd_kv_scan_next(scan, NULL, &first, &error));
    FINE(etcd_kv_scan_next(scan, NULL, &second, &error));
    etcd_kv_scan_free(scan);
    CHECK_TEXT("a", first_value(first), "the first page of a freed scan");
    etcd_kv_response_free(first);
    CHECK_TEXT("b", first_value(second), "the second page");
    etcd_kv_response_free(second);
}

static void test_a_future_outlives_its_scan(etcd_client *client)
{
    etcd_kv_scan *scan = new_scan(client);
    etcd_future *future = etcd_kv_scan_next_async(scan, NULL);
    etcd_kv_response *page;
    etcd_kv_scan_free(scan);
    page = take(future);
    CHECK_TEXT("a", first_value(page), "the page of a future whose scan was freed");
    etcd_kv_response_free(page);
}

int main(void)
{
    etcd_client *client = test_client();
    test_results_outlive_their_client();
    test_transactions_copy_their_inputs(client);
    test_a_transaction_nests_a_copy_of_itself(client);
    test_futures_copy_inputs_and_own_untaken_results(client);
    test_a_scan_outlives_its_client_and_pages_their_scan();
    test_a_future_outlives_its_scan(client);
    remove_test_kvs(client);
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
