/* A plug-in that uses the library while the loader's lock is held, when no thread can start, and on Windows none can end. */
#include "../c/check.h"

static etcd_client *client;
static etcd_lock *lock;

/* What taking the lock has returned. */
etcd_status plug_in_status = ETCD_ERR_INTERNAL;
/* The timeout of its close, which the host may change. */
int64_t plug_in_close_ms = 5000;

__attribute__((constructor)) static void begin(void)
{
    const char *name = test_key("plug-in");
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 30000);
    client = test_client();
    plug_in_status = etcd_client_lock(client, context, name, strlen(name), "", 0, 5000, &lock, NULL);
    etcd_context_free(context);
}

__attribute__((destructor)) static void end(void)
{
    (void)etcd_client_close(client, plug_in_close_ms, NULL);
    etcd_lock_free(lock);
    etcd_client_free(client);
}
