/* Uses the library in a poll() loop: when the queue's descriptor is readable, this thread runs the callbacks. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#define KEY "/example/poll/key"
#define SETS 100

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static etcd_client *client;
static etcd_context *context;
static etcd_queue *queue;
static etcd_watcher *watcher;
static unsigned answers, events;

static void on_set(void *user_data, etcd_future *future)
{
    etcd_error *error = NULL;
    (void)user_data;
    must(etcd_future_take(future, &error), "set", &error);
    answers++;
}

static void on_event(void *user_data, const etcd_response *response, const etcd_error *error)
{
    (void)user_data;
    if (error != NULL) {
        fprintf(stderr, "watch: %s\n", etcd_error_message(error));
        if (!etcd_error_is_transient(error)) exit(EXIT_FAILURE); /* after an outage, the watch continues */
    }
    if (response != NULL) events++;
}

static bool is_done(void)
{
    return answers == SETS && events == SETS;
}

/* Starts some sets, and a watch that sees them. Their callbacks wait in the queue, which is all that the loop needs. */
static void begin(void)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    context = etcd_context_with_timeout_ms(NULL, 30000); /* one deadline for all sets */
    queue = etcd_queue_new();

    /* The loop is not running yet, so this set may block. The watch starts after its index. */
    must(etcd_keys_set(client, context, KEY, "", 0, NULL, &response, &error), "set", &error);
    must(etcd_watcher_options_set_after_index(options, etcd_response_index(response)), "options", NULL);
    must(etcd_watcher_new(client, KEY, options, &watcher, &error), "watcher", &error);
    must(etcd_watcher_start(watcher, queue, on_event, NULL, NULL, &error), "watch", &error);
    etcd_response_free(response);
    etcd_watcher_options_free(options);

    for (unsigned i = 0; i < SETS; i++) {
        etcd_future *future = etcd_keys_set_async(client, context, KEY, "value", ETCD_STRLEN, NULL);
        must(etcd_future_on_ready(future, queue, on_set, NULL, NULL), "callback", NULL);
        etcd_future_free(future); /* the callback still runs */
    }
}

/* Call this after the loop has stopped waiting for the queue. */
static int end(void)
{
    printf("%u answers, %u events\n", answers, events);
    must(etcd_watcher_stop(watcher, 5000), "stop", NULL); /* none of its callbacks runs after this */
    etcd_watcher_free(watcher);
    etcd_queue_free(queue);
    etcd_context_free(context);
    must(etcd_client_close(client, 5000, NULL), "close", NULL);
    etcd_client_free(client);
    return is_done() ? EXIT_SUCCESS : EXIT_FAILURE;
}

int main(void)
{
    begin();
    struct pollfd descriptor = {.fd = etcd_queue_fd(queue), .events = POLLIN};

    while (!is_done()) {
        /* Add your application's descriptors to this poll. */
        if (poll(&descriptor, 1, -1) < 0 && errno != EINTR) return EXIT_FAILURE;
        /* Runs the pending callbacks without waiting. */
        if (etcd_queue_poll(queue, 0, 0) < 0) return EXIT_FAILURE;
    }
    return end();
}
