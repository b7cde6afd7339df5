/* Keeps a local copy of a directory up to date. A recursive get returns the state, and a watch from its index delivers
 * every later change. The watch continues after errors, and resyncs if etcd no longer has the events.
 * mirror [PREFIX]: runs until PREFIX/end is set, then compares with the cluster. Without PREFIX, a thread makes changes. */
#define _POSIX_C_SOURCE 200809L

#include "mirror_changes.h"
#include "mirror_state.h"

int main(int count, char **arguments)
{
    etcd_client *client = connect_to_cluster();
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;
    uint64_t index = 0;
    char end[256];
    unsigned long events = 0, resyncs = 0, errors = 0;
    pthread_t changes;

    if (count > 1) prefix = arguments[1];
    else delete(client, "");
    snprintf(end, sizeof end, "%s/end", prefix);

    struct copy copy = read_state(client, &index);
    must(etcd_watcher_options_set_after_index(options, index), "options", NULL);
    must(etcd_watcher_options_set_recursive(options, 1), "options", NULL);
    must(etcd_watcher_options_set_resync(options, 1), "options", NULL);
    must(etcd_watcher_new(client, prefix, options, &watcher, &error), "watcher", &error);
    etcd_watcher_options_free(options);
    if (count == 1 && pthread_create(&changes, NULL, make_changes, client) != 0) return EXIT_FAILURE;

    while (find(&copy, end) == NULL) {
        etcd_response *event = NULL;
        etcd_status status = etcd_watcher_next(watcher, NULL, &event, &error);
        if (status == ETCD_ERR_CLOSED) must(status, "watch", &error);
        if (status == ETCD_OK) {
            apply(&copy, event);
            events++;
            if (etcd_response_action(event) == ETCD_ACTION_RESYNC) resyncs++;
        } else {
            /* No event is lost. The next call resumes the watch, after a pause if needed. */
            fprintf(stderr, "watch: %s\n", etcd_error_message(error));
            etcd_error_free(error);
            errors++;
        }
        etcd_response_free(event);
    }

    struct copy state = read_state(client, &index);
    size_t differences = count_differences(&copy, &state);
    printf("%lu events, %lu resyncs, %lu errors, %zu keys, %zu differences\n", events, resyncs, errors, state.count,
           differences);

    if (count == 1) pthread_join(changes, NULL);
    forget(&copy, "");
    forget(&state, "");
    free(copy.entries);
    free(state.entries);
    etcd_watcher_free(watcher);
    must(etcd_client_close(client, 5000, NULL), "close", NULL); /* unlike free, waits for the background thread */
    etcd_client_free(client);
    return differences == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
