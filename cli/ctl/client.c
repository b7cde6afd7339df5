#define _POSIX_C_SOURCE 200809L

#include "client.h"

#include "../connection.h"
#include "../output.h"
#include "../progress.h"
#include "compat.h"
#include "errors.h"
#include "login.h"
#include "text.h"

#include <stdlib.h>
#include <string.h>

enum { DIAL_TIMEOUT_MS = 2000, CLOSE_TIMEOUT_MS = 5000 };

/* It has no scheme, so the TLS flags apply to it. */
static const char default_endpoint[] = "127.0.0.1:2379";

/* The flags that etcd_config_read_env gets, each with etcdctl's exit code for a bad value. */
static const struct {
    enum flag flag;
    int code;
} library_flags[] = {
    {ENDPOINTS, CTL_BAD_ARGUMENTS}, {CACERT, CTL_BAD_ARGUMENTS}, {CERT, CTL_BAD_ARGUMENTS}, {KEY, CTL_BAD_ARGUMENTS},
    {DISCOVERY_SRV, CTL_ERROR}, {DISCOVERY_SRV_NAME, CTL_ERROR}, {INSECURE_DISCOVERY, CTL_ERROR}, {INSECURE_TRANSPORT, CTL_ERROR},
    {SKIP_VERIFY, CTL_ERROR}, {DIAL_TIMEOUT, CTL_ERROR}, {COMMAND_TIMEOUT, CTL_ERROR},
};

enum { LIBRARY_FLAG_COUNT = sizeof library_flags / sizeof library_flags[0] };

static const struct command_line *settings;
static etcd_config *config;
static etcd_client *shared_client;

void configure_client(const struct command_line *line)
{
    settings = line;
}

static void add_flag(etcd_strings *flags, enum flag flag, const char *value)
{
    char *word = text_printf("--%s=%s", flag_descriptions[flag].name, value);
    accept_flag(settings, flag, etcd_strings_add(flags, word));
    free(word);
}

static etcd_strings *given_flags(void)
{
    etcd_strings *flags = etcd_strings_new();

    for (size_t i = 0; i < LIBRARY_FLAG_COUNT; i++) {
        enum flag flag = library_flags[i].flag;
        const char *value = settings->flags[flag];
        if (!value || is_from_variable(settings, flag)) continue;
        bool is_path = flag == CACERT || flag == CERT || flag == KEY;
        /* The library would use the default, and --endpoints=$UNSET must not reach another cluster. */
        if (*value == '\0' && !is_path && flag != DISCOVERY_SRV_NAME)
            fail(library_flags[i].code, "%s needs a value", flag_source(settings, flag));
        add_flag(flags, flag, value);
    }
    /* These hide the variables, because make_config chooses the login by the rules of etcdctl. */
    add_flag(flags, USER, "");
    add_flag(flags, TOKEN, "");
    return flags;
}

/* Exits if `flags` are wrong even without the files and the endpoints, for which etcdctl has another code. It adds to the list. */
static void check_other_flags(etcd_strings *flags)
{
    add_flag(flags, CACERT, "");
    add_flag(flags, CERT, "");
    add_flag(flags, KEY, "");
    add_flag(flags, ENDPOINTS, default_endpoint);
    /* A lookup that finds no endpoint with TLS counts as bad endpoints. */
    if (settings->flags[DISCOVERY_SRV] && is_off(settings, INSECURE_DISCOVERY)) add_flag(flags, INSECURE_DISCOVERY, "true");

    etcd_config *scratch = allocated(etcd_config_new());
    etcd_error *error = NULL;
    etcd_status status = etcd_config_read_env(scratch, flags, &error);
    etcd_config_free(scratch);
    check_as(CTL_ERROR, status, &error);
}

/* Applies `flags`, and the variables of those that it lacks. Frees the list. */
static void read_flags(etcd_strings *flags)
{
    etcd_error *error = NULL;
    etcd_status status = etcd_config_read_env(config, flags, &error);

    if (status == ETCD_ERR_INVALID_ARGUMENT) check_other_flags(flags);
    /* The other statuses are those of a failed lookup. */
    check_as(status == ETCD_ERR_INVALID_ARGUMENT || status == ETCD_ERR_TLS ? CTL_BAD_ARGUMENTS : CTL_ERROR, status, &error);
    etcd_strings_free(flags);
}

/* Commands print endpoints in the spelling and order of the user, which a client does not keep. */
static etcd_strings *written_endpoints(void)
{
    const char *list = settings->flags[ENDPOINTS] ? settings->flags[ENDPOINTS] : read_variable("ETCD_ENDPOINTS");

    return split_list(list ? list : default_endpoint);
}

