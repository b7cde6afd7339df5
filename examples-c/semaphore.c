/* A semaphore in one key, like locksmith's. The value lists the holders, and is replaced only if it has not changed since
 * it was read. A program that finds its name in the list holds a slot, even if the response to its write was lost. A dead
 * program's slot stays taken until its name is removed. */
#define _POSIX_C_SOURCE 200809L

#include "semaphore_change.h"

#include <pthread.h>
#include <time.h>
#include <unistd.h>

#define THREADS 5

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int inside, most_inside;

/* Creates the key. It may already exist, from another program or from an attempt whose response was lost. */
static void create_if_absent(const char *text)
{
    etcd_error *error = NULL;
    etcd_status status;
    int is_known;

    do {
        status = etcd_keys_create(client, NULL, SEMAPHORE, text, ETCD_STRLEN, NULL, &error);
        is_known = etcd_error_outcome(error) != ETCD_MAYBE_APPLIED;
        if (is_known && etcd_error_api_code(error) != ETCD_API_NODE_EXIST) must(status, "create", &error);
        etcd_error_free(error);
    } while (!is_known);
}

static void *work(void *number)
{
    const struct timespec at_work = {0, 20 * 1000 * 1000};
    char name[32];

    snprintf(name, sizeof name, "%ld-%d", (long)getpid(), *(int *)number);
    for (int turn = 0; turn < 3; turn++) {
        change(name, 1);
        pthread_mutex_lock(&mutex);
        if (++inside > most_inside) most_inside = inside;
        printf("%s has a slot, %d in use\n", name, inside);
        pthread_mutex_unlock(&mutex);
        nanosleep(&at_work, NULL);
        pthread_mutex_lock(&mutex);
        inside--;
        pthread_mutex_unlock(&mutex);
        change(name, 0);
    }
    return NULL;
}

int main(void)
{
    pthread_t threads[THREADS];
    int numbers[THREADS];
    struct holders nobody = {{{0}}, 0};
    char text[128];

    client = connect_to_cluster();
    print_into(text, sizeof text, &nobody);
    create_if_absent(text);

    for (int i = 0; i < THREADS; i++) {
        numbers[i] = i;
        if (pthread_create(&threads[i], NULL, work, &numbers[i]) != 0) return EXIT_FAILURE;
    }
    for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
    printf("at most %d of %d slots were in use\n", most_inside, SLOTS);
    must(etcd_client_close(client, 5000, NULL), "close", NULL); /* unlike free, waits for the background thread */
    etcd_client_free(client);
    return most_inside <= SLOTS ? EXIT_SUCCESS : EXIT_FAILURE;
}
