/* Updates and live STMs with NULL arguments. */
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
    REFUSED("value", etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, put_null, NULL, NULL, &error));
    HARMLESS(etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, put_empty, NULL, NULL, NULL) == ETCD_OK);

    HARMLESS(etcd_kv_transact(client, NULL, NULL, do_nothing, NULL, NULL, NULL) == ETCD_OK);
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
    REFUSED("stm", etcd_kv_stm_new(client, NULL, NULL, &error));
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
    test_steps(client, test_key("steps"));
    remove_test_kvs(client);
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);
    return checks_done();
}
