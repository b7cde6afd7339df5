/* The services of tree_walk.c. Each key holds the address of one service. */
#include "example.h"

#define ROOT "/example/skydns"

/* A service registers when it starts. A real one would keep its key alive (see keep_alive.c). */
static void register_services(etcd_client *client)
{
    static const struct {
        const char *key, *value;
        int64_t ttl_ms; /* 0 = never expires */
    } services[] = {
        {ROOT "/local/cluster/web/a", "10.0.0.1 8080", 60000},
        {ROOT "/local/cluster/web/b", "10.0.0.2 8080", 30000},
        {ROOT "/local/cluster/db", "10.0.0.3 5432", 0},
    };
    etcd_error *error = NULL;

    for (size_t i = 0; i < sizeof services / sizeof services[0]; i++) {
        etcd_set_options *options = etcd_set_options_new();
        if (services[i].ttl_ms > 0) must(etcd_set_options_set_ttl_ms(options, services[i].ttl_ms), "options", NULL);
        must(etcd_keys_set(client, NULL, services[i].key, services[i].value, ETCD_STRLEN, options, NULL, &error), "set",
             &error);
        etcd_set_options_free(options);
    }
}
