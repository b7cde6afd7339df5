/* Every function of updates and STMs with NULL in its pointer parameters. */
#include "refused.h"

static etcd_status put_empty(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    HARMLESS(user_data == NULL && current == NULL);
    return etcd_kv_change_put(change, NULL, 0);
}

static etcd_status put_null(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    (void)user_data, (void)current;
    INVALID(etcd_kv_change_put(change, NULL, 1));
    return ETCD_OK;
}

static etcd_status do_nothing(void *user_data, etcd_kv_stm *stm, const etcd_context *context)
{
    HARMLESS(user_data == NULL && stm != NULL && context == NULL);
    return ETCD_OK;
}

static void test_loops(etcd_client *client, const char *key)
{
    etcd_kv_response *response = (etcd_kv_response *)&response;
    REFUSED("client", etcd_kv_update(NULL, NULL, key, ETCD_STRLEN, NULL, put_empty, NULL, &response, &error));
    HARMLESS(response == NULL);
    REFUSED("key", etcd_kv_update(client, NULL, NULL, 1, NULL, put_empty, NULL, NULL, &error));
    REFUSED("fn", etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, NULL, NULL, NULL, &error));
    REFUSED("value", etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, put_null, NULL, NULL, &error));
    HARMLESS(etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, put_empty, NULL, NULL, NULL) == ETCD_OK);
    INVALID(etcd_kv_change_put(NULL, "v", 1));
    INVALID(etcd_kv_change_delete(NULL));

    response = (etcd_kv_response *)&response;
    REFUSED("client", etcd_kv_transact(NULL, NULL, NULL, do_nothing, NULL, &response, &error));
    HARMLESS(response == NULL);
    REFUSED("fn", etcd_kv_transact(client, NULL, NULL, NULL, NULL, NULL, &error));
    HARMLESS(etcd_kv_transact(client, NULL, NULL, do_nothing, NULL, NULL, NULL) == ETCD_OK);
}

static void test_no_stm(etcd_client *client)
{
    etcd_kv_stm *stm = (etcd_kv_stm *)&stm;
    REFUSED("client", etcd_kv_stm_new(NULL, NULL, &stm, &error));
    HARMLESS(stm == NULL);
    REFUSED("stm", etcd_kv_stm_new(client, NULL, NULL, &error));
    REFUSED("stm", etcd_kv_stm_get(NULL, NULL, "k", 1, NULL, &error));
    REFUSED_LATER("stm", etcd_kv_stm_get_async(NULL, NULL, "k", 1));
    INVALID(etcd_kv_stm_put(NULL, "k", 1, "v", 1, NULL));
    INVALID(etcd_kv_stm_delete(NULL, "k", 1));
    REFUSED("stm", etcd_kv_stm_commit(NULL, NULL, NULL, &error));
    REFUSED_LATER("stm", etcd_kv_stm_commit_async(NULL, NULL));
    etcd_kv_stm_free(NULL);
}

/* Each case needs its own STM, because one that has failed refuses everything. */
static etcd_kv_stm *renew(etcd_client *client, etcd_kv_stm **stm)
{
    etcd_kv_stm_free(*stm);
    if (etcd_kv_stm_new(client, NULL, stm, NULL) != ETCD_OK) bail_out("no STM");
    return *stm;
}

static void test_steps(etcd_client *client, const char *key)
{
    etcd_kv_stm *stm = NULL;
    REFUSED("key", etcd_kv_stm_get(renew(client, &stm), NULL, NULL, 1, NULL, &error));
    REFUSED_LATER("key", etcd_kv_stm_get_async(renew(client, &stm), NULL, NULL, 1));
    INVALID(etcd_kv_stm_put(renew(client, &stm), NULL, 1, "v", 1, NULL));
    INVALID(etcd_kv_stm_put(renew(client, &stm), key, ETCD_STRLEN, NULL, 1, NULL));
    INVALID(etcd_kv_stm_delete(renew(client, &stm), NULL, 0));

    FINE(etcd_kv_stm_get(renew(client, &stm), NULL, key, ETCD_STRLEN, NULL, &error));
    FINE(etcd_kv_stm_put(stm, key, ETCD_STRLEN, NULL, 0, NULL));
    FINE(etcd_kv_stm_commit(stm, NULL, NULL, &error));
    etcd_kv_stm_free(stm);
}

int main(void)
{
    etcd_client *client = test_client();
    test_loops(client, test_key("loops"));
    test_no_stm(client);
    test_steps(client, test_key("steps"));
    remove_test_kvs(client);
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);
    return checks_done();
}
