#define _POSIX_C_SOURCE 200809L

#include "connection.h"

#include "advice.h"
#include "failure.h"
#include "output.h"
#include "password.h"
#include "progress.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* All clients come from one configuration, because a certificate in a pipe can be read only once. */
static etcd_config *config;
static pthread_mutex_t config_lock = PTHREAD_MUTEX_INITIALIZER;

/* Failed endpoints are logged even if another one responded, because an operator needs to know. With a single endpoint the
 * call's error says it all, except for a watch: it continues after errors, so -v logs more. */
static etcd_log_level log_level(const struct options *options)
{
    bool error_says_all = !options->has_several_endpoints && strcmp(options->command, "watch") != 0;

    if (options->verbosity > 1) return ETCD_LOG_DEBUG;
    if (options->verbosity > 0) return error_says_all ? ETCD_LOG_ERROR : ETCD_LOG_INFO;
    /* The screen of health names each failure itself. */
    if (strcmp(options->command, "health") == 0 && !options->json && isatty(STDOUT_FILENO)) return ETCD_LOG_ERROR;
    return options->has_several_endpoints ? ETCD_LOG_WARN : ETCD_LOG_ERROR;
}

static void print_log(void *user_data, etcd_log_level level, const char *message)
{
    const struct options *options = user_data;
    const char *kind = level == ETCD_LOG_ERROR ? "error" : level == ETCD_LOG_WARN ? "warning" : "note";

    flockfile(stderr); /* the library's threads call this too */
    progress_clear();
    if (options->json) {
        fprintf(stderr, "{\"%s\":", kind);
        json_text(stderr, message);
        fputs("}\n", stderr);
    } else {
        fprintf(stderr, "etcdc: %s: ", kind);
        escaped_text(stderr, message);
        fputc('\n', stderr);
    }
    funlockfile(stderr);
}

static void set_log(const struct options *options)
{
    must(etcd_config_set_log(config, log_level(options), print_log, (void *)options, NULL), "log");
    must(etcd_config_set_log_language(config, ETCD_LANGUAGE_ETCDC), "log");
}

const char *rival_endpoints_variable(void)
{
    const char *own = getenv("ETCD_ENDPOINTS"), *list = getenv("ETCDCTL_ENDPOINTS"), *domain = getenv("ETCDCTL_DISCOVERY_SRV");

    if (!own || *own == '\0') return NULL;
    if (domain && *domain) return "ETCDCTL_DISCOVERY_SRV";
    return list && *list && strcmp(own, list) != 0 ? "ETCDCTL_ENDPOINTS" : NULL;
}

/* `source` is the option or the variable that gave the value. */
static void set(const char *name, const char *value, const char *source)
{
    etcd_error *error = NULL;

    if (!value || etcd_config_set(config, name, value, ETCD_STRLEN, &error) == ETCD_OK) return;
    must(error ? ETCD_OK : ETCD_ERR_NO_MEMORY, source);
    refuse_usage("%s\nThat setting is from %s.", message_of(error), source);
}

static void set_timeout(const struct options *options)
{
    const char *text = options->timeout_with_unit;

    if (text && etcd_config_set(config, "request_timeout", text, ETCD_STRLEN, NULL) != ETCD_OK)
        refuse_usage("--timeout: '%s' is not a number of seconds, such as 5 or 0.5, or a duration such as 500ms", escaped_copy(text));
    if (!text && options->has_timeout) must(etcd_config_set_request_timeout_ms(config, options->timeout_ms), "--timeout");
}

static void set_endpoints(const struct options *options)
{
    const char *rival = options->endpoints ? NULL : rival_endpoints_variable();

    if (rival) refuse_usage(TWO_CLUSTERS, rival);
    set("endpoints", options->endpoints, "--endpoints");
}

static bool has_several_endpoints(void)
{
    char *lines = NULL;

    must(etcd_config_describe(config, &lines, NULL), "settings");
    const char *line = strstr(lines, "endpoints = ");
    bool has_comma = line && line[strcspn(line, ",\n")] == ',';
    etcd_string_free(lines);
    return has_comma;
}

static void set_key_password(const struct options *options)
{
    const char *password = options->key_password ? options->key_password : getenv("ETCD_KEY_PASSWORD");
    const char *source = options->key_password ? "--key-password" : "ETCD_KEY_PASSWORD";

    if (password) name_key_password(SOURCE_SIDE, source);
    set("key_password", password, source);
}

static void add_user(const struct options *options)
{
    const char *user = options->user, *source = options->is_user_from_variable ? "ETCD_USER" : "--user";

    /* Do not print the argument: other tools accept a password after the colon. */
    if (strchr(user, ':')) refuse_usage("%s: takes the name alone, without a colon; the password is asked for, or in ETCD_PASSWORD", source);

    const char *from_environment = getenv("ETCD_PASSWORD");
    char *asked = from_environment ? NULL : ask_password(user);
    const char *password = from_environment ? from_environment : asked;

    if (!password) refuse_usage("%s: there is no terminal to ask for the password of '%s': set ETCD_PASSWORD", source, user);
    if (etcd_config_set_credentials(config, user, password) != ETCD_OK)
        refuse_usage("%s: name and password must be UTF-8; the password is asked for, or in ETCD_PASSWORD", source);
    name_login(SOURCE_SIDE, source, asked ? "the prompt" : "ETCD_PASSWORD");
    note_login_text(SOURCE_SIDE, source, user);
    if (asked) forget_password(asked);
    else note_login_text(SOURCE_SIDE, "ETCD_PASSWORD", password);
}

