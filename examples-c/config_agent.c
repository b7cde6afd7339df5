/* Rewrites a configuration whenever a key in a directory changes, like confd. A recursive get returns the state and its
 * index, and a watch from that index sees every later change. Another thread makes the changes. */
#define _POSIX_C_SOURCE 200809L

#include "config_agent_render.h"
#include "config_agent_operator.h"

static etcd_watcher *watch_after(etcd_client *client, uint64_t index)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;

    must(etcd_watcher_options_set_after_index(options, index), "options", NULL);
    must(etcd_watcher_options_set_recursive(options, 1), "options", NULL);
    /* If etcd no longer has the missed events, a resync event arrives. Like any other event, it causes a full read. */
    must(etcd_watcher_options_set_resync(options, 1), "options", NULL);
    must(etcd_watcher_new(client, CONFIG, options, &watcher, &error), "watcher", &error);
    etcd_watcher_options_free(options);
    return watcher;
}

int main(void)
{
    etcd_client *client = connect_to_cluster();
    pthread_t operator;
    int is_last = 0;

    set(client, CONFIG "/web/host", "example.org");
    set(client, CONFIG "/version", "0");
    uint64_t rendered = render(client, &is_last);
    etcd_watcher *watcher = watch_after(client, rendered);
    if (pthread_create(&operator, NULL, change, client) != 0) return EXIT_FAILURE;

    while (!is_last) {
        etcd_response *event = NULL;
        etcd_error *error = NULL;

        etcd_status status = etcd_watcher_next(watcher, NULL, &event, &error);
        if (status == ETCD_ERR_CLOSED) must(status, "watch", &error);
        if (status != ETCD_OK) {
            /* No event is lost. The next call resumes the watch, after a pause if needed. */
            fprintf(stderr, "watch: %s\n", etcd_error_message(error));
            etcd_error_free(error);
            continue;
        }
        /* Skip changes that the last get has already seen. */
        if (etcd_response_index(event) > rendered) rendered = render(client, &is_last);
        etcd_response_free(event);
    }

    pthread_join(operator, NULL);
    etcd_watcher_free(watcher);
    must(etcd_client_close(client, 5000, NULL), "close", NULL); /* unlike free, waits for the background thread */
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
