/* gRPC C++ in the measuring loop of the C clients. */
#include "../../c/measure.h"

#include "calls.h"

static void client_open(const setting *setting) { stub_open(setting->url + strlen("http://")); }

static void *client_connect(const setting *setting, unsigned thread)
{
    char *key = malloc(KEY_SIZE);
    write_key(key, setting->workload, thread);
    return key;
}

static bool client_call(void *key, const setting *setting, uint64_t event)
{
    (void)event;
    if (setting->workload == PUT) return stub_put(key, put_value());
    return stub_get(key, kv_count(setting->workload), kv_length(setting->workload));
}

static void client_disconnect(void *key) { free(key); }