/* `place` is AT_DESTINATION or NULL. */
static void check_setup(const struct options *options, const char *place, etcd_status status, etcd_error **error)
{
    if (status == ETCD_OK) return;
    int code = report_failure(options, place, status, *error);
    /* Nothing has been sent yet, so a TLS error means that the certificate files are unusable. */
    exit(status == ETCD_ERR_TLS ? EXIT_USAGE : code);
}

etcd_client *connect_to_cluster(struct options *options)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    config = etcd_config_new();
    must(config ? ETCD_OK : ETCD_ERR_NO_MEMORY, "settings");
    set_timeout(options);
    set("ca_file", options->ca_file, "--cacert");
    set("key_file", options->key_file, "--key");
    set_key_password(options);
    set("cert_file", options->certificate_file, "--cert");
    set("v3_root", options->v3_root, "--v3-root");
    set("protocol", options->protocol, "--protocol");
    if (strcmp(options->command, "migrate") == 0) {
        set("protocol", "v2", "settings");
        /* v2 lists a whole store in one response. */
        must(etcd_config_set_max_response_bytes(config, UINT32_MAX), "settings");
    }
    set_endpoints(options);
    if (options->user) add_user(options);
    check_setup(options, NULL, etcd_config_fill_from_env(config, NULL, &error), &error);

    options->has_several_endpoints = has_several_endpoints();
    set_log(options);
    check_setup(options, NULL, etcd_client_new(config, &client, &error), &error);
    options->timeout_ms = etcd_client_request_timeout_ms(client);
    return client;
}

/* ETCD_PASSWORD belongs to the source, so a script passes this password on stdin. */
static void add_destination_user(const char *user)
{
    if (strchr(user, ':')) refuse_usage("--to-user: takes the name alone, without a colon; the password is asked for, or read from stdin");

    char *password = isatty(STDIN_FILENO) ? ask_password(user) : password_from_stdin();
    if (!password) refuse_usage("--to-user: the password of '%s' is missing: give it as a line on stdin", user);
    if (etcd_config_set_credentials(config, user, password) != ETCD_OK) refuse_usage("--to-user: name and password must be UTF-8");
    name_login(DESTINATION_SIDE, "--to-user", isatty(STDIN_FILENO) ? "the prompt" : "stdin");
    note_login_text(DESTINATION_SIDE, "--to-user", user);
    note_login_text(DESTINATION_SIDE, "The password of --to-user", password);
    forget_password(password);
}

/* Begins with a new configuration, so that no secret of the source can reach another cluster. */
static void configure_other_cluster(const struct options *options)
{
    etcd_config_free(config);
    config = etcd_config_new();
    must(config ? ETCD_OK : ETCD_ERR_NO_MEMORY, "settings");
    must(etcd_config_set_request_timeout_ms(config, options->timeout_ms), "--timeout");
    set("ca_file", options->to.ca_file, "--to-cacert");
    set("key_file", options->to.key_file, "--to-key");
    set("key_password", options->to.key_password, "--to-key-password");
    set("cert_file", options->to.certificate_file, "--to-cert");
    set("v3_root", options->v3_root, "--v3-root");
    set("endpoints", options->to.endpoints, "--to");
}

etcd_client *connect_to_destination(const struct options *options)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    if (options->to.endpoints) configure_other_cluster(options);
    else share_names_with_destination();
    name_destination_options("--to, --to-user, --to-cacert, --to-cert, --to-key, --to-key-password and --to-v3-root");
    set_log(options);
    set("protocol", "v3", "settings");
    set("v3_root", options->to.v3_root, "--to-v3-root");
    if (options->to.user) add_destination_user(options->to.user);
    check_setup(options, AT_DESTINATION, etcd_client_new(config, &client, &error), &error);
    return client;
}

char *destination_root(void)
{
    char *lines = NULL;

    must(etcd_config_describe(config, &lines, NULL), "settings");
    const char *encoded = strstr(lines, "\nv3_root.encoded = "), *line = encoded ? encoded : strstr(lines, "\nv3_root = ");
    const char *next = line ? strchr(line, '=') + 2 : "\n";
    char *root = calloc(strlen(next), 1);

    must(root ? ETCD_OK : ETCD_ERR_NO_MEMORY, "settings");
    for (char *end = root; *next != '\n'; end++) {
        bool is_escape = encoded && *next == '%';
        *end = is_escape ? (char)strtol((char[]){next[1], next[2], '\0'}, NULL, 16) : *next;
        next += is_escape ? 3 : 1;
    }
    etcd_string_free(lines);
    return root;
}

etcd_client *connect_to_member(const etcd_strings *urls)
{
    etcd_client *client = NULL;

    pthread_mutex_lock(&config_lock);
    must(etcd_config_set_credentials(config, NULL, NULL), "settings");
    must(etcd_config_set_log(config, ETCD_LOG_ERROR, NULL, NULL, NULL), "log");
    must(etcd_config_set_protocol(config, ETCD_PROTOCOL_AUTO), "protocol");
    /* The first URL replaces those of the previous client. */
    etcd_status status = etcd_config_set(config, "endpoints", etcd_strings_get(urls, 0), ETCD_STRLEN, NULL);
    for (size_t i = 1; i < etcd_strings_len(urls) && status == ETCD_OK; i++)
        status = etcd_config_add_endpoint(config, etcd_strings_get(urls, i));
    if (status == ETCD_OK) etcd_client_new(config, &client, NULL);
    pthread_mutex_unlock(&config_lock);
    return client;
}

void end_client(etcd_client *client)
{
    /* Unlike free, close waits for the library's threads. The command has finished, so an error here is ignored. */
    etcd_client_close(client, 5000, NULL);
    etcd_client_free(client);
}

void disconnect(etcd_client *client)
{
    end_client(client);
    etcd_config_free(config);
}
