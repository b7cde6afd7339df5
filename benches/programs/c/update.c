/* All threads raise one counter with etcd_kv_update. */
#include "measure.h"

#include "connect.h"

static etcd_client *client;

static void client_open(const setting *setting) { client = connect_client(setting->url, setting->argc, setting->argv); }

static void *client_connect(const setting *setting, unsigned thread)
{
    (void)setting;
    (void)thread;
    return NULL;
}

static etcd_status add_one(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    (void)user_data;
    char text[24];
    snprintf(text, sizeof text, "%lld", current != NULL ? strtoll(etcd_kv_value(current, NULL), NULL, 10) + 1 : 1);
    return etcd_kv_change_put(change, text, ETCD_STRLEN);
}

static bool client_call(void *connection, const setting *setting, uint64_t event)
{
    (void)connection;
    (void)setting;
    (void)event;
    /* Go's STM has no deadline either. */
    etcd_context *context = etcd_context_new(NULL);
    etcd_error *error = NULL;
    must(etcd_kv_update(client, context, "/bench/counter", ETCD_STRLEN, NULL, add_one, NULL, NULL, &error), "update", &error);
    etcd_context_free(context);
    return true;
}

static void client_disconnect(void *connection) { (void)connection; }
