/* Sets a TTL, changes it without changing the value, and removes it. */
#include <etcd_client.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static void print_life(etcd_client *client, const char *key)
{
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    int64_t seconds = 0;

    must(etcd_keys_get(client, NULL, key, NULL, &response, &error), "get", &error);
    const etcd_node *node = etcd_response_node(response);
    printf("%s = %s", etcd_node_key(node, NULL), etcd_node_value(node, NULL));
    /* A guess is not the time that the key has left, so a program must not write it back or plan by it. */
    if (etcd_node_ttl_is_guessed(node))
        printf(", with a TTL that etcd cannot tell now\n");
    else if (etcd_node_expiration(node, &seconds, NULL))
        printf(", %" PRId64 " s to live, until %" PRId64 " (Unix time)\n", etcd_node_ttl(node), seconds);
    else
        printf(", without a TTL\n");
    etcd_response_free(response);
}

int main(void)
{
    static const char key[] = "/example/ttl";
    etcd_client *client = NULL;
    etcd_set_options *alive = etcd_set_options_new();
    etcd_set_options *again = etcd_set_options_new();
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    /* The TTL is in milliseconds, and is rounded up to whole seconds for etcd. */
    must(etcd_set_options_set_ttl_ms(alive, 5000), "options", NULL);
    must(etcd_keys_set(client, NULL, key, "alive", ETCD_STRLEN, alive, NULL, &error), "set", &error);
    print_life(client, key);

    /* A refresh takes no value, and fails with code 100 when the key has expired meanwhile. */
    must(etcd_set_options_set_ttl_ms(again, 60000), "options", NULL);
    must(etcd_set_options_set_refresh(again, 1), "options", NULL);
    must(etcd_set_options_set_prev_exist(again, ETCD_PREV_EXIST), "options", NULL);
    must(etcd_keys_set(client, NULL, key, NULL, 0, again, NULL, &error), "refresh", &error);
    print_life(client, key);

    /* A set without a TTL makes the key permanent. */
    must(etcd_keys_set(client, NULL, key, "for good", ETCD_STRLEN, NULL, NULL, &error), "set", &error);
    print_life(client, key);
    must(etcd_keys_delete(client, NULL, key, NULL, NULL, &error), "delete", &error);

    etcd_set_options_free(again);
    etcd_set_options_free(alive);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
