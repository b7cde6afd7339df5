/* A counter that many programs can increment at once. It needs no get: a failed compare-and-swap returns the current state. */
#include "example.h"

/* `error` must not be NULL. After a failure, etcd_error_outcome says whether the increment may have happened. */
static etcd_status increment(etcd_client *client, const char *key, long long *count, etcd_error **error)
{
    etcd_kv_put_options *unchanged = etcd_kv_put_options_new();
    int64_t revision = 0; /* the key does not exist */
    etcd_status status;

    *count = 1;
    for (;;) {
        char text[24];
        snprintf(text, sizeof text, "%lld", *count);
        etcd_kv_put_options_set_prev_revision(unchanged, revision);
        status = etcd_kv_put(client, NULL, key, ETCD_STRLEN, text, ETCD_STRLEN, unchanged, NULL, error);
        if (status != ETCD_ERR_CONDITION) break;

        const etcd_kv *current = etcd_error_kv(*error);
        revision = etcd_kv_mod_revision(current);
        *count = current ? atoll(etcd_kv_value(current, NULL)) + 1 : 1;
        etcd_error_free(*error);
    }
    etcd_kv_put_options_free(unchanged);
    return status;
}

int main(void)
{
    etcd_client *client = connect_to_cluster();
    etcd_error *error = NULL;

    for (int i = 0; i < 3; i++) {
        long long count;
        must(increment(client, "/example/visits", &count, &error), "increment", &error);
        printf("the counter is %lld\n", count);
    }
    must(etcd_kv_delete(client, NULL, "/example/visits", ETCD_STRLEN, NULL, NULL, &error), "delete", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
