/* Of all programs that run this, one at a time is the leader and does the job. If it dies, the next takes over after the TTL. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

#define TTL_MS 30000

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* One round of the job. Calls that get `term` as their context end when the leadership ends. */
static void do_round(etcd_client *client, const etcd_context *term, int round)
{
    etcd_kv_response *leader = NULL;

    /* Any program can ask who leads; etcd_lock_observe waits for a change. */
    etcd_lock_holder(client, term, "/example/leader", ETCD_STRLEN, &leader, NULL);
    const etcd_kv *entry = etcd_kv_response_get(leader, 0);
    if (entry) printf("round %d, led by %s\n", round, etcd_kv_value(entry, NULL));
    etcd_kv_response_free(leader);
}

int main(int count, char **arguments)
{
    const char *me = count > 1 ? arguments[1] : "node-1";
    etcd_client *client = NULL;
    etcd_context *stop = etcd_context_new(NULL); /* a service cancels it at SIGTERM: see signals.c */
    etcd_error *error = NULL;
    int rounds = 0;

    must(etcd_client_from_env(&client, &error), "client", &error);
    while (etcd_context_status(stop) == ETCD_OK) {
        etcd_lock *lock = NULL;
        if (etcd_client_lock(client, stop, "/example/leader", ETCD_STRLEN, me, ETCD_STRLEN, TTL_MS, &lock, &error) != ETCD_OK) {
            fprintf(stderr, "not elected: %s\n", etcd_error_message(error));
            etcd_error_free(error);
            etcd_context_wait(stop, 1000);
            continue;
        }
        etcd_context *term = etcd_lock_context(lock, stop);
        while (etcd_context_wait(term, 50) == ETCD_ERR_NOT_READY) {
            do_round(client, term, ++rounds);
            if (rounds == 3) etcd_context_cancel(stop);
        }
        puts(etcd_context_status(term) == ETCD_ERR_LEASE_LOST ? "lost the leadership" : "resigning");
        etcd_context_free(term);
        etcd_lock_free(lock);
    }
    /* Waits for the release, so that the next leader need not wait for the TTL. */
    must(etcd_client_close(client, 30000, &error), "close", &error);
    etcd_context_free(stop);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
