/* Sets /foo to bar and reads it back, with the v3 API. ETCDCTL_ENDPOINTS or ETCD_ENDPOINTS says where the cluster is. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_response *got = NULL;
    etcd_error *error = NULL;

    etcd_status status = etcd_client_from_env(&client, &error);
    if (status == ETCD_OK) status = etcd_kv_put(client, NULL, "/foo", ETCD_STRLEN, "bar", ETCD_STRLEN, NULL, NULL, &error);
    if (status == ETCD_OK) status = etcd_kv_get(client, NULL, "/foo", ETCD_STRLEN, NULL, &got, &error);
    if (status != ETCD_OK) fprintf(stderr, "%s: %s\n", etcd_status_name(status), etcd_error_message(error));

    const etcd_kv *kv = etcd_kv_response_get(got, 0); /* NULL if there is no such key */
    if (kv != NULL) printf("The key %s has the value %s\n", etcd_kv_key(kv, NULL), etcd_kv_value(kv, NULL));

    etcd_error_free(error);
    etcd_kv_response_free(got);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
