/* Clean shutdown of a threaded program on SIGINT and SIGTERM. A dedicated thread waits for the signals; unlike a signal
 * handler, it may call any function. It cancels the context of the blocking calls, and wakes the thread that polls the
 * queue. For an event loop, see loops/signalfd.c. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define KEY "/example/signals"

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* Sends SIGTERM to this process after the tenth set. */
static void on_set(void *user_data, etcd_future *future)
{
    unsigned *sets = user_data;
    etcd_error *error = NULL;
    must(etcd_future_take(future, &error), "set", &error);
    if (++*sets == 10) kill(getpid(), SIGTERM);
}

static etcd_client *client;
static etcd_context *running; /* cancelled at shutdown */
static etcd_queue *queue;

static void *wait_for_signal(void *signals)
{
    int signal = 0;
    if (sigwait(signals, &signal) != 0) exit(EXIT_FAILURE);
    printf("signal %d\n", signal);
    etcd_context_cancel(running);
    etcd_queue_wakeup(queue);
    return NULL;
}

/* This thread blocks in a watch with no deadline. */
static void *watch(void *watcher)
{
    etcd_response *event = NULL;
    etcd_error *error = NULL;
    etcd_status status;
    while ((status = etcd_watcher_next(watcher, running, &event, &error)) == ETCD_OK || etcd_error_is_transient(error)) {
        etcd_response_free(event);
        etcd_error_free(error);
    }
    printf("the watch: %s\n", etcd_status_name(status));
    if (status != ETCD_ERR_CANCELED) exit(EXIT_FAILURE);
    etcd_error_free(error);
    return NULL;
}

int main(void)
{
    pthread_t signal_thread, watch_thread;
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;
    unsigned sets = 0;
    sigset_t ends;

    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    /* Block the signals before creating threads, which inherit the mask. */
    if (pthread_sigmask(SIG_BLOCK, &ends, NULL) != 0) return EXIT_FAILURE;

    must(etcd_client_from_env(&client, &error), "client", &error);
    running = etcd_context_new(NULL);
    queue = etcd_queue_new();
    must(etcd_watcher_new(client, KEY, NULL, &watcher, &error), "watcher", &error);
    if (pthread_create(&signal_thread, NULL, wait_for_signal, &ends) != 0) return EXIT_FAILURE;
    if (pthread_create(&watch_thread, NULL, watch, watcher) != 0) return EXIT_FAILURE;

    for (unsigned i = 0; i < 10; i++) {
        etcd_future *future = etcd_keys_set_async(client, NULL, KEY, "at work", ETCD_STRLEN, NULL);
        must(etcd_future_on_ready(future, queue, on_set, &sets, NULL), "callback", NULL);
        etcd_future_free(future);
    }
    while (etcd_context_status(running) == ETCD_OK)
        if (etcd_queue_poll(queue, -1, 0) < 0) return EXIT_FAILURE;

    pthread_join(signal_thread, NULL);
    pthread_join(watch_thread, NULL);
    etcd_watcher_free(watcher);
    etcd_queue_free(queue);
    etcd_context_free(running);
    must(etcd_client_close(client, 5000, &error), "close", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
