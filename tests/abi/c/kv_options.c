/* Each option of a get, a put and a delete, and each comparison of a transaction, has its effect on a real etcd. */
#include "refused.h"

static etcd_client *client;

static const etcd_kv *first(const etcd_kv_response *response)
{
    return etcd_kv_response_get(response, 0);
}

static int64_t put(const char *name, const char *value)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_kv_put(client, NULL, test_key(name), ETCD_STRLEN, value, ETCD_STRLEN, NULL, &response, &error));
    int64_t revision = etcd_kv_response_revision(response);
    etcd_kv_response_free(response);
    return revision;
}

/* Options for the keys from "a" to "c". */
static etcd_kv_get_options *range(void)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    FINE(etcd_kv_get_options_set_range_end(options, test_key("d"), ETCD_STRLEN));
    return options;
}

/* Gets the key "a" with the options, and frees them. */
static etcd_kv_response *get(etcd_kv_get_options *options)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_kv_get(client, NULL, test_key("a"), ETCD_STRLEN, options, &response, &error));
    etcd_kv_get_options_free(options);
    return response;
}

/* Compares the values, joined without a separator, and frees the response. */
static void check_values(const char *expected, etcd_kv_response *response, const char *what)
{
    char values[64] = "";
    for (size_t index = 0; index < etcd_kv_response_len(response); index++) {
        strncat(values, etcd_kv_value(etcd_kv_response_get(response, index), NULL), sizeof values - strlen(values) - 1);
    }
    CHECK_TEXT(expected, values, what);
    etcd_kv_response_free(response);
}

static void test_ranges(void)
{
    check_values("123", get(range()), "a range without its end");

    etcd_kv_get_options *options = range();
    FINE(etcd_kv_get_options_set_after_key(options, test_key("a"), ETCD_STRLEN));
    FINE(etcd_kv_get_options_set_serializable(options, 1));
    check_values("23", get(options), "the rest of a range");

    options = range();
    FINE(etcd_kv_get_options_set_sort(options, ETCD_KV_VALUE, 1));
    FINE(etcd_kv_get_options_set_limit(options, 2));
    etcd_kv_response *response = get(options);
    HARMLESS(etcd_kv_response_more(response));
    check_values("32", response, "the end of a range, backwards");

    options = range();
    FINE(etcd_kv_get_options_set_keys_only(options, 1));
    response = get(options);
    HARMLESS(etcd_kv_response_len(response) == 3 && !etcd_kv_response_more(response));
    check_values("", response, "a range without values");

    options = range();
    FINE(etcd_kv_get_options_set_count_only(options, 1));
    response = get(options);
    HARMLESS(etcd_kv_response_len(response) == 0 && etcd_kv_response_count(response) == 3);
    etcd_kv_response_free(response);
}

/* Other tests' keys can follow ours, so a limit ends the range. */
static void test_from_key(void)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    FINE(etcd_kv_get_options_set_from_key(options, 1));
    FINE(etcd_kv_get_options_set_limit(options, 4));
    check_values("1234", get(options), "the keys from one on");
}

static void test_revisions(int64_t created, int64_t changed)
{
    etcd_kv_response *response = get(NULL);
    HARMLESS(etcd_kv_version(first(response)) == 2 && etcd_kv_create_revision(first(response)) == created);
    etcd_kv_response_free(response);

    etcd_kv_get_options *options = range();
    FINE(etcd_kv_get_options_set_revision(options, created));
    check_values("0", get(options), "an earlier state");

    options = range();
    FINE(etcd_kv_get_options_set_mod_revisions(options, changed, 0));
    check_values("1", get(options), "what was changed last");

    options = range();
    FINE(etcd_kv_get_options_set_create_revisions(options, created + 1, changed));
    check_values("23", get(options), "what was created later");
}

/* Frees the transaction. */
static void check_branch(bool expected, etcd_kv_txn *txn, const char *what)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_kv_txn_get(txn, test_key("b"), ETCD_STRLEN, NULL));
    FINE(etcd_kv_txn_else(txn));
    FINE(etcd_kv_txn_get(txn, test_key("c"), ETCD_STRLEN, NULL));
    FINE(etcd_kv_commit(client, NULL, txn, &response, &error));
    CHECK(etcd_kv_response_succeeded(response) == expected, "%s", what);
    CHECK_TEXT(expected ? "2" : "3", etcd_kv_value(first(etcd_kv_response_part(response, 0)), NULL), "what its branch has read");
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
}

static void test_comparisons(void)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    FINE(etcd_kv_txn_if(txn, test_key("a"), ETCD_STRLEN, ETCD_KV_VERSION, ETCD_EQUAL, 2));
    check_branch(true, txn, "one key has the version 2");

    txn = etcd_kv_txn_new();
    FINE(etcd_kv_txn_if_range(txn, test_key("a"), ETCD_STRLEN, test_key("d"), ETCD_STRLEN, ETCD_KV_VERSION, ETCD_EQUAL, 2));
    check_branch(false, txn, "the others have not");

    txn = etcd_kv_txn_new();
    FINE(etcd_kv_txn_if_value(txn, test_key("a"), ETCD_STRLEN, ETCD_GREATER, "1", ETCD_STRLEN));
    check_branch(false, txn, "a value is not greater than itself");
}

