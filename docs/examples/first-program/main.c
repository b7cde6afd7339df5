/* Writes two keys, and reads all keys with their prefix. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_response *result = NULL;
    etcd_error *error = NULL;

    etcd_config *config = etcd_config_new();
    etcd_config_set_wait_for_ready(config, 1); /* etcd may still be starting */
    etcd_status status = etcd_config_read_env(config, NULL, &error);
    if (status == ETCD_OK) status = etcd_client_new(config, &client, &error);
    etcd_config_free(config);

    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "hello/en", ETCD_STRLEN, "Hello", ETCD_STRLEN, NULL, NULL, &error);
    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "hello/de", ETCD_STRLEN, "Hallo", ETCD_STRLEN, NULL, NULL, &error);

    etcd_kv_get_options *prefix = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(prefix, 1);
    if (status == ETCD_OK) status = etcd_kv_get(client, NULL, "hello/", ETCD_STRLEN, prefix, &result, &error);
    for (size_t i = 0; i < etcd_kv_response_len(result); i++) {
        const etcd_kv *kv = etcd_kv_response_get(result, i);
        printf("%s = %s\n", etcd_kv_key(kv, NULL), etcd_kv_value(kv, NULL));
    }

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_kv_response_free(result);
    etcd_kv_get_options_free(prefix);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
