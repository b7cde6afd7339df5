/* store KEY [VALUE]: sets KEY if there is a VALUE, then prints its value. Uses only the API of 0.1.0. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_response *got = NULL;
    etcd_error *error = NULL;

    etcd_status status = etcd_config_add_endpoint(config, getenv("ETCD_ENDPOINTS"));
    if (status == ETCD_OK) status = etcd_client_new(config, &client, &error);
    if (status == ETCD_OK && argc > 2) status = etcd_keys_set(client, NULL, argv[1], argv[2], ETCD_STRLEN, NULL, NULL, &error);
    if (status == ETCD_OK) status = etcd_keys_get(client, NULL, argv[1], NULL, &got, &error);
    if (status == ETCD_OK) puts(etcd_node_value(etcd_response_node(got), NULL));
    else fprintf(stderr, "%s\n", error ? etcd_error_message(error) : etcd_status_name(status));

    etcd_error_free(error);
    etcd_response_free(got);
    etcd_client_free(client);
    etcd_config_free(config);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
