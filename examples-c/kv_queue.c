/* A queue for many workers, ordered by create revision. A worker claims a job with a key that has the lease of its session, and removes
 * the job only when it is done. So the job of a dead worker returns when its session expires, and must be safe to run again.
 *
 * kv_queue push NAME ID JOB   adds a job.
 * kv_queue work NAME TTL_MS   is one worker, until the queue is empty. A line of input, or its end, finishes the current job.
 * kv_queue                    adds three jobs and does them. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static etcd_client *client;
static char prefix[200], jobs[220], claims[220];

struct key {
    char text[400];
};

static struct key key_of(const char *folder, const char *id)
{
    struct key key;
    if (snprintf(key.text, sizeof key.text, "%s%s", folder, id) >= (int)sizeof key.text) must(ETCD_ERR_INVALID_ARGUMENT, "long id", NULL);
    return key;
}

/* Fails if a job with this id is in the queue. */
static void push(const char *id, const char *job)
{
    etcd_kv_put_options *if_absent = etcd_kv_put_options_new();
    etcd_error *error = NULL;
    struct key key = key_of(jobs, id);

    etcd_kv_put_options_set_prev_revision(if_absent, 0);
    must(etcd_kv_put(client, NULL, key.text, ETCD_STRLEN, job, ETCD_STRLEN, if_absent, NULL, &error), "push", &error);
    etcd_kv_put_options_free(if_absent);
}

/* Frees the transaction, and returns whether its comparisons held. */
static bool commit(etcd_kv_txn *txn, const char *what)
{
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    /* An error with ETCD_MAYBE_APPLIED loses no job: a claim ends with this process, and only a finished job is removed. */
    must(etcd_kv_commit(client, NULL, txn, &response, &error), what, &error);
    bool has_succeeded = etcd_kv_response_succeeded(response);
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
    return has_succeeded;
}

/* Returns false if another worker has the job, or has finished it since it was read. */
static bool claim(const etcd_kv *job, int64_t lease)
{
    const char *key = etcd_kv_key(job, NULL);
    struct key mark = key_of(claims, key + strlen(jobs));
    etcd_kv_put_options *leased = etcd_kv_put_options_new();
    etcd_kv_txn *txn = etcd_kv_txn_new();

    etcd_kv_put_options_set_lease(leased, lease);
    etcd_kv_txn_if(txn, key, ETCD_STRLEN, ETCD_KV_MOD_REVISION, ETCD_EQUAL, etcd_kv_mod_revision(job));
    etcd_kv_txn_if(txn, mark.text, ETCD_STRLEN, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    etcd_kv_txn_put(txn, mark.text, ETCD_STRLEN, "", 0, leased);
    etcd_kv_put_options_free(leased);
    return commit(txn, "claim");
}

/* This process can be paused for longer than its TTL, so etcd checks the claim, atomically with the delete. A result that is
 * written in this transaction is written only once. */
static bool finish(const etcd_kv *job, int64_t lease)
{
    const char *key = etcd_kv_key(job, NULL);
    struct key mark = key_of(claims, key + strlen(jobs));
    etcd_kv_txn *txn = etcd_kv_txn_new();

    etcd_kv_txn_if(txn, key, ETCD_STRLEN, ETCD_KV_MOD_REVISION, ETCD_EQUAL, etcd_kv_mod_revision(job));
    etcd_kv_txn_if(txn, mark.text, ETCD_STRLEN, ETCD_KV_LEASE, ETCD_EQUAL, lease);
    etcd_kv_txn_delete(txn, key, ETCD_STRLEN, NULL);
    etcd_kv_txn_delete(txn, mark.text, ETCD_STRLEN, NULL);
    return commit(txn, "finish");
}

/* The watch starts at the revision of the caller's read, so it also sees a change that came before this call. */
static void wait_for_change_after(int64_t revision)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_error *error = NULL;

    etcd_kv_watcher_options_set_prefix(options, 1);
    etcd_kv_watcher_options_set_after_revision(options, revision);
    etcd_kv_watcher_options_set_state(options, 1); /* A compaction then ends the wait, and is no error. */
    must(etcd_kv_watcher_new(client, prefix, ETCD_STRLEN, options, &watcher, &error), "watcher", &error);
    etcd_status status;
    while ((status = etcd_kv_watcher_next(watcher, NULL, NULL, &error)) != ETCD_OK && etcd_error_is_transient(error))
        etcd_error_free(error);
    must(status, "watch", &error);
    etcd_kv_watcher_free(watcher);
    etcd_kv_watcher_options_free(options);
}

