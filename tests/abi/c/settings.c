/* Settings by name: refusals, the description, and what the environment adds. */
#include "refused.h"

static etcd_status set(etcd_config *config, const char *name, const char *value)
{
    return etcd_config_set(config, name, value, ETCD_STRLEN, &error);
}

static int describes(const etcd_config *config, const char *part)
{
    char *text = NULL;
    if (etcd_config_describe(config, &text, NULL) != ETCD_OK) bail_out("no description");
    int found = strstr(text, part) != NULL;
    etcd_string_free(text);
    return found;
}

/* A prefix of keys may have any bytes, so only its length makes it bad. A certificate and its key are checked with the client. */
static void test_every_name_refuses_a_bad_value(void)
{
    enum { TOO_LONG = 100000 };
    char *bad = calloc(TOO_LONG, 1);
    etcd_strings *names = NULL;

    if (bad == NULL) bail_out("no memory");
    memcpy(bad, "hunter2", sizeof "hunter2");
    FINE(etcd_config_names(&names, &error));
    CHECK(etcd_strings_len(names) > 30, "there are %zu names", etcd_strings_len(names));
    for (size_t i = 0; i < etcd_strings_len(names); i++) {
        const char *name = etcd_strings_get(names, i);
        int is_checked_later = strcmp(name, "cert_pem") == 0 || strcmp(name, "key_pem") == 0;
        etcd_config *config = etcd_config_new();
        etcd_client *client = NULL;
        etcd_status status = etcd_config_set(config, name, bad, is_checked_later ? 7 : TOO_LONG, &error);
        if (is_checked_later && status == ETCD_OK) status = etcd_client_new(config, &client, &error);
        const char *message = error == NULL ? "" : etcd_error_message(error);
        CHECK(status == ETCD_ERR_INVALID_ARGUMENT && (is_checked_later || strstr(message, name)) && !strstr(message, "hunter2"),
              "%s is refused: %s", name, message);
        etcd_error_free(error);
        error = NULL;
        etcd_client_free(client);
        etcd_config_free(config);
    }
    etcd_strings_free(names);
    free(bad);
}

static void test_refusals(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;

    REFUSED("request_timeout", set(config, "reqest_timeout", "3s"));
    REFUSED("name", set(config, NULL, "3s"));
    REFUSED("value", etcd_config_set(config, "request_timeout", NULL, 2, &error));
    REFUSED("text", etcd_config_describe(config, NULL, &error));
    FINE(etcd_config_set(config, "request_timeout", "3s and more", 2, &error));
    REFUSED("500ms", set(config, "request_timeout", "5"));
    HARMLESS(describes(config, "request_timeout = 3s\n"));

    /* A client with the default endpoint could reach another cluster than was meant. */
    REFUSED("endpoints", set(config, "endpoints", "bad:port"));
    REFUSED("bad:", etcd_client_new(config, &client, &error));
    FINE(set(config, "endpoints", getenv("ETCD_ENDPOINTS")));
    FINE(etcd_client_new(config, &client, &error));
    HARMLESS(etcd_client_request_timeout_ms(client) == 3000);
    etcd_client_free(client);
    etcd_config_free(config);
}

/* The line must be new, so that a default cannot pass for the setter's work. */
#define SETS(line, setter, value)                                                       \
    do {                                                                                \
        etcd_config *config = etcd_config_new();                                        \
        int was_there = describes(config, (line));                                      \
        FINE(setter(config, (value)));                                                  \
        CHECK(!was_there && describes(config, (line)), "%s has its effect", #setter);   \
        etcd_config_free(config);                                                       \
    } while (0)

static void test_each_setter_changes_its_own_setting(void)
{
    SETS("cluster_id = fedcba9876543210\n", etcd_config_set_cluster_id, 0xfedcba9876543210);
    SETS("max_mirror_age = 7s\n", etcd_config_set_max_mirror_age_ms, 7000);
    SETS("new_keys_as_set = true\n", etcd_config_set_new_keys_as_set, 1);
    SETS("operation_label = true\n", etcd_config_set_operation_label, 1);
    SETS("quorum_reads = false\n", etcd_config_set_quorum_reads, 0);
    SETS("refuse_isolated = true\n", etcd_config_set_refuse_isolated, 1);
    SETS("resend_sets = true\n", etcd_config_set_resend_sets, 1);
    SETS("system_roots = false\n", etcd_config_set_system_roots, 0);
}

static void test_a_setting_reaches_etcd(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL, *plain = test_client();
    etcd_kv_response *response = NULL;

    FINE(set(config, "endpoints", getenv("ETCD_ENDPOINTS")));
    FINE(set(config, "request_timeout", "1m"));
    FINE(set(config, "namespace", test_key("A, ")));
    FINE(etcd_client_new(config, &client, &error));
    HARMLESS(etcd_client_request_timeout_ms(client) == 60000);
    HARMLESS(kv_round_trip(client, "k", "v"));
    FINE(etcd_kv_get(plain, NULL, test_key("A, k"), ETCD_STRLEN, NULL, &response, &error));
    CHECK(etcd_kv_response_len(response) == 1, "the namespace is taken exactly as it is");
    etcd_kv_response_free(response);
    remove_test_kvs(plain);
    etcd_client_free(plain);
    etcd_client_free(client);
    etcd_config_free(config);
}

static void test_filling_from_the_environment(void)
{
    etcd_config *config = etcd_config_new();

    setenv("ETCDCTL_ENDPOINTS", "127.0.0.1:1", 1);
    setenv("ETCDCTL_DIAL_TIMEOUT", "7s", 1);
    setenv("ETCDCTL_COMMAND_TIMEOUT", "soon", 1);
    setenv("ETCDCTL_USER", "ann:secret", 1);
    REFUSED("ETCDCTL_COMMAND_TIMEOUT", etcd_config_fill_from_env(config, NULL, &error));
    etcd_config_free(config);

    /* A value that equals the default counts as set, and its variable is not even read. */
    config = etcd_config_new();
    FINE(etcd_config_set_request_timeout_ms(config, 5000));
    FINE(set(config, "username", "bob"));
    FINE(etcd_config_fill_from_env(config, NULL, &error));
    HARMLESS(describes(config, "request_timeout = 5s\n") && describes(config, "username = bob\n"));
    HARMLESS(describes(config, "connect_timeout = 7s\n") && describes(config, "endpoints = http://127.0.0.1:1\n"));
    FINE(set(config, "endpoints", "127.0.0.1:2"));
    FINE(etcd_config_fill_from_env(config, NULL, &error));
    HARMLESS(describes(config, "endpoints = http://127.0.0.1:2\n"));
    etcd_config_free(config);
}

int main(void)
{
    if (getenv("ETCD_ENDPOINTS") == NULL) bail_out("ETCD_ENDPOINTS is not set");
    test_every_name_refuses_a_bad_value();
    test_refusals();
    test_each_setter_changes_its_own_setting();
    test_a_setting_reaches_etcd();
    test_filling_from_the_environment();
    return checks_done();
}
