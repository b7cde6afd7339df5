/* A service publishes its address for as long as it runs. The library renews the key, and writes it again if it is lost. */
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

/* What a user of the service does. */
static void list_instances(etcd_client *client)
{
    etcd_kv_get_options *prefix = etcd_kv_get_options_new();
    etcd_kv_response *found = NULL;
    etcd_error *error = NULL;

    etcd_kv_get_options_set_prefix(prefix, 1);
    must(etcd_kv_get(client, NULL, "/example/web/", ETCD_STRLEN, prefix, &found, &error), "list", &error);
    printf("instances: %zu\n", etcd_kv_response_len(found));
    for (size_t i = 0; i < etcd_kv_response_len(found); i++) printf("  %s\n", etcd_kv_value(etcd_kv_response_get(found, i), NULL));
    etcd_kv_response_free(found);
    etcd_kv_get_options_free(prefix);
}

int main(void)
{
    static const char key[] = "/example/web/node-1", address[] = "10.0.0.7:8080";
    etcd_client *client = NULL;
    etcd_registration *registration = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_registration_new(client, key, ETCD_STRLEN, address, ETCD_STRLEN, 30000, &registration, &error), "register", &error);
    /* Optional: without the wait, a service also starts while etcd is down. */
    must(etcd_registration_wait(registration, NULL, &error), "wait", &error);
    list_instances(client);

    must(etcd_registration_close(registration, NULL, &error), "unregister", &error);
    etcd_registration_free(registration);
    list_instances(client);

    must(etcd_client_close(client, 30000, &error), "close", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