/* Returns false after the loss of a claim. */
static bool work_until_empty(int64_t ttl_ms, bool reads_input)
{
    etcd_kv_get_options *oldest = etcd_kv_get_options_new();
    etcd_session *session = NULL;
    etcd_error *error = NULL;
    bool is_empty = false, is_ok = true;

    must(etcd_session_new(client, NULL, ttl_ms, &session, &error), "session", &error);
    int64_t lease = etcd_session_lease(session);
    etcd_kv_get_options_set_prefix(oldest, 1);
    etcd_kv_get_options_set_sort(oldest, ETCD_KV_CREATE_REVISION, 0);
    etcd_kv_get_options_set_limit(oldest, 100); /* At most this many jobs run at once. */

    while (!is_empty && is_ok) {
        etcd_kv_response *queue = NULL;
        size_t i = 0;

        must(etcd_kv_get(client, NULL, jobs, ETCD_STRLEN, oldest, &queue, &error), "get", &error);
        is_empty = etcd_kv_response_len(queue) == 0;
        while (i < etcd_kv_response_len(queue) && !claim(etcd_kv_response_get(queue, i), lease)) i++;
        const etcd_kv *job = etcd_kv_response_get(queue, i);
        if (job) {
            printf("took: %s\n", etcd_kv_value(job, NULL));
            for (int c = 0; reads_input && c != '\n' && c != EOF;) c = getchar(); /* This stands for the work. */
            is_ok = finish(job, lease);
            printf("%s: %s\n", is_ok ? "done" : "lost", etcd_kv_value(job, NULL));
        } else if (!is_empty) {
            puts("waiting"); /* Other workers have the remaining jobs, but any of them may die. */
            wait_for_change_after(etcd_kv_response_revision(queue));
        }
        etcd_kv_response_free(queue);
    }
    etcd_session_free(session);
    etcd_kv_get_options_free(oldest);
    return is_ok;
}

/* Returns 0 unless the text is a positive number. */
static long positive(const char *text)
{
    char *end = NULL;
    long number = strtol(text, &end, 10);
    return *end == '\0' && number > 0 ? number : 0;
}

int main(int count, char **arguments)
{
    bool is_push = count == 5 && strcmp(arguments[1], "push") == 0, is_ok = true;
    bool is_work = count == 4 && strcmp(arguments[1], "work") == 0 && positive(arguments[3]);
    int length = snprintf(prefix, sizeof prefix, "%s/", count > 2 ? arguments[2] : "/example/kv-queue");
    etcd_error *error = NULL;

    if ((count > 1 && !is_push && !is_work) || length >= (int)sizeof prefix) {
        fputs("usage: kv_queue [push NAME ID JOB | work NAME TTL_MS], with a NAME of up to 198 bytes\n", stderr);
        return 2;
    }
    snprintf(jobs, sizeof jobs, "%sjobs/", prefix);
    snprintf(claims, sizeof claims, "%sheld/", prefix); /* It is as long as "jobs/", so every job's id fits into a claim. */
    setvbuf(stdout, NULL, _IONBF, 0);                   /* Another program may wait for each line. */

    must(etcd_client_from_env(&client, &error), "client", &error);
    if (is_push) {
        push(arguments[3], arguments[4]);
    } else if (is_work) {
        is_ok = work_until_empty(positive(arguments[3]), true);
    } else {
        push("f3", "build");
        push("07", "test");
        push("a9", "deploy");
        is_ok = work_until_empty(30000, false);
    }
    must(etcd_client_close(client, 30000, &error), "close", &error); /* This revokes the session's lease. */
    etcd_client_free(client);
    return is_ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
