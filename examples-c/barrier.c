/* A barrier: participants wait until N have arrived. An arrival is a key with the lease of a session, so a dead participant stops
 * counting when its session expires, but not before. The opening is a key without a lease, so a slow participant finds it even after
 * the others have left.
 *
 * barrier wait NAME N TTL_MS   is one participant. N is at most 128, which is etcd's limit for the comparisons of a transaction.
 * barrier reset NAME           closes the barrier again, once everybody has left.
 * barrier                      plays all participants in turn. */
#include <etcd_client.h>

#include <inttypes.h>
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
static char prefix[200], arrivals[220], opening[220];

static etcd_session *arrive(int64_t ttl_ms)
{
    etcd_kv_put_options *leased = etcd_kv_put_options_new();
    etcd_session *session = NULL;
    etcd_error *error = NULL;
    char key[240];

    must(etcd_session_new(client, NULL, ttl_ms, &session, &error), "session", &error);
    snprintf(key, sizeof key, "%s%" PRIx64, arrivals, (uint64_t)etcd_session_lease(session));
    etcd_kv_put_options_set_lease(leased, etcd_session_lease(session));
    must(etcd_kv_put(client, NULL, key, ETCD_STRLEN, "", 0, leased, NULL, &error), "arrive", &error);
    etcd_kv_put_options_free(leased);
    return session;
}

/* An arrival can expire after it was counted, so etcd checks them all again, atomically with the write. */
static bool try_to_open(const etcd_kv_response *arrived, size_t needed)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    for (size_t i = 0; i < needed; i++)
        etcd_kv_txn_if(txn, etcd_kv_key(etcd_kv_response_get(arrived, i), NULL), ETCD_STRLEN, ETCD_KV_VERSION, ETCD_GREATER, 0);
    etcd_kv_txn_put(txn, opening, ETCD_STRLEN, "", 0, NULL);
    must(etcd_kv_commit(client, NULL, txn, &response, &error), "open", &error);
    bool is_open = etcd_kv_response_succeeded(response);
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
    return is_open;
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

/* Returns false if this participant's own arrival is gone while the barrier is closed. */
static bool pass(const etcd_session *session, size_t needed)
{
    etcd_kv_get_options *all = etcd_kv_get_options_new();
    etcd_kv_txn *look = etcd_kv_txn_new();
    bool is_open = false, is_counted = true;

    etcd_kv_get_options_set_prefix(all, 1);
    etcd_kv_txn_get(look, opening, ETCD_STRLEN, NULL);
    etcd_kv_txn_get(look, arrivals, ETCD_STRLEN, all);
    while (!is_open && is_counted) {
        etcd_kv_response *response = NULL;
        etcd_error *error = NULL;

        must(etcd_kv_commit(client, NULL, look, &response, &error), "get", &error);
        const etcd_kv_response *arrived = etcd_kv_response_part(response, 1);
        size_t count = etcd_kv_response_len(arrived);
        is_counted = false;
        for (size_t i = 0; i < count; i++)
            if (etcd_kv_lease(etcd_kv_response_get(arrived, i)) == etcd_session_lease(session)) is_counted = true;
        is_open = etcd_kv_response_len(etcd_kv_response_part(response, 0)) > 0 || (count >= needed && try_to_open(arrived, needed));
        if (!is_open && is_counted) {
            printf("waiting: %d of %d have arrived\n", (int)count, (int)needed);
            wait_for_change_after(etcd_kv_response_revision(response));
        }
        etcd_kv_response_free(response);
    }
    puts(is_open ? "passed" : "no longer counted");
    etcd_kv_txn_free(look);
    etcd_kv_get_options_free(all);
    return is_open;
}

/* Removes the arrival at once. If that fails, it expires. */
static void leave(etcd_session *session)
{
    etcd_session_close(session, NULL, NULL);
    etcd_session_free(session);
}

static void reset(void)
{
    etcd_error *error = NULL;
    must(etcd_kv_delete(client, NULL, opening, ETCD_STRLEN, NULL, NULL, &error), "reset", &error);
}

static bool play_all(void)
{
    etcd_session *sessions[3];
    bool is_ok = true;

    reset();
    for (int i = 0; i < 3; i++) {
        sessions[i] = arrive(30000);
        printf("participant %d has arrived\n", i + 1);
    }
    /* The last one is slow: it looks only after the others have left. */
    for (int i = 0; i < 3; i++) {
        printf("participant %d: ", i + 1);
        if (!pass(sessions[i], 3)) is_ok = false;
        leave(sessions[i]);
    }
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
    bool is_wait = count == 5 && strcmp(arguments[1], "wait") == 0 && positive(arguments[3]) && positive(arguments[4]);
    bool is_reset = count == 3 && strcmp(arguments[1], "reset") == 0, is_ok = true;
    int length = snprintf(prefix, sizeof prefix, "%s/", count > 2 ? arguments[2] : "/example/barrier");
    etcd_error *error = NULL;

    if ((count > 1 && !is_wait && !is_reset) || length >= (int)sizeof prefix) {
        fputs("usage: barrier [wait NAME N TTL_MS | reset NAME], with a NAME of up to 198 bytes\n", stderr);
        return 2;
    }
    snprintf(arrivals, sizeof arrivals, "%sarrived/", prefix);
    snprintf(opening, sizeof opening, "%sopen", prefix);
    setvbuf(stdout, NULL, _IONBF, 0); /* Another program may wait for each line. */

    must(etcd_client_from_env(&client, &error), "client", &error);
    if (is_wait) {
        etcd_session *session = arrive(positive(arguments[4]));
        is_ok = pass(session, (size_t)positive(arguments[3]));
        leave(session);
    } else if (is_reset) {
        reset();
    } else {
        is_ok = play_all();
    }
    must(etcd_client_close(client, 30000, &error), "close", &error);
    etcd_client_free(client);
    return is_ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
