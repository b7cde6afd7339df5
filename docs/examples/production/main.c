/* A client for a service in production. The endpoints, TLS and the user come from etcdctl's variables. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

static void write_log(void *user_data, etcd_log_level level, const char *message)
{
    (void)user_data;
    fprintf(stderr, "etcd %s: %s\n", level <= ETCD_LOG_WARN ? "warning" : "info", message);
}

static etcd_status new_client(etcd_client **client, etcd_error **error)
{
    const char *cluster_id = getenv("SHOP_CLUSTER_ID");

    etcd_config *config = etcd_config_new();
    etcd_config_set_wait_for_ready(config, 1);
    etcd_config_set_request_timeout_ms(config, 10000);
    etcd_config_set_selection_mode(config, ETCD_SELECT_BALANCED);
    etcd_config_set_receipts(config, "shop-receipts/", ETCD_STRLEN);
    etcd_config_set_log(config, ETCD_LOG_INFO, write_log, NULL, NULL);
    etcd_status status = etcd_config_set(config, "cluster_id", cluster_id ? cluster_id : "0", ETCD_STRLEN, error);
    if (status == ETCD_OK) status = etcd_config_fill_from_env(config, NULL, error); /* endpoints, TLS, user */
    if (status == ETCD_OK) status = etcd_client_new(config, client, error);
    etcd_config_free(config);
    return status;
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    etcd_status status = new_client(&client, &error);

    etcd_context *start = etcd_context_with_timeout_ms(NULL, 60000); /* the first call waits for etcd */
    if (status == ETCD_OK)
        status = etcd_kv_put(client, start, "shop/version", ETCD_STRLEN, "1.4", ETCD_STRLEN, NULL, NULL, &error);
    etcd_context_free(start);
    if (status == ETCD_OK) puts("ready"); /* the service runs here */

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_client_close(client, 5000, NULL); /* releases locks and registrations */
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
