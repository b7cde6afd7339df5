/* Rewrites a configuration whenever a key in a directory changes, like confd. A recursive get returns the state and its
 * index, and a watch from that index sees every later change. Another thread makes the changes. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define CONFIG "/example/config"
#define LAST_VERSION "3"

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static void print_lines(const etcd_node *node)
{
    if (!etcd_node_is_dir(node))
        printf("  %s = %s\n", etcd_node_key(node, NULL) + strlen(CONFIG "/"), etcd_node_value(node, NULL));
    for (size_t i = 0; i < etcd_node_child_count(node); i++) print_lines(etcd_node_child(node, i));
}

static int is_last_version(const etcd_node *directory)
{
    for (size_t i = 0; i < etcd_node_child_count(directory); i++) {
        const etcd_node *child = etcd_node_child(directory, i);
        if (strcmp(etcd_node_key(child, NULL), CONFIG "/version") == 0)
            return strcmp(etcd_node_value(child, NULL), LAST_VERSION) == 0;
    }
    return 0;
}

/* Reads and prints the whole configuration. Returns the index at which it was read. */
static uint64_t render(etcd_client *client, int *is_last)
{
    etcd_get_options *state = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    uint64_t index;

    must(etcd_get_options_set_recursive(state, 1), "options", NULL);
    must(etcd_get_options_set_sort(state, 1), "options", NULL);
    must(etcd_keys_get(client, NULL, CONFIG, state, &response, &error), "get", &error);
    index = etcd_response_index(response);
    printf("the configuration at index %" PRIu64 ":\n", index);
    print_lines(etcd_response_node(response));
    *is_last = is_last_version(etcd_response_node(response));
    etcd_response_free(response);
    etcd_get_options_free(state);
    return index;
}

static void set(etcd_client *client, const char *key, const char *value)
{
    etcd_error *error = NULL;
    must(etcd_keys_set(client, NULL, key, value, ETCD_STRLEN, NULL, NULL, &error), "set", &error);
}

/* Simulates an operator. Each version of the configuration takes several changes. */
static void *change(void *client)
{
    static const char *const ports[] = {"8080", "8081", "8082"}, *const versions[] = {"1", "2", LAST_VERSION};
    struct timespec pause = {0, 200 * 1000 * 1000};

    for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
        nanosleep(&pause, NULL);
        set(client, CONFIG "/web/port", ports[i]);
        set(client, CONFIG "/version", versions[i]);
    }
    return NULL;
}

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
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    pthread_t operator;
    int is_last = 0;

    must(etcd_client_from_env(&client, &error), "client", &error);
    set(client, CONFIG "/web/host", "example.org");
    set(client, CONFIG "/version", "0");
    uint64_t rendered = render(client, &is_last);
    etcd_watcher *watcher = watch_after(client, rendered);
    if (pthread_create(&operator, NULL, change, client) != 0) return EXIT_FAILURE;

    while (!is_last) {
        etcd_response *event = NULL;
        etcd_error *error = NULL;

        etcd_status status = etcd_watcher_next(watcher, NULL, &event, &error);
        if (!etcd_error_is_transient(error)) must(status, "watch", &error);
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
