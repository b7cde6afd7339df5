/* etcd_kv_get_many and etcd_kv_put_many: lengths, missing keys, empty lists, NULL elements and the asynchronous forms. */
#include "refused.h"

static const char *value_at(const etcd_kv_response *response, size_t index, size_t *len)
{
    return etcd_kv_value(etcd_kv_response_get(response, index), len);
}

static etcd_kv_response *take(etcd_future *future)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_future_wait(future, -1));
    FINE(etcd_future_take_kv_response(future, &response, &error));
    etcd_future_free(future);
    return response;
}

static void test_without_lengths_and_with_a_missing_key(etcd_client *client)
{
    const char *keys[] = {test_key("a"), test_key("b"), test_key("missing")}, *values[] = {"1", ""}, *packed;
    const int64_t zeros[6] = {0};
    etcd_kv_response *written = NULL, *found = NULL;
    size_t len = 0;

    FINE(etcd_kv_put_many(client, NULL, keys, NULL, values, NULL, 2, NULL, &written, &error));
    FINE(etcd_kv_get_many(client, NULL, keys, NULL, 3, NULL, &found, &error));
    HARMLESS(etcd_kv_response_len(found) == 3 && etcd_kv_response_count(found) == 2);
    CHECK_TEXT("1", value_at(found, 0, NULL), "the first value");
    CHECK_TEXT("", value_at(found, 1, NULL), "the second value");
    HARMLESS(etcd_kv_mod_revision(etcd_kv_response_get(found, 1)) == etcd_kv_response_revision(written));
    HARMLESS(etcd_kv_response_get(found, 2) == NULL);
    packed = etcd_kv_response_packed(found, &len);
    CHECK(len == 3 * sizeof zeros + strlen(keys[0]) + 1 + strlen(keys[1]) && memcmp(packed + 2 * sizeof zeros, zeros, sizeof zeros) == 0,
          "a missing key has six zeros and no bytes in the packed block");
    etcd_kv_response_free(written);
    etcd_kv_response_free(found);
}

static void test_empty_lists(etcd_client *client)
{
    etcd_kv_response *written = NULL, *found = NULL;
    FINE(etcd_kv_put_many(client, NULL, NULL, NULL, NULL, NULL, 0, NULL, &written, &error));
    FINE(etcd_kv_get_many(client, NULL, NULL, NULL, 0, NULL, &found, &error));
    HARMLESS(written != NULL && etcd_kv_response_revision(written) == 0);
    HARMLESS(found != NULL && etcd_kv_response_len(found) == 0 && etcd_kv_response_revision(found) == 0);
    etcd_kv_response_free(written);
    etcd_kv_response_free(found);
}

static void test_null_elements(etcd_client *client)
{
    const char *keys[] = {test_key("c"), test_key("d")}, *with_null[] = {test_key("c"), NULL};
    const size_t no_bytes[] = {0, 0};
    etcd_kv_response *found = NULL;

    REFUSED("index 1", etcd_kv_get_many(client, NULL, with_null, NULL, 2, NULL, NULL, &error));
    REFUSED("keys", etcd_kv_put_many(client, NULL, with_null, NULL, keys, NULL, 2, NULL, NULL, &error));
    REFUSED("values", etcd_kv_put_many(client, NULL, keys, NULL, with_null, NULL, 2, NULL, NULL, &error));
    REFUSED_LATER("keys", etcd_kv_get_many_async(client, NULL, with_null, NULL, 2, NULL));
    REFUSED_LATER("values", etcd_kv_put_many_async(client, NULL, keys, NULL, with_null, NULL, 2, NULL));
    FINE(etcd_kv_get_many(client, NULL, keys, NULL, 2, NULL, &found, &error));
    CHECK(etcd_kv_response_count(found) == 0, "a refused list writes nothing");
    etcd_kv_response_free(found);
    /* With the length 0, NULL is the empty value. */
    FINE(etcd_kv_put_many(client, NULL, keys, NULL, with_null, no_bytes, 2, NULL, NULL, &error));
}

static void test_futures_copy_their_lists(etcd_client *client)
{
    char value[] = "x\0y";
    const char *keys[] = {test_key("e-and-more"), test_key("f")}, *values[] = {value, "z"};
    size_t key_lens[] = {strlen(test_key("e")), ETCD_STRLEN}, value_lens[] = {3, ETCD_STRLEN}, len = 0;
    etcd_future *future = etcd_kv_put_many_async(client, NULL, keys, key_lens, values, value_lens, 2, NULL);
    etcd_kv_response *found;

    value[0] = '!';
    values[1] = NULL;
    etcd_kv_response_free(take(future));
    future = etcd_kv_get_many_async(client, NULL, keys, key_lens, 2, NULL);
    keys[0] = keys[1] = NULL;
    found = take(future);
    CHECK_TEXT(test_key("e"), etcd_kv_key(etcd_kv_response_get(found, 0), NULL), "the key that has a length");
    CHECK(value_at(found, 0, &len) != NULL && len == 3 && memcmp(value_at(found, 0, NULL), "x\0y", 3) == 0, "a value may have a NUL");
    CHECK_TEXT("z", value_at(found, 1, NULL), "the value with ETCD_STRLEN");
    etcd_kv_response_free(found);
}

int main(void)
{
    etcd_client *client = test_client();
    test_without_lengths_and_with_a_missing_key(client);
    test_empty_lists(client);
    test_null_elements(client);
    test_futures_copy_their_lists(client);
    remove_test_kvs(client);
    /* Only a close waits for the library's thread, which valgrind would otherwise report. */
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
