/* Callbacks without an event loop: with no queue, the library's single callback thread runs a callback for each completed
 * call and each watch event. Protect data that you share with a callback by a lock. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define DIRECTORY "/example/callbacks"
#define SETS 20

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* The callback thread and the main thread share the counters, so a mutex protects them. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static unsigned done, events, freed;

static void count(unsigned *what)
{
    pthread_mutex_lock(&lock);
    ++*what;
    pthread_cond_signal(&changed);
    pthread_mutex_unlock(&lock);
}

/* Waits until all counters reach `count`. Returns 0 if that takes more than 30 seconds. */
static int wait_for_all(unsigned count)
{
    struct timespec limit;
    int late = 0;

    clock_gettime(CLOCK_REALTIME, &limit);
    limit.tv_sec += 30;
    pthread_mutex_lock(&lock);
    while (!late && (done < count || events < count || freed < count)) late = pthread_cond_timedwait(&changed, &lock, &limit);
    pthread_mutex_unlock(&lock);
    return !late;
}

static void on_set(void *key, etcd_future *future)
{
    etcd_error *error = NULL;
    must(etcd_future_take(future, &error), key, &error);
    count(&done);
}

/* Called exactly once for each key, after its callback or instead of it, so no key leaks. */
static void free_key(void *key)
{
    free(key);
    count(&freed);
}

static void on_event(void *user_data, const etcd_response *response, const etcd_error *error)
{
    (void)user_data;
    if (error != NULL) {
        fprintf(stderr, "watch: %s\n", etcd_error_message(error));
        if (!etcd_error_is_transient(error)) exit(EXIT_FAILURE); /* after an outage, the watch continues */
    }
    if (response != NULL) count(&events);
}

static void begin_set(etcd_client *client, unsigned number)
{
    char *key = malloc(64);
    if (key == NULL) exit(EXIT_FAILURE);
    snprintf(key, 64, DIRECTORY "/%u", number);
    etcd_future *future = etcd_keys_set_async(client, NULL, key, "value", ETCD_STRLEN, NULL);
    must(etcd_future_on_ready(future, NULL, on_set, key, free_key), "callback", NULL);
    etcd_future_free(future); /* the call continues, and its callback still runs */
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_keys_set(client, NULL, DIRECTORY "/begin", "", 0, NULL, &response, &error), "set", &error);
    must(etcd_watcher_options_set_after_index(options, etcd_response_index(response)), "options", NULL);
    must(etcd_watcher_options_set_recursive(options, 1), "options", NULL);
    must(etcd_watcher_new(client, DIRECTORY, options, &watcher, &error), "watcher", &error);
    must(etcd_watcher_start(watcher, NULL, on_event, NULL, NULL, &error), "watch", &error);
    for (unsigned i = 0; i < SETS; i++) begin_set(client, i);

    int late = !wait_for_all(SETS);
    printf("%u sets done, %u events, %u keys freed\n", done, events, freed);

    /* This waits for a running callback, so do not hold the lock here. */
    must(etcd_watcher_stop(watcher, 5000), "stop", NULL);
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
    etcd_response_free(response);
    must(etcd_client_close(client, 5000, &error), "close", &error); /* also stops the callback thread */
    etcd_client_free(client);
    return late ? EXIT_FAILURE : EXIT_SUCCESS;
}
