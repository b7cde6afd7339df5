/* Blocking calls of etcd_kv_*, with one client for all threads.
 *
 * txn=1     a put is part of a transaction, with a comparison and a get
 * waits=1   a get is a future, for which its thread waits */
#include "measure.h"

#include "kv.h"

static etcd_client *client;
static etcd_kv_get_options *get_options;
static bool uses_txn, waits;

static void client_open(const setting *setting)
{
    client = connect_client(setting->url, setting->argc, setting->argv);
    get_options = new_get_options(setting->workload);
    uses_txn = number_argument(setting->argc, setting->argv, "txn", 0) != 0;
    waits = number_argument(setting->argc, setting->argv, "waits", 0) != 0;
}

static void *client_connect(const setting *setting, unsigned thread)
{
    char *key = malloc(KEY_SIZE);
    write_key(key, setting->workload, thread);
    return key;
}

static etcd_status put_in_txn(const char *key, etcd_kv_response **response, etcd_error **error)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_txn_if(txn, workloads[GET].key, ETCD_STRLEN, ETCD_KV_MOD_REVISION, ETCD_GREATER, 0);
    etcd_kv_txn_put(txn, key, ETCD_STRLEN, put_value(), VALUE_LENGTH, NULL);
    etcd_kv_txn_get(txn, key, ETCD_STRLEN, NULL);
    etcd_status status = etcd_kv_commit(client, NULL, txn, response, error);
    etcd_kv_txn_free(txn);
    return status;
}

static etcd_status get_and_wait(const char *key, etcd_kv_response **response, etcd_error **error)
{
    etcd_future *future = etcd_kv_get_async(client, NULL, key, ETCD_STRLEN, get_options);
    must(etcd_future_wait(future, 60000), "wait", NULL);
    etcd_status status = etcd_future_take_kv_response(future, response, error);
    etcd_future_free(future);
    return status;
}

static bool client_call(void *key, const setting *setting, uint64_t event)
{
    (void)event;
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;
    etcd_status status;

    if (setting->workload != PUT && waits) status = get_and_wait(key, &response, &error);
    else if (setting->workload != PUT) status = etcd_kv_get(client, NULL, key, ETCD_STRLEN, get_options, &response, &error);
    else if (uses_txn) status = put_in_txn(key, &response, &error);
    else status = etcd_kv_put(client, NULL, key, ETCD_STRLEN, put_value(), VALUE_LENGTH, NULL, &response, &error);
    must(status, key, &error);
    bool right = is_right(response, setting->workload);
    etcd_kv_response_free(response);
    return right;
}

static void client_disconnect(void *key) { free(key); }
