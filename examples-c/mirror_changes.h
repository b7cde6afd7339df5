/* The changes that mirror.c makes when run without PREFIX: sets, directory deletes, and a key that expires. */
#include "example.h"

#include <pthread.h>
#include <time.h>

static const char *prefix = "/example/mirror";

static void set(etcd_client *client, const char *name, const char *value, int64_t ttl_ms)
{
    etcd_set_options *options = etcd_set_options_new();
    etcd_error *error = NULL;
    char key[256];

    snprintf(key, sizeof key, "%s/%s", prefix, name);
    if (ttl_ms > 0) must(etcd_set_options_set_ttl_ms(options, ttl_ms), "options", NULL);
    must(etcd_keys_set(client, NULL, key, value, ETCD_STRLEN, options, NULL, &error), "set", &error);
    etcd_set_options_free(options);
}

/* Deletes a key, or a directory with its contents. A missing key is not an error. */
static void delete(etcd_client *client, const char *name)
{
    etcd_delete_options *options = etcd_delete_options_new();
    etcd_error *error = NULL;
    char key[256];

    snprintf(key, sizeof key, "%s%s", prefix, name);
    must(etcd_delete_options_set_recursive(options, 1), "options", NULL);
    etcd_status status = etcd_keys_delete(client, NULL, key, options, NULL, &error);
    if (!etcd_error_is_key_not_found(error)) must(status, "delete", &error);
    etcd_error_free(error);
    etcd_delete_options_free(options);
}

/* Polls, because the server decides how soon after its TTL a key is removed. */
static void wait_until_expired(etcd_client *client, const char *name)
{
    const struct timespec pause = {0, 100 * 1000 * 1000};
    etcd_error *error = NULL;
    char key[256];

    snprintf(key, sizeof key, "%s/%s", prefix, name);
    while (etcd_keys_get(client, NULL, key, NULL, NULL, &error) == ETCD_OK) nanosleep(&pause, NULL);
    must(etcd_error_is_key_not_found(error) ? ETCD_OK : etcd_error_status(error), "get", &error);
    etcd_error_free(error);
}

static void *make_changes(void *client)
{
    set(client, "soon-gone", "expires", 1000);
    for (int i = 0; i < 300; i++) {
        char name[32], value[32];
        snprintf(name, sizeof name, "directory-%d/key-%d", i % 3, i % 10);
        snprintf(value, sizeof value, "%d", i);
        set(client, name, value, 0);
        if (i % 50 == 49) delete(client, "/directory-1");
    }
    wait_until_expired(client, "soon-gone");
    set(client, "end", "", 0);
    return NULL;
}