/* Its password would be printed with the endpoint. */
static void refuse_user_in_endpoint(void)
{
    const char *source = settings->flags[ENDPOINTS] ? flag_source(settings, ENDPOINTS) : "ETCD_ENDPOINTS";
    etcd_strings *endpoints = written_endpoints();

    for (size_t i = 0; i < etcd_strings_len(endpoints); i++) {
        const char *endpoint = etcd_strings_get(endpoints, i);
        if (strchr(endpoint, '@') && !starts_with(endpoint, "unix"))
            fail(CTL_BAD_ARGUMENTS, "%s: an endpoint contains a user: use --user", source);
    }
    etcd_strings_free(endpoints);
}

char *completed_endpoint(const char *endpoint, bool has_tls)
{
    const char *host_end = strrchr(endpoint, ']'), *colon = strchr(host_end ? host_end : endpoint, ':');

    /* The library refuses a host without a scheme or a port, for which etcdctl takes the port of the scheme. */
    if (colon || strstr(endpoint, "://") || *endpoint == '\0') return allocated(strdup(endpoint));
    return text_printf("%s://%s", has_tls ? "https" : "http", endpoint);
}

static bool has_tls_flags(void)
{
    return settings->flags[CACERT] || settings->flags[CERT] || is_off(settings, INSECURE_TRANSPORT) || is_on(settings, SKIP_VERIFY);
}

/* Adds the flag only if it changes the list, so that an error otherwise names the variable. */
static etcd_strings *with_completed_endpoints(etcd_strings *flags)
{
    etcd_strings *written = written_endpoints(), *urls = etcd_strings_new();
    bool has_changed = false;

    for (size_t i = 0; i < etcd_strings_len(written); i++) {
        char *url = completed_endpoint(etcd_strings_get(written, i), has_tls_flags());
        has_changed |= strcmp(url, etcd_strings_get(written, i)) != 0;
        add_string(urls, url);
        free(url);
    }
    char *list = text_joined(urls, ",");
    if (has_changed) add_flag(flags, ENDPOINTS, list);
    free(list);
    etcd_strings_free(urls);
    etcd_strings_free(written);
    return flags;
}

static void print_log(void *user_data, etcd_log_level level, const char *message)
{
    (void)user_data;
    (void)level;
    flockfile(stderr);
    progress_clear();
    escaped_text(stderr, message);
    fputc('\n', stderr);
    funlockfile(stderr);
}

static void set_max_response(etcd_config *created)
{
    const char *text = settings->flags[MAX_RECV_BYTES];
    /* For an empty text the library would take its own default, which is not that of etcdctl. */
    bool is_given = has_text(settings, MAX_RECV_BYTES);

    if (is_given && etcd_config_set(created, "max_response_bytes", text, ETCD_STRLEN, NULL) == ETCD_OK) return;
    /* The library refuses 0, which in etcdctl means the default. */
    int64_t bytes = is_given ? flag_number(settings, MAX_RECV_BYTES, 0) : 0;
    accept_flag(settings, MAX_RECV_BYTES, etcd_config_set_max_response_bytes(created, bytes ? bytes : INT32_MAX));
}

static void set_key_password(etcd_config *created, enum side side)
{
    const char *password = settings->flags[KEY_PASSWORD];
    etcd_error *error = NULL;

    if (!password) return;
    name_key_password(side, flag_source(settings, KEY_PASSWORD));
    check_as(CTL_BAD_ARGUMENTS, etcd_config_set(created, "key_password", password, ETCD_STRLEN, &error), &error);
}

etcd_config *new_config(enum side side)
{
    etcd_config *created = allocated(etcd_config_new());

    etcd_config_set_protocol(created, ETCD_PROTOCOL_V3);
    etcd_config_set_wait_for_ready(created, waits_for_etcd());
    set_max_response(created);
    set_key_password(created, side);
    etcd_config_set_log_language(created, ETCD_LANGUAGE_ETCDC);
    if (is_on(settings, DEBUG_LOG))
        accept_flag(settings, DEBUG_LOG, etcd_config_set_log(created, ETCD_LOG_DEBUG, print_log, NULL, NULL));
    return created;
}

/* The message begins with `label`. */
static void set(const char *name, const char *value, const char *label)
{
    etcd_error *error = NULL;

    if (etcd_config_set(config, name, value, ETCD_STRLEN, &error) == ETCD_OK) return;
    report(label, error);
    exit(CTL_BAD_ARGUMENTS);
}

