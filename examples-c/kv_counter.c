/* A counter that many programs can increment at once. With receipts, an increment counts exactly once, even if a member dies. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* Runs again after a conflict, so it has no other effect than to note the count. */
static etcd_status add_one(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    long long *count = user_data;
    char text[24];

    *count = current ? strtoll(etcd_kv_value(current, NULL), NULL, 10) + 1 : 1;
    snprintf(text, sizeof text, "%lld", *count);
    return etcd_kv_change_put(change, text, ETCD_STRLEN);
}

int main(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    must(etcd_config_read_env(config, NULL, &error), "settings", &error);
    etcd_config_set_receipts(config, "/example/", ETCD_STRLEN); /* the client may keep a few keys there */
    must(etcd_client_new(config, &client, &error), "client", &error);
    etcd_config_free(config);

    for (int i = 0; i < 3; i++) {
        long long count = 0;
        must(etcd_kv_update(client, NULL, "/example/visits", ETCD_STRLEN, NULL, add_one, &count, NULL, &error), "update", &error);
        printf("the counter is %lld\n", count);
    }
    must(etcd_kv_delete(client, NULL, "/example/visits", ETCD_STRLEN, NULL, NULL, &error), "delete", &error);

    /* This removes the receipts, which otherwise expire after a minute. */
    must(etcd_client_close(client, 5000, &error), "close", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
