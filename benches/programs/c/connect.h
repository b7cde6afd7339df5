/* A client of our library, and an end when a call fails that has to succeed. */
#ifndef CONNECT_H
#define CONNECT_H

#include "process.h"

#include <etcd_client.h>

/* The error by its address, because C may evaluate an argument before the call that is the argument beside it. */
static inline void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    const char *message = error != NULL ? etcd_error_message(*error) : etcd_status_text(status);
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), message);
    exit(EXIT_FAILURE);
}

/* Waits for an acquisition, and frees its future. */
static inline etcd_lock *take_lock(etcd_future *waiter)
{
    etcd_lock *lock = NULL;
    etcd_error *error = NULL;
    must(etcd_future_wait(waiter, 60000), "wait", NULL);
    must(etcd_future_take_lock(waiter, &lock, &error), "acquire", &error);
    etcd_future_free(waiter);
    return lock;
}

static inline void ignore_call(void *user_data, etcd_call *call)
{
    (void)user_data;
    (void)call;
}

static inline void set_from_argument(etcd_config *config, int argc, char **argv, const char *name)
{
    const char *value = text_argument(argc, argv, name, NULL);
    if (value != NULL) must(etcd_config_set(config, name, value, ETCD_STRLEN, NULL), name, NULL);
}

/* A tiny round (benches/drivers/tiny.py) must not fail because the machine is slow. */
static inline void be_patient_if_tiny(etcd_config *config)
{
    const char *tiny = getenv("TINY"), *names[] = {"request_timeout", "connect_timeout", "header_timeout"};
    if (tiny == NULL || *tiny == '\0') return;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        must(etcd_config_set(config, names[i], "60s", ETCD_STRLEN, NULL), names[i], NULL);
}

static inline etcd_client *connect_client(const char *url, int argc, char **argv)
{
    const char *authority = text_argument(argc, argv, "ca", NULL), *receipts = text_argument(argc, argv, "receipts", NULL);
    const char *certificate = text_argument(argc, argv, "cert", NULL);
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    must(etcd_config_add_endpoint(config, url), url, NULL);
    if (authority != NULL) must(etcd_config_add_ca_file(config, authority), authority, NULL);
    if (certificate != NULL) must(etcd_config_set_client_cert_files(config, certificate, text_argument(argc, argv, "key", NULL)), certificate, NULL);
    set_from_argument(config, argc, argv, "batch_reads");
    set_from_argument(config, argc, argv, "batch_writes");
    set_from_argument(config, argc, argv, "batch_transactions");
    set_from_argument(config, argc, argv, "combine_updates");
    set_from_argument(config, argc, argv, "v2_transport");
    /* An older library may have another default. */
    must(etcd_config_set_quorum_reads(config, number_argument(argc, argv, "quorum", 1) != 0), "quorum", NULL);
    if (receipts != NULL) must(etcd_config_set_receipts(config, receipts, ETCD_STRLEN), "receipts", NULL);
    if (number_argument(argc, argv, "nearest", 0) != 0) must(etcd_config_set_selection_mode(config, ETCD_SELECT_NEAREST), "nearest", NULL);
    if (number_argument(argc, argv, "hook", 0) != 0) must(etcd_config_set_hook(config, ignore_call, ignore_call, NULL, NULL), "hook", NULL);
    be_patient_if_tiny(config);
    must(etcd_client_new(config, &client, &error), "client", &error);
    etcd_config_free(config);
    return client;
}

#endif
