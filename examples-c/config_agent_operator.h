/* The thread that changes the configuration of config_agent.c. */
#include <pthread.h>
#include <time.h>

static void set(etcd_client *client, const char *key, const char *value)
{
    etcd_error *error = NULL;
    must(etcd_keys_set(client, NULL, key, value, ETCD_STRLEN, NULL, NULL, &error), "set", &error);
}

/* Simulates an operator. Each version of the configuration takes several changes. */
static void *change(void *client)
{
    static const char *const ports[] = {"8080", "8081", "8082"}, *const versions[] = {"1", "2", LAST_VERSION};
    struct timespec pause = {0, 200 * 1000 * 1000};

    for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
        nanosleep(&pause, NULL);
        set(client, CONFIG "/web/port", ports[i]);
        set(client, CONFIG "/version", versions[i]);
    }
    return NULL;
}