static void test_puts(void)
{
    int64_t lease = 0;
    FINE(etcd_lease_grant(client, NULL, 600000, 0, &lease, NULL, &error));
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    FINE(etcd_kv_put_options_set_lease(options, lease));
    FINE(etcd_kv_put_options_set_ignore_value(options, 1));
    FINE(etcd_kv_put(client, NULL, test_key("a"), ETCD_STRLEN, "", 0, options, NULL, &error));
    etcd_kv_put_options_free(options);

    etcd_kv_response *response = NULL;
    options = etcd_kv_put_options_new();
    FINE(etcd_kv_put_options_set_ignore_lease(options, 1));
    FINE(etcd_kv_put_options_set_prev_kv(options, 1));
    FINE(etcd_kv_put(client, NULL, test_key("a"), ETCD_STRLEN, "5", ETCD_STRLEN, options, &response, &error));
    etcd_kv_put_options_free(options);
    check_values("1", response, "the value that the first put has kept");

    response = get(NULL);
    CHECK(etcd_kv_lease(first(response)) == lease, "the second put has kept the lease");
    etcd_kv_response_free(response);
    FINE(etcd_lease_revoke(client, NULL, lease, &error));
}

static void test_delete(void)
{
    etcd_kv_response *response = NULL;
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();
    FINE(etcd_kv_delete_options_set_range_end(options, test_key("d"), ETCD_STRLEN));
    FINE(etcd_kv_delete_options_set_prev_kv(options, 1));
    FINE(etcd_kv_delete(client, NULL, test_key("b"), ETCD_STRLEN, options, &response, &error));
    check_values("23", response, "what was deleted");
    etcd_kv_delete_options_free(options);
}

static void test_conditional_delete(void)
{
    int64_t outdated = put("e", "old"), current = put("e", "new");
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();
    FINE(etcd_kv_delete_options_set_prev_revision(options, outdated));
    CHECK_STATUS(ETCD_ERR_CONDITION, etcd_kv_delete(client, NULL, test_key("e"), ETCD_STRLEN, options, NULL, &error), &error, "a late delete");
    FINE(etcd_kv_delete_options_set_prev_revision(options, current));
    FINE(etcd_kv_delete(client, NULL, test_key("e"), ETCD_STRLEN, options, NULL, &error));
    etcd_kv_delete_options_free(options);
}

static void test_ttl(void)
{
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    etcd_lease_info *lease = NULL;
    FINE(etcd_kv_put_options_set_ttl_ms(options, 600000));
    FINE(etcd_kv_put(client, NULL, test_key("a"), ETCD_STRLEN, "brief", ETCD_STRLEN, options, NULL, &error));
    etcd_kv_response *response = get(NULL);
    FINE(etcd_lease_get(client, NULL, etcd_kv_lease(first(response)), 0, &lease, &error));
    HARMLESS(etcd_lease_info_granted_ttl_ms(lease) == 600000);
    etcd_lease_info_free(lease);
    etcd_kv_response_free(response);
    etcd_kv_put_options_free(options);
}

static void test_discarded_writes(void)
{
    etcd_kv_stm *stm = NULL;
    put("a", "kept");
    FINE(etcd_kv_stm_new(client, NULL, &stm, &error));
    FINE(etcd_kv_stm_put(stm, test_key("a"), ETCD_STRLEN, "discarded", ETCD_STRLEN, NULL));
    HARMLESS(!etcd_kv_stm_discard(stm));
    FINE(etcd_kv_stm_commit(stm, NULL, NULL, &error));
    check_values("kept", get(NULL), "the value after the commit");
    etcd_kv_stm_free(stm);
}

static void test_depth(void)
{
    etcd_kv_txn *nested = etcd_kv_txn_new();
    etcd_status status = ETCD_OK;
    int depth = 0;
    while (status == ETCD_OK && depth < 200) {
        etcd_kv_txn *outer = etcd_kv_txn_new();
        status = etcd_kv_txn_txn(outer, nested);
        etcd_kv_txn_free(nested);
        nested = outer;
        depth++;
    }
    CHECK(depth == 129 && status == ETCD_ERR_INVALID_ARGUMENT, "128 levels nest, and the next is invalid (%s at %d)", etcd_status_name(status), depth);
    etcd_kv_txn_free(nested);
}

int main(void)
{
    client = test_client();
    int64_t created = put("a", "0");
    put("b", "2");
    put("c", "3");
    put("d", "4");
    int64_t changed = put("a", "1");

    test_ranges();
    test_from_key();
    test_revisions(created, changed);
    test_comparisons();
    test_puts();
    test_delete();
    test_conditional_delete();
    test_ttl();
    test_discarded_writes();
    test_depth();
    remove_test_kvs(client);
    close_and_free(client);
    return checks_done();
}
