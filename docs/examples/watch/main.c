/* Prints all keys with a prefix and then their changes, until one is deleted. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

static etcd_status follow(etcd_kv_watcher *watcher, etcd_error **error)
{
    for (bool is_done = false; !is_done;) {
        etcd_kv_events *batch = NULL;
        etcd_status status = etcd_kv_watcher_next(watcher, NULL, &batch, error);
        if (etcd_error_is_transient(*error)) { /* an outage: the watcher resumes where it was */
            etcd_error_free(*error);
            continue;
        }
        if (status != ETCD_OK) return status;
        if (etcd_kv_events_is_state(batch)) puts("all keys:");
        for (size_t i = 0; i < etcd_kv_events_len(batch); i++) {
            const etcd_kv *kv = etcd_kv_events_kv(batch, i);
            if (etcd_kv_events_type(batch, i) == ETCD_EVENT_PUT) {
                printf("%s = %s\n", etcd_kv_key(kv, NULL), etcd_kv_value(kv, NULL));
            } else {
                printf("%s is gone\n", etcd_kv_key(kv, NULL));
                is_done = true;
            }
        }
        etcd_kv_events_free(batch);
    }
    return ETCD_OK;
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_watcher *watcher = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_client_from_env(&client, &error);
    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "jobs/1", ETCD_STRLEN, "new", ETCD_STRLEN, NULL, NULL, &error);

    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher_options_set_prefix(options, 1);
    etcd_kv_watcher_options_set_state(options, 1);
    if (status == ETCD_OK) status = etcd_kv_watcher_new(client, "jobs/", ETCD_STRLEN, options, &watcher, &error);
    etcd_kv_watcher_options_free(options);
    if (status == ETCD_OK) status = etcd_kv_watcher_ready(watcher, NULL, &error);

    /* These writes stand for another program. */
    if (status == ETCD_OK)
        status = etcd_kv_put(client, NULL, "jobs/1", ETCD_STRLEN, "done", ETCD_STRLEN, NULL, NULL, &error);
    if (status == ETCD_OK) status = etcd_kv_delete(client, NULL, "jobs/1", ETCD_STRLEN, NULL, NULL, &error);

    if (status == ETCD_OK) status = follow(watcher, &error);

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_kv_watcher_free(watcher);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
