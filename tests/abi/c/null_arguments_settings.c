/* The environment, receipts, credentials and hooks with NULL arguments, on live objects. */
#include "refused.h"

static void test_environment(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    char *value = NULL;
    HARMLESS(etcd_config_read_env(config, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_client_from_env(&client, NULL) == ETCD_OK);
    REFUSED("value", etcd_env_variable("ETCD_ENDPOINTS", NULL, &error));
    HARMLESS(etcd_env_variable("ETCD_ENDPOINTS", &value, NULL) == ETCD_OK && value != NULL);
    etcd_string_free(value);
    etcd_client_free(client);
    etcd_config_free(config);
}

static void test_setters(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    HARMLESS(etcd_config_set_token(config, NULL) == ETCD_OK);
    INVALID(etcd_config_set_receipts(config, NULL, 1));
    REFUSED("receipts", etcd_client_new(config, &client, &error));
    FINE(etcd_config_set_receipts(config, NULL, 0));
    FINE(etcd_config_set_log_on_queue(config, ETCD_LOG_WARN, NULL, NULL, NULL, NULL));
    FINE(etcd_config_set_hook(config, NULL, NULL, NULL, NULL));

    FINE(etcd_client_new(config, &client, &error));
    FINE(etcd_client_set_credentials(client, "u", NULL, &error));
    FINE(etcd_client_set_credentials(client, NULL, NULL, &error));
    etcd_client_free(client);
    etcd_config_free(config);
}

static void pass_null(void *runs, etcd_call *call)
{
    ++*(int *)runs;
    INVALID(etcd_call_set_traceparent(call, NULL));
    HARMLESS(etcd_call_set_data(call, NULL) == ETCD_OK && etcd_call_data(call) == NULL);
}

static void test_half_a_hook(etcd_hook_fn before, etcd_hook_fn after)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    int runs = 0;
    FINE(etcd_config_set_request_timeout_ms(config, 60000));
    FINE(etcd_config_read_env(config, NULL, &error));
    FINE(etcd_config_set_hook(config, before, after, &runs, NULL));
    FINE(etcd_client_new(config, &client, &error));
    FINE(etcd_kv_get(client, NULL, test_key("none"), ETCD_STRLEN, NULL, NULL, &error));
    HARMLESS(runs == 1);
    etcd_client_free(client);
    etcd_config_free(config);
}

int main(void)
{
    if (getenv("ETCD_ENDPOINTS") == NULL) bail_out("ETCD_ENDPOINTS is not set");
    test_environment();
    test_setters();
    test_half_a_hook(pass_null, NULL);
    test_half_a_hook(NULL, pass_null);
    return checks_done();
}
