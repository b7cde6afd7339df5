#define _POSIX_C_SOURCE 200809L

#include "connection.h"

#include "failure.h"
#include "output.h"
#include "password.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Failed endpoints are logged even if another one responded, because an operator needs to know. With a single endpoint the
 * call's error says it all, except for a watch: it continues after errors, so -v logs more. */
static etcd_log_level log_level(const struct options *options)
{
    bool error_says_all = !has_several_endpoints(options) && strcmp(options->command, "watch") != 0;

    if (options->verbosity > 1) return ETCD_LOG_DEBUG;
    if (options->verbosity > 0) return error_says_all ? ETCD_LOG_ERROR : ETCD_LOG_INFO;
    return has_several_endpoints(options) ? ETCD_LOG_WARN : ETCD_LOG_ERROR;
}

static void print_log(void *user_data, etcd_log_level level, const char *message)
{
    const struct options *options = user_data;
    const char *kind = level == ETCD_LOG_ERROR ? "error" : level == ETCD_LOG_WARN ? "warning" : "note";

    flockfile(stderr); /* the library's threads call this too */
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

static etcd_config *new_config(const struct options *options)
{
    etcd_config *config = etcd_config_new();

    must(etcd_config_set_request_timeout_ms(config, options->timeout_ms), "--timeout");
    if (options->ca_file) must(etcd_config_add_ca_file(config, options->ca_file), "--cacert");
    if (options->certificate_file)
        must(etcd_config_set_client_cert_files(config, options->certificate_file, options->key_file), "--cert");
    if (options->v3_root) must(etcd_config_set_v3_root(config, options->v3_root), "--v3-root");
    return config;
}

static void add_endpoints(etcd_config *config, const char *endpoints)
{
    etcd_client *none = NULL;
    etcd_error *error = NULL;

    if (etcd_config_add_endpoint(config, endpoints) == ETCD_OK) return;
    etcd_client_new(config, &none, &error); /* fails for lack of a valid endpoint, and reports why */
    refuse_usage("endpoints: %s", message_of(error));
}

static void add_user(etcd_config *config, const char *user)
{
    /* Do not print the argument: other tools accept a password after the colon. */
    if (strchr(user, ':')) refuse_usage("--user: takes the name alone, without a colon; the password is asked for, or in ETCD_PASSWORD");

    const char *from_environment = getenv("ETCD_PASSWORD");
    char *asked = from_environment ? NULL : ask_password(user);
    const char *password = from_environment ? from_environment : asked;

    if (!password) refuse_usage("--user: there is no terminal to ask for the password of '%s': set ETCD_PASSWORD", user);
    if (etcd_config_set_credentials(config, user, password) != ETCD_OK)
        refuse_usage("--user: name and password must be UTF-8; the password is asked for, or in ETCD_PASSWORD");
    if (asked) forget_password(asked);
}

etcd_client *connect_to_cluster(const struct options *options)
{
    etcd_config *config = new_config(options);
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    if (options->endpoints) add_endpoints(config, options->endpoints);
    if (options->user) add_user(config, options->user);
    must(etcd_config_set_log(config, log_level(options), print_log, (void *)(uintptr_t)options, NULL), "log");
    must(etcd_config_set_log_language(config, ETCD_LANGUAGE_ETCDC), "log");
    etcd_status status = etcd_client_new(config, &client, &error);
    etcd_config_free(config);
    if (status == ETCD_OK) return client;
    /* Nothing has been sent yet, so a TLS error means that the certificate files are unusable. */
    if (status == ETCD_ERR_TLS) {
        print_failure(options, NULL, status, error);
        etcd_error_free(error);
        exit(EXIT_USAGE);
    }
    exit(report_failure(options, NULL, status, error));
}

etcd_client *connect_to_member(const struct options *options, const etcd_strings *urls)
{
    etcd_config *config = new_config(options);
    etcd_client *client = NULL;
    etcd_status status = ETCD_OK;

    for (size_t i = 0; i < etcd_strings_len(urls) && status == ETCD_OK; i++)
        status = etcd_config_add_endpoint(config, etcd_strings_get(urls, i));
    if (status == ETCD_OK) etcd_client_new(config, &client, NULL);
    etcd_config_free(config);
    return client;
}