static void set_token(const char *token)
{
    char *label = text_printf("Error: %s", flag_source(settings, TOKEN));

    set("token", token, label);
    free(label);
}

/* An empty flag would only hide its variable, but for an empty setting the library also wants a scheme on each endpoint. */
static void set_if_empty(const char *name, enum flag flag)
{
    if (settings->flags[flag] && !has_text(settings, flag)) set(name, "", "Error");
}

static bool is_on_command_line(enum flag flag)
{
    return settings->flags[flag] && !is_from_variable(settings, flag);
}

static void refuse_two_clusters(void)
{
    if (is_on_command_line(ENDPOINTS) || is_on_command_line(DISCOVERY_SRV)) return;

    const char *rival = rival_endpoints_variable();
    if (rival) fail(CTL_BAD_ARGUMENTS, TWO_CLUSTERS, rival);
}

static void make_config(void)
{
    /* As everywhere, a flag wins over a variable. */
    bool user_wins = is_from_variable(settings, TOKEN) && is_on_command_line(USER);
    const char *token = user_wins ? NULL : settings->flags[TOKEN];

    refuse_two_clusters();
    config = new_config(SOURCE_SIDE);
    set_if_empty("ca_file", CACERT);
    set_if_empty("cert_file", CERT);
    set_if_empty("key_file", KEY);
    etcd_config_add_endpoint(config, default_endpoint);
    etcd_config_set_connect_timeout_ms(config, DIAL_TIMEOUT_MS);
    if (!settings->flags[DISCOVERY_SRV]) refuse_user_in_endpoint();
    read_flags(with_completed_endpoints(given_flags()));
    if (token && *token) set_token(token);
    else set_login(config, settings, USER, PASSWORD);
}

static etcd_client *new_client(void)
{
    etcd_client *created = NULL;
    etcd_error *error = NULL;

    check_as(CTL_BAD_ARGUMENTS, etcd_client_new(config, &created, &error), &error);
    return created;
}

etcd_client *client(void)
{
    if (!shared_client) {
        make_config();
        shared_client = new_client();
    }
    return shared_client;
}

etcd_client *client_of_endpoint(const char *endpoint)
{
    /* The shared client comes first. Only the endpoints of its configuration change, so a certificate in a pipe is not read again. */
    client();
    char *url = completed_endpoint(endpoint, has_tls_flags());
    set("endpoints", url, "Error");
    free(url);
    return new_client();
}

etcd_status reach_quorum(etcd_client *cluster, etcd_error **error)
{
    etcd_status status = etcd_kv_get(cluster, NULL, "health", ETCD_STRLEN, NULL, NULL, error);

    /* etcd reaches its quorum before it denies a read. */
    if (etcd_error_api_code(*error) != ETCD_API_PERMISSION_DENIED) return status;
    etcd_error_free(*error);
    *error = NULL;
    return ETCD_OK;
}

void close_client(void)
{
    /* The command has finished, so an error here is ignored. */
    if (shared_client) etcd_client_close(shared_client, CLOSE_TIMEOUT_MS, NULL);
    etcd_client_free(shared_client);
    etcd_config_free(config);
}

static etcd_strings *urls_of(etcd_client *owner)
{
    etcd_strings *urls = NULL;
    etcd_error *error = NULL;

    check(etcd_client_endpoints(owner, &urls, &error), &error);
    return urls;
}

char *url_of(etcd_client *member)
{
    etcd_strings *urls = urls_of(member);
    char *url = allocated(strdup(etcd_strings_get(urls, 0)));

    etcd_strings_free(urls);
    return url;
}

etcd_strings *chosen_endpoints(void)
{
    etcd_client *shared = client(); /* this checks the endpoints */
    if (!is_on(settings, CLUSTER)) return settings->flags[DISCOVERY_SRV] ? urls_of(shared) : written_endpoints();

    etcd_strings *endpoints = etcd_strings_new();
    etcd_members *members = NULL;
    etcd_error *error = NULL;

    check(etcd_members_list(shared, NULL, &members, &error), &error);
    for (size_t i = 0; i < etcd_members_len(members); i++) {
        const etcd_strings *urls = etcd_member_client_urls(etcd_members_get(members, i));
        for (size_t k = 0; k < etcd_strings_len(urls); k++) add_string(endpoints, etcd_strings_get(urls, k));
    }
    etcd_members_free(members);
    return endpoints;
}
