/* A lock with a queue, like Vault's. Each program appends an entry with a TTL to a directory. The first entry holds the
 * lock, and each waiting program watches the entry before its own. Entries of dead programs expire.
 * lock_queue [DIRECTORY [TURNS]]: 4 threads each take the lock TURNS times. Several programs may run at once. */
#define _POSIX_C_SOURCE 200809L

#include "lock_queue_turn.h"

#include <pthread.h>
#include <unistd.h>

#define THREADS 4

static int turns = 3;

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
    pthread_t threads[THREADS];
    int numbers[THREADS];

    if (count > 1) directory = arguments[1];
    if (count > 2) turns = atoi(arguments[2]);
    client = connect_to_cluster();
    for (int i = 0; i < THREADS; i++) {
        numbers[i] = i;
        if (pthread_create(&threads[i], NULL, work, &numbers[i]) != 0) return EXIT_FAILURE;
    }
    for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
    must(etcd_client_close(client, 5000, NULL), "close", NULL); /* unlike free, waits for the background thread */
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
