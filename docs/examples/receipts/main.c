/* Takes a job out of the store. With receipts, a lost response does not leave it in doubt who has got the job. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_response *result = NULL;
    etcd_error *error = NULL;

    etcd_config *config = etcd_config_new();
    etcd_config_set_receipts(config, "receipts/", ETCD_STRLEN); /* they are receipts/etcd-receipt/... */
    etcd_status status = etcd_config_read_env(config, NULL, &error);
    if (status == ETCD_OK) status = etcd_client_new(config, &client, &error);
    etcd_config_free(config);

    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "queue/7", ETCD_STRLEN, "new", ETCD_STRLEN, NULL, NULL, &error);
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 30000); /* outlasts an election */
    if (status == ETCD_OK) status = etcd_kv_delete(client, context, "queue/7", ETCD_STRLEN, NULL, &result, &error);
    if (status == ETCD_OK) printf("jobs taken: %lld\n", (long long)etcd_kv_response_count(result));

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_kv_response_free(result);
    etcd_context_free(context);
    etcd_client_close(client, 2000, NULL); /* removes the receipts */
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
