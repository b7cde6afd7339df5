#define _POSIX_C_SOURCE 200809L

#include "client.h"

#include "../output.h"
#include "../password.h"
#include "errors.h"
#include "text.h"

#include <stdlib.h>
#include <string.h>

enum { DIAL_TIMEOUT_MS = 2000, COMMAND_TIMEOUT_MS = 5000, CLOSE_TIMEOUT_MS = 5000 };

static const struct command_line *settings;
static etcd_client *shared_client;
static char *typed_password;

void configure_client(const struct command_line *line)
{
    settings = line;
}

static void accept_flag(enum flag flag, etcd_status status)
{
    if (status != ETCD_OK) fail(CTL_BAD_ARGUMENTS, "--%s: %s", flag_descriptions[flag].name, etcd_status_text(status));
}

char *endpoint_url(const char *endpoint)
{
    bool has_tls = settings->flags[CACERT] || settings->flags[CERT] || is_off(settings, INSECURE_TRANSPORT) || is_on(settings, SKIP_VERIFY);
    const char *scheme = strstr(endpoint, "://") ? "" : has_tls ? "https://" : "http://";
    return text_printf("%s%s%s", scheme, *endpoint == ':' ? "localhost" : "", endpoint);
}

static etcd_strings *discovered_endpoints(void)
{
    etcd_strings *found = NULL, *accepted = etcd_strings_new();
    etcd_error *error = NULL;

    check(etcd_discover_srv(NULL, settings->flags[DISCOVERY_SRV], settings->flags[DISCOVERY_SRV_NAME], &found, &error), &error);
    for (size_t i = 0; i < etcd_strings_len(found); i++) {
        const char *url = etcd_strings_get(found, i);
        if (starts_with(url, "https://") || !is_off(settings, INSECURE_DISCOVERY)) add_string(accepted, url);
    }
    etcd_strings_free(found);
    return accepted;
}

static etcd_strings *configured_endpoints(void)
{
    const char *list = settings->flags[ENDPOINTS], *variable = getenv("ETCD_ENDPOINTS");
    if (!list) list = variable && *variable ? variable : "127.0.0.1:2379";

    etcd_strings *endpoints = settings->flags[DISCOVERY_SRV] ? discovered_endpoints() : split_at_commas(list);
    if (etcd_strings_len(endpoints) == 0) fail(CTL_BAD_ARGUMENTS, "there is no endpoint: name one with --endpoints");
    for (size_t i = 0; i < etcd_strings_len(endpoints); i++) {
        /* Commands print their endpoints. */
        const char *endpoint = etcd_strings_get(endpoints, i);
        if (strchr(endpoint, '@') && !starts_with(endpoint, "unix")) fail(CTL_BAD_ARGUMENTS, "an endpoint contains a user: use --user");
    }
    return endpoints;
}

static void set_user(etcd_config *config)
{
    char *user = allocated(strdup(settings->flags[USER])), *colon = strchr(user, ':');
    const char *password = settings->flags[PASSWORD];

    if (!password && colon) {
        *colon = '\0';
        password = colon + 1;
    }
    if (!password && !typed_password) typed_password = ask_password(user);
    if (!password && !typed_password) fail(CTL_ERROR, "there is no terminal to ask for the password: set ETCDCTL_PASSWORD");
    accept_flag(USER, etcd_config_set_credentials(config, user, password ? password : typed_password));
    free(user);
}

static void set_tls(etcd_config *config)
{
    const char *const *flags = settings->flags;

    if (flags[CACERT]) accept_flag(CACERT, etcd_config_add_ca_file(config, flags[CACERT]));
    if (flags[KEY] && !flags[CERT]) fail(CTL_BAD_ARGUMENTS, "--key belongs to a --cert, which is missing");
    if (flags[CERT]) accept_flag(CERT, etcd_config_set_client_cert_files(config, flags[CERT], flags[KEY]));
    if (is_on(settings, SKIP_VERIFY)) accept_flag(SKIP_VERIFY, etcd_config_set_insecure_skip_verify(config, 1));
    /* DNS is not authenticated, so the certificate must name the domain that the user gave. */
    if (flags[DISCOVERY_SRV] && is_off(settings, INSECURE_DISCOVERY))
        accept_flag(DISCOVERY_SRV, etcd_config_set_server_name(config, flags[DISCOVERY_SRV]));
}

static void print_log(void *user_data, etcd_log_level level, const char *message)
{
    (void)user_data;
    (void)level;
    flockfile(stderr);
    escaped_text(stderr, message);
    fputc('\n', stderr);
    funlockfile(stderr);
}

/* Frees `endpoints`. */
static etcd_client *new_client(etcd_strings *endpoints)
{
    etcd_config *config = etcd_config_new();
    etcd_client *created = NULL;
    etcd_error *error = NULL;
    int64_t max_response = flag_number(settings, MAX_RECV_BYTES, 0);

    for (size_t i = 0; i < etcd_strings_len(endpoints); i++) {
        char *url = endpoint_url(etcd_strings_get(endpoints, i));
        if (etcd_config_add_endpoint(config, url) != ETCD_OK) fail(CTL_BAD_ARGUMENTS, "'%s' is not the URL of an endpoint", url);
        free(url);
    }
    etcd_strings_free(endpoints);
    etcd_config_set_protocol(config, ETCD_PROTOCOL_V3);
    accept_flag(DIAL_TIMEOUT, etcd_config_set_connect_timeout_ms(config, flag_duration_ms(settings, DIAL_TIMEOUT, DIAL_TIMEOUT_MS)));
    accept_flag(COMMAND_TIMEOUT, etcd_config_set_request_timeout_ms(config, flag_duration_ms(settings, COMMAND_TIMEOUT, COMMAND_TIMEOUT_MS)));
    accept_flag(MAX_RECV_BYTES, etcd_config_set_max_response_bytes(config, max_response ? max_response : INT32_MAX));
    if (is_on(settings, DEBUG_LOG)) accept_flag(DEBUG_LOG, etcd_config_set_log(config, ETCD_LOG_DEBUG, print_log, NULL, NULL));
    set_tls(config);
    if (settings->flags[USER] && *settings->flags[USER]) set_user(config);
    check_as(CTL_BAD_ARGUMENTS, etcd_client_new(config, &created, &error), &error);
    etcd_config_free(config);
    return created;
}

etcd_client *client(void)
{
    if (!shared_client) shared_client = new_client(configured_endpoints());
    return shared_client;
}

etcd_client *client_of_endpoint(const char *endpoint)
{
    etcd_strings *only = etcd_strings_new();
    add_string(only, endpoint);
    return new_client(only);
}

void close_client(void)
{
    /* The command has finished, so an error here is ignored. */
    if (shared_client) etcd_client_close(shared_client, CLOSE_TIMEOUT_MS, NULL);
    etcd_client_free(shared_client);
    if (typed_password) forget_password(typed_password);
}

etcd_strings *chosen_endpoints(void)
{
    if (!is_on(settings, CLUSTER)) return configured_endpoints();

    etcd_strings *endpoints = etcd_strings_new();
    etcd_members *members = NULL;
    etcd_error *error = NULL;

    check(etcd_members_list(client(), NULL, &members, &error), &error);
    for (size_t i = 0; i < etcd_members_len(members); i++) {
        const etcd_strings *urls = etcd_member_client_urls(etcd_members_get(members, i));
        for (size_t k = 0; k < etcd_strings_len(urls); k++) add_string(endpoints, etcd_strings_get(urls, k));
    }
    etcd_members_free(members);
    return endpoints;
}
