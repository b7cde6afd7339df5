/* Sets /foo to bar and reads it back, with the keys API. ETCDCTL_ENDPOINTS or ETCD_ENDPOINTS says where the cluster is. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_response *got = NULL;
    etcd_error *error = NULL;

    etcd_config_set_header_timeout_ms(config, 1000); /* fail fast if an endpoint is unavailable */
    etcd_status status = etcd_config_read_env(config, NULL, &error); /* endpoints, TLS and login */
    if (status == ETCD_OK) status = etcd_client_new(config, &client, &error);
    if (status == ETCD_OK) status = etcd_keys_set(client, NULL, "/foo", "bar", ETCD_STRLEN, NULL, NULL, &error);
    if (status == ETCD_OK) status = etcd_keys_get(client, NULL, "/foo", NULL, &got, &error);

    if (status == ETCD_OK) {
        const etcd_node *node = etcd_response_node(got);
        printf("The key %s has the value %s\n", etcd_node_key(node, NULL), etcd_node_value(node, NULL));
    } else if (etcd_error_is_canceled(error) || etcd_error_is_deadline(error)) {
        fprintf(stderr, "Context error: %s\n", etcd_error_message(error));
    } else if (etcd_error_is_cluster(error)) {
        fprintf(stderr, "Cluster error: every endpoint failed\n");
        for (size_t i = 0; i < etcd_error_list_len(error); i++) {
            const etcd_error *cause = etcd_error_list_get(error, i);
            fprintf(stderr, "  %s\n", etcd_error_message(cause));
        }
    } else { /* a response error, or a bad setting */
        fprintf(stderr, "%s: %s\n", etcd_status_name(status), etcd_error_message(error));
    }

    etcd_error_free(error);
    etcd_response_free(got);
    etcd_client_free(client);
    etcd_config_free(config);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
