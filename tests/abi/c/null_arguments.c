/* Every exported function with NULL in each of its pointer parameters, one at a time: never a crash, but
 * ETCD_ERR_INVALID_ARGUMENT with a message that names the parameter, or the harmless answer that the header promises.
 * scripts/generate/c-tests writes null_calls.h, with NULL as each function's object and as each input of a client's call.
 * The other cases are here and in null_arguments_*.c. */
#include "null_calls.h"
#include "refused.h"

static void log_nothing(void *user_data, etcd_log_level level, const char *message)
{
    (void)user_data;
    (void)level;
    (void)message;
}

static void test_config(void)
{
    etcd_config *config = etcd_config_new();

    INVALID(etcd_config_add_endpoint(config, NULL));
    HARMLESS(etcd_config_set_credentials(config, "user", NULL) == ETCD_OK);
    INVALID(etcd_config_set_credentials(config, NULL, "password"));
    HARMLESS(etcd_config_set_credentials(config, NULL, NULL) == ETCD_OK);
    INVALID(etcd_config_set_keys_prefix(config, NULL));
    INVALID(etcd_config_set_v3_root(config, NULL));
    HARMLESS(etcd_config_set_proxy(config, NULL) == ETCD_OK);
    INVALID(etcd_config_add_ca_file(config, NULL));
    INVALID(etcd_config_add_ca_pem(config, NULL, 0));
    INVALID(etcd_config_add_ca_pem(config, NULL, 3));
    INVALID(etcd_config_set_client_cert_files(config, NULL, "/key.pem"));
    HARMLESS(etcd_config_set_client_cert_files(config, NULL, NULL) == ETCD_OK);
    INVALID(etcd_config_set_client_cert_pem(config, NULL, 4, "key", 3));
    INVALID(etcd_config_set_client_cert_pem(config, "cert", 4, NULL, 3));
    HARMLESS(etcd_config_set_server_name(config, NULL) == ETCD_OK);
    HARMLESS(etcd_config_set_log(config, ETCD_LOG_WARN, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_config_set_log(config, ETCD_LOG_WARN, log_nothing, NULL, NULL) == ETCD_OK);
    etcd_config_free(config);
}

static void test_context(void)
{
    etcd_context *context = etcd_context_new(NULL);
    HARMLESS(etcd_context_status(context) == ETCD_OK);
    etcd_context_free(context);
    context = etcd_context_with_timeout_ms(NULL, 60000);
    HARMLESS(etcd_context_status(context) == ETCD_OK);
    etcd_context_free(context);
}

static void test_discovery(void)
{
    etcd_strings *servers = etcd_strings_new();
    etcd_strings *endpoints = NULL;

    REFUSED("domain", etcd_discover_srv(NULL, NULL, NULL, &endpoints, &error));
    REFUSED("endpoints", etcd_discover_srv(NULL, "x.invalid", NULL, NULL, &error));
    INVALID(etcd_discover_srv(NULL, "", "", &endpoints, NULL));
    REFUSED("name_servers", etcd_discover_srv_at(NULL, NULL, "x.invalid", NULL, &endpoints, &error));
    REFUSED("name_servers", etcd_discover_srv_at(NULL, servers, "x.invalid", NULL, &endpoints, &error));
    etcd_strings_add(servers, "127.0.0.1:1");
    REFUSED("domain", etcd_discover_srv_at(NULL, servers, NULL, NULL, &endpoints, &error));
    REFUSED("endpoints", etcd_discover_srv_at(NULL, servers, "x.invalid", NULL, NULL, &error));
    HARMLESS(etcd_discover_srv_at(NULL, servers, "x.invalid", NULL, &endpoints, NULL) == ETCD_ERR_DNS);
    HARMLESS(endpoints == NULL);
    etcd_strings_free(servers);
}

static void test_client_functions(etcd_client *client)
{
    etcd_config *config = etcd_config_new();
    etcd_client *made = NULL;
    etcd_strings *endpoints = NULL;
    etcd_server_version *version = NULL;
    bool healthy = false;
    char *json = NULL;
    size_t len = 1;

    FINE(etcd_client_new(NULL, &made, &error));
    etcd_client_free(made);
    REFUSED("client", etcd_client_new(config, NULL, &error));
    INVALID(etcd_client_new(config, NULL, NULL));
    HARMLESS(etcd_client_new(config, &made, NULL) == ETCD_OK);
    etcd_config_free(config);

    HARMLESS(etcd_client_close(made, 0, NULL) == ETCD_OK);
    etcd_client_free(made);

    REFUSED("endpoints", etcd_client_endpoints(client, NULL, &error));
    HARMLESS(etcd_client_endpoints(client, &endpoints, NULL) == ETCD_OK);
    HARMLESS(etcd_client_set_endpoints(client, endpoints, NULL) == ETCD_OK);
    etcd_strings_free(endpoints);

    etcd_client_sync(client, NULL, NULL);
    REFUSED("interval_ms", etcd_client_auto_sync(client, NULL, 0, &error));
    INVALID(etcd_client_auto_sync(client, NULL, -1, NULL));
    REFUSED("interval_ms", etcd_client_start_auto_sync(client, 0, &error));
    INVALID(etcd_client_start_auto_sync(client, -1, NULL));
    HARMLESS(etcd_client_stop_auto_sync(client) == ETCD_OK);

    REFUSED("healthy", etcd_client_health(client, NULL, NULL, NULL, &error));
    etcd_client_health(client, NULL, NULL, &healthy, NULL);
    REFUSED("json", etcd_client_stats(client, NULL, "self", NULL, &len, &error));
    HARMLESS(len == 0);
    etcd_client_stats(client, NULL, "self", &json, NULL, NULL);
    etcd_string_free(json);

    REFUSED("version", etcd_client_version(client, NULL, NULL, &error));
    HARMLESS(etcd_client_version(client, NULL, &version, NULL) == ETCD_OK);
    etcd_server_version_free(version);
}

static void test_keys_functions(etcd_client *client)
{
    const char *key = test_key("null");

    /* Context, options, response and error may be NULL. */
    HARMLESS(etcd_keys_create(client, NULL, key, NULL, 0, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_keys_update(client, NULL, key, NULL, 0, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_keys_set(client, NULL, key, NULL, 0, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_keys_get(client, NULL, key, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_keys_delete(client, NULL, key, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_keys_create_in_order(client, NULL, key, NULL, 0, NULL, NULL, NULL) == ETCD_OK);
    HARMLESS(etcd_keys_get(client, NULL, test_key("missing"), NULL, NULL, NULL) == ETCD_ERR_API);
}

static void test_options(void)
{
    etcd_set_options *set = etcd_set_options_new();
    etcd_delete_options *delete = etcd_delete_options_new();

    INVALID(etcd_set_options_set_prev_value(set, NULL, 1));
    INVALID(etcd_set_options_set_prev_value(set, NULL, ETCD_STRLEN));
    INVALID(etcd_delete_options_set_prev_value(delete, NULL, 1));
    etcd_set_options_free(set);
    etcd_delete_options_free(delete);
}

static void test_response_and_node(etcd_client *client)
{
    etcd_response *response = NULL;
    const etcd_node *node;
    int64_t seconds = 77;
    int32_t nanoseconds = 77;

    FINE(etcd_keys_set(client, NULL, test_key("node"), "v", 1, NULL, &response, &error));
    node = etcd_response_node(response);
    HARMLESS(etcd_response_json(response, NULL) != NULL);
    HARMLESS(etcd_node_key(node, NULL) != NULL);
    HARMLESS(etcd_node_value(node, NULL) != NULL);
    HARMLESS(!etcd_node_expiration(node, NULL, &nanoseconds));
    HARMLESS(!etcd_node_expiration(node, &seconds, NULL));
    etcd_response_free(response);
}

/* Calls that a NULL error object lets fail quietly: the client's endpoint has no listener, so nothing changes. */
static void test_members(etcd_client *client)
{
    etcd_client *nobody = client_of("http://127.0.0.1:1");
    etcd_members *members = NULL;
    etcd_strings *urls = etcd_strings_new();
    const etcd_member *member;

    HARMLESS(etcd_strings_add(urls, "http://127.0.0.1:1") == ETCD_OK);
    REFUSED("members", etcd_members_list(client, NULL, NULL, &error));
    HARMLESS(etcd_members_add(nobody, NULL, "http://127.0.0.1:1", NULL, NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_members_remove(nobody, NULL, "1", NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_members_update(nobody, NULL, "1", urls, NULL) == ETCD_ERR_CLUSTER);
    REFUSED("leader", etcd_members_leader(client, NULL, NULL, &error));
    HARMLESS(etcd_members_leader(client, NULL, &members, NULL) == ETCD_OK);
    etcd_members_free(members);
    HARMLESS(etcd_members_list(client, NULL, &members, NULL) == ETCD_OK);

    member = etcd_members_get(members, 0);
    HARMLESS(etcd_members_get(members, SIZE_MAX) == NULL);
    HARMLESS(member != NULL && etcd_strings_len(etcd_member_peer_urls(member)) > 0);
    etcd_members_free(members);
    etcd_strings_free(urls);
    etcd_client_free(nobody);
}

static void test_auth(etcd_client *client)
{
    etcd_client *nobody = client_of("http://127.0.0.1:1");
    etcd_strings *list = NULL;
    etcd_strings *names = etcd_strings_new();
    bool enabled = true;

    HARMLESS(etcd_strings_add(names, "/a") == ETCD_OK);
    HARMLESS(etcd_auth_enable(nobody, NULL, NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_auth_disable(nobody, NULL, NULL) == ETCD_ERR_CLUSTER);
    REFUSED("enabled", etcd_auth_status(client, NULL, NULL, &error));
    HARMLESS(etcd_auth_status(client, NULL, &enabled, NULL) == ETCD_OK);

    HARMLESS(etcd_auth_user_add(nobody, NULL, "u", "p", NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_auth_user_change_password(nobody, NULL, "u", "p", NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_auth_user_remove(nobody, NULL, "u", NULL) == ETCD_ERR_CLUSTER);
    REFUSED("roles", etcd_auth_user_get(client, NULL, "u", NULL, &error));
    HARMLESS(etcd_auth_user_get(nobody, NULL, "u", &list, NULL) == ETCD_ERR_CLUSTER && list == NULL);
    REFUSED("users", etcd_auth_user_list(client, NULL, NULL, &error));
    HARMLESS(etcd_auth_user_list(nobody, NULL, &list, NULL) == ETCD_ERR_CLUSTER && list == NULL);
    HARMLESS(etcd_auth_user_grant(nobody, NULL, "u", names, NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_auth_user_revoke(nobody, NULL, "u", names, NULL) == ETCD_ERR_CLUSTER);

    HARMLESS(etcd_auth_role_add(nobody, NULL, "r", NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_auth_role_remove(nobody, NULL, "r", NULL) == ETCD_ERR_CLUSTER);
    HARMLESS(etcd_auth_role_get(client, NULL, "root", NULL, &list, NULL) == ETCD_OK && etcd_strings_len(list) == 1);
    etcd_strings_free(list);
    HARMLESS(etcd_auth_role_get(client, NULL, "root", &list, NULL, NULL) == ETCD_OK && etcd_strings_len(list) == 1);
    etcd_strings_free(list);
    HARMLESS(etcd_auth_role_get(client, NULL, "root", NULL, NULL, NULL) == ETCD_OK);
    REFUSED("roles", etcd_auth_role_list(client, NULL, NULL, &error));
    HARMLESS(etcd_auth_role_list(client, NULL, &list, NULL) == ETCD_OK && etcd_strings_len(list) > 0);
    etcd_strings_free(list);
    REFUSED("permission", etcd_auth_role_grant_kv(client, NULL, "r", names, 3, &error));
    HARMLESS(etcd_auth_role_grant_kv(nobody, NULL, "r", names, ETCD_READ, NULL) == ETCD_ERR_CLUSTER);
    REFUSED("permission", etcd_auth_role_revoke_kv(client, NULL, "r", names, -1, &error));
    HARMLESS(etcd_auth_role_revoke_kv(nobody, NULL, "r", names, ETCD_READ, NULL) == ETCD_ERR_CLUSTER);
    etcd_strings_free(names);
    etcd_client_free(nobody);
}

static void test_strings(void)
{
    etcd_strings *list = etcd_strings_new();
    INVALID(etcd_strings_add(list, NULL));
    INVALID(etcd_strings_add(list, "\xff"));
    HARMLESS(etcd_strings_len(list) == 0);
    HARMLESS(etcd_strings_get(list, 0) == NULL);
    HARMLESS(etcd_strings_add(list, "text") == ETCD_OK && strcmp(etcd_strings_get(list, 0), "text") == 0);
    HARMLESS(etcd_strings_get(list, 1) == NULL);
    HARMLESS(etcd_strings_get(list, SIZE_MAX) == NULL);
    etcd_strings_free(list);
}

static void test_watcher(etcd_client *client)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_context *passed = etcd_context_with_timeout_ms(NULL, 0);
    etcd_response *event = NULL;

    INVALID(etcd_watcher_options_set_idle_timeout_ms(options, -1));
    REFUSED("watcher", etcd_watcher_new(client, "/a", options, NULL, &error));
    FINE(etcd_watcher_new(client, "/a", NULL, &watcher, &error));
    HARMLESS(etcd_watcher_next(watcher, passed, NULL, &error) == ETCD_ERR_DEADLINE_EXCEEDED);
    etcd_error_free(error);
    error = NULL;
    HARMLESS(etcd_watcher_next(watcher, passed, &event, NULL) == ETCD_ERR_DEADLINE_EXCEEDED && event == NULL);
    INVALID(etcd_watcher_stop(watcher, -1));
    HARMLESS(etcd_watcher_stop(watcher, 0) == ETCD_OK && etcd_watcher_stop(watcher, 0) == ETCD_OK);
    HARMLESS(etcd_watcher_next(watcher, NULL, &event, NULL) == ETCD_ERR_CLOSED && event == NULL);
    etcd_watcher_free(watcher);
    etcd_context_free(passed);
    etcd_watcher_options_free(options);
}

/* A handle of another type is a wrong argument too, and not memory to be read as something else. */
static void test_other_types(etcd_client *client)
{
    etcd_config *config = etcd_config_new();
    etcd_strings *list = etcd_strings_new();
    etcd_client *made = NULL;

    REFUSED("client", etcd_keys_get((etcd_client *)(void *)config, NULL, "/a", NULL, NULL, &error));
    REFUSED("context", etcd_keys_get(client, (etcd_context *)(void *)config, "/a", NULL, NULL, &error));
    REFUSED("options", etcd_keys_get(client, NULL, "/a", (etcd_get_options *)(void *)config, NULL, &error));
    REFUSED("config", etcd_client_new((etcd_config *)(void *)list, &made, &error));
    REFUSED("endpoints", etcd_client_set_endpoints(client, (etcd_strings *)(void *)config, &error));
    INVALID(etcd_strings_add((etcd_strings *)(void *)config, "text"));
    etcd_config_free((etcd_config *)(void *)list);
    HARMLESS(etcd_strings_len(list) == 0);
    etcd_strings_free(list);
    etcd_config_free(config);
}

int main(void)
{
    etcd_client *client = test_client();
    test_every_function(client);
    test_config();
    test_context();
    test_discovery();
    test_client_functions(client);
    test_keys_functions(client);
    test_options();
    test_response_and_node(client);
    test_watcher(client);
    test_members(client);
    test_auth(client);
    test_strings();
    test_other_types(client);
    remove_test_keys(client);
    close_and_free(client);
    return checks_done();
}
