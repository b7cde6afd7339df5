/* Swaps two keys atomically if one has the expected value. The second try finds another value. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_client_from_env(&client, &error);
    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "active", ETCD_STRLEN, "blue", ETCD_STRLEN, NULL, NULL, &error);

    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_txn_if_value(txn, "active", ETCD_STRLEN, ETCD_EQUAL, "blue", ETCD_STRLEN);
    etcd_kv_txn_put(txn, "active", ETCD_STRLEN, "green", ETCD_STRLEN, NULL);
    etcd_kv_txn_put(txn, "standby", ETCD_STRLEN, "blue", ETCD_STRLEN, NULL);
    etcd_kv_txn_else(txn);
    etcd_kv_txn_get(txn, "active", ETCD_STRLEN, NULL);

    for (int i = 0; i < 2 && status == ETCD_OK; i++) {
        etcd_kv_response *result = NULL;
        status = etcd_kv_commit(client, NULL, txn, &result, &error); /* also reports a failed call above */
        if (status != ETCD_OK) break;
        if (etcd_kv_response_succeeded(result)) {
            puts("switched");
        } else {
            const etcd_kv *active = etcd_kv_response_get(etcd_kv_response_part(result, 0), 0);
            printf("not switched: %s is active\n", active ? etcd_kv_value(active, NULL) : "nothing");
        }
        etcd_kv_response_free(result);
    }

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_kv_txn_free(txn);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
