/* Keeps a key alive while the program works, on etcd v2 and v3. If the program dies, the key expires. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

#define TTL_MS 30000

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

int main(void)
{
    static const char key[] = "/example/worker", value[] = "10.0.0.7";
    etcd_client *client = NULL;
    etcd_set_options *expiring = etcd_set_options_new();
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_set_options_set_ttl_ms(expiring, TTL_MS), "options", NULL);
    must(etcd_keys_set(client, NULL, key, value, ETCD_STRLEN, expiring, NULL, &error), "set", &error);
    etcd_set_options_free(expiring);

    /* The future becomes ready if the key is gone, has another value, or could not be refreshed in time. */
    etcd_future *alive = etcd_keys_keep_alive_async(client, NULL, key, value, ETCD_STRLEN, TTL_MS);
    for (int step = 1; step <= 2 && etcd_future_wait(alive, 50) == ETCD_ERR_NOT_READY; step++) printf("step %d\n", step);

    etcd_future_cancel(alive);
    etcd_future_wait(alive, -1);
    printf("the keep-alive ended with %s\n", etcd_status_name(etcd_future_take(alive, NULL)));
    etcd_future_free(alive);

    must(etcd_client_close(client, 5000, &error), "close", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
