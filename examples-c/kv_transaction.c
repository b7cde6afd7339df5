/* A transaction: write two keys together if a name is free, and otherwise read who has it. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static void reserve(etcd_client *client, const char *owner, const char *address)
{
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_txn_if(txn, "/example/www/owner", ETCD_STRLEN, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    etcd_kv_txn_put(txn, "/example/www/owner", ETCD_STRLEN, owner, ETCD_STRLEN, NULL);
    etcd_kv_txn_put(txn, "/example/www/address", ETCD_STRLEN, address, ETCD_STRLEN, NULL);
    etcd_kv_txn_else(txn);
    etcd_kv_txn_get(txn, "/example/www/owner", ETCD_STRLEN, NULL);

    /* The commit also reports a failure of any call above. */
    must(etcd_kv_commit(client, NULL, txn, &response, &error), "commit", &error);
    if (etcd_kv_response_succeeded(response)) {
        printf("%s: reserved www\n", owner);
    } else {
        const etcd_kv_response *get = etcd_kv_response_part(response, 0);
        printf("%s: www belongs to %s\n", owner, etcd_kv_value(etcd_kv_response_get(get, 0), NULL));
    }
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_delete_options *all = etcd_kv_delete_options_new();
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    reserve(client, "alice", "192.0.2.1");
    reserve(client, "bob", "192.0.2.2");

    etcd_kv_delete_options_set_prefix(all, 1);
    must(etcd_kv_delete(client, NULL, "/example/www/", ETCD_STRLEN, all, NULL, &error), "delete", &error);
    etcd_kv_delete_options_free(all);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
