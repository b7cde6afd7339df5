/* A lock with a queue, like Vault's. Each program appends an entry with a TTL to a directory. The first entry holds the
 * lock, and each waiting program watches the entry before its own. Entries of dead programs expire.
 * lock_queue [DIRECTORY [TURNS]]: 4 threads each take the lock TURNS times. Several programs may run at once. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define TTL_MS 10000
#define THREADS 4

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static etcd_client *client;
static const char *directory = "/example/lock";
static int turns = 3;

/* An entry in the queue. */
struct ticket {
    char value[128]; /* unique; identifies the owner */
    char key[256];
    etcd_future *alive; /* becomes ready when the entry is no longer kept alive */
};

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

/* Reads the queue, oldest entry first. */
static etcd_response *list(void)
{
    etcd_get_options *options = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_get_options_set_sort(options, 1), "options", NULL);
    must(etcd_keys_get(client, NULL, directory, options, &response, &error), "list", &error);
    etcd_get_options_free(options);
    return response;
}

/* Returns the ticket's position from 0, or -1 if it is absent. Matches by value while the key is unknown. */
static int place_of(const struct ticket *ticket, const etcd_node *queue)
{
    for (size_t i = 0; i < etcd_node_child_count(queue); i++) {
        const etcd_node *entry = etcd_node_child(queue, i);
        if (ticket->key[0] != '\0' ? strcmp(etcd_node_key(entry, NULL), ticket->key) == 0
                                   : strcmp(etcd_node_value(entry, NULL), ticket->value) == 0) return (int)i;
    }
    return -1;
}

static void enter_queue(struct ticket *ticket)
{
    etcd_create_in_order_options *options = etcd_create_in_order_options_new();

    must(etcd_create_in_order_options_set_ttl_ms(options, TTL_MS), "options", NULL);
    for (ticket->key[0] = '\0'; ticket->key[0] == '\0';) {
        etcd_response *response = NULL;
        etcd_error *error = NULL;
        const etcd_node *entry = NULL;

        etcd_status status = etcd_keys_create_in_order(client, NULL, directory, ticket->value, ETCD_STRLEN, options,
                                                       &response, &error);
        if (etcd_error_outcome(error) == ETCD_MAYBE_APPLIED) {
            /* The response was lost, so search the queue for our value. An entry that is created after this check has no
             * owner, and blocks the queue until its TTL expires. */
            int place = place_of(ticket, etcd_response_node(response = list()));
            if (place >= 0) entry = etcd_node_child(etcd_response_node(response), (size_t)place);
        } else {
            must(status, "create", &error);
            entry = etcd_response_node(response);
        }
        if (entry) snprintf(ticket->key, sizeof ticket->key, "%s", etcd_node_key(entry, NULL));
        etcd_error_free(error);
        etcd_response_free(response);
    }
    etcd_create_in_order_options_free(options);
    ticket->alive = etcd_keys_keep_alive_async(client, NULL, ticket->key, NULL, 0, TTL_MS);
}

/* Waits until `key` is gone or an error requires reading the queue again. */
static void wait_for_end_of(const char *key, uint64_t index)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;

    must(etcd_watcher_options_set_after_index(options, index), "options", NULL);
    must(etcd_watcher_options_set_resync(options, 1), "options", NULL); /* A lost history then ends the wait, and is no error. */
    must(etcd_watcher_new(client, key, options, &watcher, &error), "watcher", &error);
    /* An entry's only events are its deletion and its expiry. */
    etcd_status status;
    while ((status = etcd_watcher_next(watcher, NULL, NULL, &error)) != ETCD_OK && etcd_error_is_transient(error))
        etcd_error_free(error);
    must(status, "watch", &error);
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
}

/* Deleting twice is harmless, and an entry that cannot be deleted expires. */
static void leave_queue(const struct ticket *ticket)
{
    double expiry = now() + TTL_MS / 1e3;
    int is_gone = 0;

    etcd_future_cancel(ticket->alive);
    etcd_future_free(ticket->alive);
    while (!is_gone && now() < expiry) {
        etcd_error *error = NULL;
        is_gone = etcd_keys_delete(client, NULL, ticket->key, NULL, NULL, &error) == ETCD_OK ||
                  etcd_error_is_key_not_found(error);
        etcd_error_free(error);
    }
}

/* Watches the preceding entry until ours is the first, while the library keeps ours alive. */
static void lock(struct ticket *ticket)
{
    int place;

    enter_queue(ticket);
    do {
        etcd_response *response = list();
        const etcd_node *queue = etcd_response_node(response);

        place = place_of(ticket, queue);
        if (place > 0) {
            const char *before = etcd_node_key(etcd_node_child(queue, (size_t)place - 1), NULL);
            wait_for_end_of(before, etcd_response_index(response));
        } else if (place < 0 || etcd_future_is_ready(ticket->alive)) {
            leave_queue(ticket);
            enter_queue(ticket); /* our entry may have expired: rejoin at the end */
            place = 1;
        }
        etcd_response_free(response);
    } while (place != 0);
}

static void *work(void *number)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    static int owners;
    const struct timespec at_work = {0, 20 * 1000 * 1000};
    struct ticket ticket;
    char host[64] = "";

    gethostname(host, sizeof host - 1);
    for (int turn = 0; turn < turns; turn++) {
        snprintf(ticket.value, sizeof ticket.value, "%s-%ld-%d-%d", host, (long)getpid(), *(int *)number, turn);
        lock(&ticket);
        double start = now();
        pthread_mutex_lock(&mutex);
        int owners_now = ++owners;
        pthread_mutex_unlock(&mutex);

        nanosleep(&at_work, NULL);

        pthread_mutex_lock(&mutex);
        owners--;
        pthread_mutex_unlock(&mutex);
        /* Longer work must check this between its steps. A stopped process can learn it too late. */
        if (etcd_future_is_ready(ticket.alive)) printf("%s lost the lock\n", ticket.value);
        else printf("%s had the lock from %.6f to %.6f\n", ticket.value, start, now());
        if (owners_now != 1) {
            fprintf(stderr, "%d owners at once\n", owners_now);
            exit(EXIT_FAILURE);
        }
        leave_queue(&ticket);
    }
    return NULL;
}

int main(int count, char **arguments)
{
    etcd_error *error = NULL;
    pthread_t threads[THREADS];
    int numbers[THREADS];

    if (count > 1) directory = arguments[1];
    if (count > 2) turns = atoi(arguments[2]);
    must(etcd_client_from_env(&client, &error), "client", &error);
    for (int i = 0; i < THREADS; i++) {
        numbers[i] = i;
        if (pthread_create(&threads[i], NULL, work, &numbers[i]) != 0) return EXIT_FAILURE;
    }
    for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
    must(etcd_client_close(client, 5000, NULL), "close", NULL); /* unlike free, waits for the background thread */
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
