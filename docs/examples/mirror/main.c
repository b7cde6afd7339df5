/* Reads a setting from memory, before and after it changes. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

static etcd_status print_host(etcd_mirror *mirror, etcd_error **error)
{
    etcd_kv_response *result = NULL;
    etcd_status status = etcd_mirror_get(mirror, "settings/host", ETCD_STRLEN, NULL, &result, error);
    const etcd_kv *host = etcd_kv_response_get(result, 0);
    if (host != NULL) printf("host: %s\n", etcd_kv_value(host, NULL));
    etcd_kv_response_free(result);
    return status;
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_mirror *mirror = NULL;
    etcd_kv_response *written = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_client_from_env(&client, &error);
    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "settings/host", ETCD_STRLEN, "db1", ETCD_STRLEN, NULL, NULL, &error);

    etcd_context *start = etcd_context_with_timeout_ms(NULL, 10000);
    if (status == ETCD_OK) status = etcd_mirror_new(client, "settings/", ETCD_STRLEN, &mirror, &error);
    if (status == ETCD_OK) status = etcd_mirror_wait(mirror, start, 0, &error); /* for the first state */
    etcd_context_free(start);
    if (status == ETCD_OK) status = print_host(mirror, &error); /* calls etcd_mirror_get */

    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "settings/host", ETCD_STRLEN, "db2", ETCD_STRLEN, NULL, &written, &error);
    if (status == ETCD_OK) status = etcd_mirror_wait(mirror, NULL, etcd_kv_response_revision(written), &error);
    if (status == ETCD_OK) status = print_host(mirror, &error);

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_kv_response_free(written);
    etcd_mirror_free(mirror);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
