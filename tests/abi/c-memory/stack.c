/* Blocking calls fit into the stack that docs/guide/threads-and-fork.md names. Only an optimised library has the frames that users get.
 * For TLS, set etcdctl's variables. */
#include "../c/check.h"

#include <pthread.h>

#define KIB ((size_t)1 << 10)
#define PROMISED (96 * KIB)
#define UNUSED 0xA5

/* Larger than promised, so that a failure is a message and not a crash. */
static unsigned char stack[1024 * KIB];

static etcd_status replace(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    (void)user_data, (void)current;
    return etcd_kv_change_put(change, "2", ETCD_STRLEN);
}

static etcd_status put(etcd_client *client)
{
    return etcd_kv_put(client, NULL, test_key("a"), ETCD_STRLEN, "1", ETCD_STRLEN, NULL, NULL, NULL);
}

static etcd_status update(etcd_client *client)
{
    return etcd_kv_update(client, NULL, test_key("a"), ETCD_STRLEN, NULL, replace, NULL, NULL, NULL);
}

static etcd_status lock(etcd_client *client)
{
    etcd_lock *held = NULL;
    etcd_status status = etcd_client_lock(client, NULL, test_key("lock"), ETCD_STRLEN, NULL, 0, 10000, &held, NULL);
    if (status == ETCD_OK) status = etcd_lock_release(held, NULL, NULL);
    etcd_lock_free(held);
    return status;
}

static etcd_status set(etcd_client *client)
{
    return etcd_keys_set(client, NULL, test_key("b"), "1", ETCD_STRLEN, NULL, NULL, NULL);
}

struct call {
    etcd_status (*run)(etcd_client *client);
    const char *name;
    etcd_protocol protocol;
    etcd_status status;
};

/* With a new client, because the first call also connects and shakes hands. */
static void *run_call(void *argument)
{
    struct call *call = argument;
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    call->status = etcd_config_read_env(config, NULL, NULL);
    if (call->status == ETCD_OK) call->status = etcd_config_set_protocol(config, call->protocol);
    if (call->status == ETCD_OK) call->status = etcd_client_new(config, &client, NULL);
    if (call->status == ETCD_OK) call->status = call->run(client);
    if (call->status == ETCD_OK) {
        remove_test_keys(client);
        remove_test_kvs(client);
    }
    etcd_client_free(client);
    etcd_config_free(config);
    return NULL;
}

/* Returns the bytes of the stack that the call has written to. Stacks grow downwards on every supported system. */
static size_t stack_of(struct call *call)
{
    pthread_attr_t attributes;
    pthread_t thread;
    size_t untouched = 0;
    memset(stack, UNUSED, sizeof stack);
    if (pthread_attr_init(&attributes) != 0 || pthread_attr_setstack(&attributes, stack, sizeof stack) != 0) bail_out("no stack");
    if (pthread_create(&thread, &attributes, run_call, call) != 0 || pthread_join(thread, NULL) != 0) bail_out("no thread");
    pthread_attr_destroy(&attributes);
    while (stack[untouched] == UNUSED) untouched++;
    return sizeof stack - untouched;
}

int main(void)
{
    struct call calls[] = {
        {put, "a put", ETCD_PROTOCOL_AUTO, ETCD_OK},
        {update, "an update", ETCD_PROTOCOL_AUTO, ETCD_OK},
        {lock, "a lock", ETCD_PROTOCOL_AUTO, ETCD_OK},
        {set, "a set that detects the protocol", ETCD_PROTOCOL_AUTO, ETCD_OK},
        {set, "a set over v3", ETCD_PROTOCOL_V3, ETCD_OK},
    };
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        size_t used = stack_of(&calls[i]);
        CHECK(calls[i].status == ETCD_OK && used <= PROMISED, "%s uses %zu KiB: %s", calls[i].name, used / KIB, etcd_status_name(calls[i].status));
    }
    return checks_done();
}
