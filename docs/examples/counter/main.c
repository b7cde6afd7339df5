/* Increments a counter that other programs may increment at the same time. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

static etcd_status add_one(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    long long *count = user_data;
    char text[24];
    *count = current ? strtoll(etcd_kv_value(current, NULL), NULL, 10) + 1 : 1; /* NULL: the key is missing */
    snprintf(text, sizeof text, "%lld", *count);
    return etcd_kv_change_put(change, text, ETCD_STRLEN);
}

static etcd_status increment(etcd_client *client, const char *key, long long *count, etcd_error **error)
{
    return etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, add_one, count, NULL, error);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_client_from_env(&client, &error);

    for (int i = 0; i < 3 && status == ETCD_OK; i++) {
        long long count = 0;
        status = increment(client, "visits", &count, &error);
        if (status == ETCD_OK) printf("visits: %lld\n", count);
    }
    if (status == ETCD_OK) status = etcd_kv_delete(client, NULL, "visits", ETCD_STRLEN, NULL, NULL, &error);

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
