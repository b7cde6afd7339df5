/* Takes a lock, and makes a write that etcd refuses if the lock has been lost. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_client *client = NULL;
    etcd_lock *lock = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_client_from_env(&client, &error);

    /* No value, and a TTL of 10 seconds. */
    if (status == ETCD_OK)
        status = etcd_client_lock(client, NULL, "nightly", ETCD_STRLEN, NULL, 0, 10000, &lock, &error);
    if (status == ETCD_OK) {
        etcd_kv_put_options *fenced = etcd_kv_put_options_new();
        etcd_kv_put_options_set_lock(fenced, lock);
        status = etcd_kv_put(client, NULL, "report", ETCD_STRLEN, "done", ETCD_STRLEN, fenced, NULL, &error);
        if (status == ETCD_OK) puts("the report is stored");
        etcd_kv_put_options_free(fenced);
        etcd_lock_release(lock, NULL, NULL);
    }
    etcd_lock_free(lock);

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
