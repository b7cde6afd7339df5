/* A counter that many programs can increment at once: read it, then write only if it has not changed. */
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

/* Retries until no other program writes between the get and the set. */
static long increase(etcd_client *client, const char *key)
{
    etcd_set_options *unchanged = etcd_set_options_new();
    etcd_error *error = NULL;
    etcd_status status;
    long counter;

    do {
        etcd_response *response = NULL;
        char text[32];

        must(etcd_keys_get(client, NULL, key, NULL, &response, &error), "get", &error);
        const etcd_node *node = etcd_response_node(response);
        counter = strtol(etcd_node_value(node, NULL), NULL, 10) + 1;
        must(etcd_set_options_set_prev_index(unchanged, etcd_node_modified_index(node)), "options", NULL);
        etcd_response_free(response);

        snprintf(text, sizeof text, "%ld", counter);
        status = etcd_keys_set(client, NULL, key, text, ETCD_STRLEN, unchanged, NULL, &error);
        if (etcd_error_api_code(error) == ETCD_API_COMPARE_FAILED) {
            printf("somebody was faster: %s\n", etcd_error_api_cause(error));
            etcd_error_free(error);
        } else {
            /* A retry after ETCD_MAYBE_APPLIED could count twice, so neither the library nor this code retries. */
            must(status, "set", &error);
        }
    } while (status != ETCD_OK);

    etcd_set_options_free(unchanged);
    return counter;
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    /* The first program creates the counter; the others find that it exists. */
    etcd_status status = etcd_keys_create(client, NULL, "/example/counter", "0", ETCD_STRLEN, NULL, &error);
    if (etcd_error_api_code(error) != ETCD_API_NODE_EXIST) must(status, "create", &error);
    etcd_error_free(error);

    for (int i = 0; i < 3; i++) printf("the counter is %ld\n", increase(client, "/example/counter"));
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
