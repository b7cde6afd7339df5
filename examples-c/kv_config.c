/* A configuration that reloads itself. Settings that were written together are always loaded together. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

#define CONFIG "/example/settings/"

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* Stands for an operator, who would run elsewhere. */
static void deploy(etcd_client *client, const char *host, const char *port)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_error *error = NULL;
    etcd_kv_txn_put(txn, CONFIG "host", ETCD_STRLEN, host, ETCD_STRLEN, NULL);
    if (port != NULL) etcd_kv_txn_put(txn, CONFIG "port", ETCD_STRLEN, port, ETCD_STRLEN, NULL);
    else etcd_kv_txn_delete(txn, CONFIG "port", ETCD_STRLEN, NULL);
    must(etcd_kv_commit(client, NULL, txn, NULL, &error), "commit", &error);
    etcd_kv_txn_free(txn);
}

/* Reads all settings with one get, because two gets could show two revisions. Returns the revision. */
static int64_t load(etcd_mirror *mirror)
{
    etcd_kv_get_options *all = etcd_kv_get_options_new();
    etcd_kv_response *settings = NULL;
    etcd_error *error = NULL;
    etcd_kv_get_options_set_prefix(all, 1);
    must(etcd_mirror_get(mirror, CONFIG, ETCD_STRLEN, all, &settings, &error), "get", &error);
    printf("loaded");
    for (size_t i = 0; i < etcd_kv_response_len(settings); i++) {
        const etcd_kv *setting = etcd_kv_response_get(settings, i);
        printf(" %s=%s", etcd_kv_key(setting, NULL) + sizeof CONFIG - 1, etcd_kv_value(setting, NULL));
    }
    printf("\n");
    int64_t revision = etcd_kv_response_revision(settings);
    etcd_kv_response_free(settings);
    etcd_kv_get_options_free(all);
    return revision;
}

/* Also outlasts a refusal, which it reports, because an operator can mend the password or the permission. The mirror keeps trying. */
static void wait_for_change(etcd_mirror *mirror, int64_t loaded)
{
    etcd_error *error = NULL;
    etcd_status status;
    while ((status = etcd_mirror_changed(mirror, NULL, loaded, NULL, &error)) == ETCD_ERR_API || etcd_error_is_transient(error)) {
        fprintf(stderr, "the settings may be old: %s\n", etcd_error_message(error));
        etcd_error_free(error);
    }
    must(status, "wait", &error);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_mirror *mirror = NULL;
    etcd_error *error = NULL;
    int64_t loaded = 0;

    must(etcd_client_from_env(&client, &error), "client", &error);
    deploy(client, "db1", "5432");
    must(etcd_mirror_new(client, CONFIG, ETCD_STRLEN, &mirror, &error), "mirror", &error);
    /* Without a deadline, a wrong address or CA would keep the program from ever starting. */
    etcd_context *start = etcd_context_with_timeout_ms(NULL, 10000);
    must(etcd_mirror_wait(mirror, start, 0, &error), "first state", &error);
    etcd_context_free(start);
    /* A server would run this loop in a thread, and end it by cancelling a context. */
    for (int round = 0; round < 3; round++) {
        wait_for_change(mirror, loaded);
        loaded = load(mirror);
        if (round == 0) deploy(client, "db2", "6432");
        if (round == 1) deploy(client, "db3", NULL);
    }

    must(etcd_kv_delete(client, NULL, CONFIG "host", ETCD_STRLEN, NULL, NULL, &error), "delete", &error);
    etcd_mirror_free(mirror);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
