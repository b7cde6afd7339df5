/* A semaphore: first come, first served. Each participant has an entry with the lease of its session, and the N oldest entries hold
 * the slots. So the slot of a dead holder becomes free when its session expires. All participants must use the same N.
 *
 * semaphore NAME N TTL_MS   is one participant, which holds its slot until it reads a line or the end of its input.
 * semaphore                 plays all participants in turn. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static etcd_client *client;
static char prefix[200];

struct entry {
    etcd_session *session;
    int64_t revision; /* The create revision is the place in the line. */
};

static struct entry join(int64_t ttl_ms)
{
    etcd_kv_put_options *leased = etcd_kv_put_options_new();
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;
    struct entry entry = {NULL, 0};
    char key[220];

    must(etcd_session_new(client, NULL, ttl_ms, &entry.session, &error), "session", &error);
    snprintf(key, sizeof key, "%s%" PRIx64, prefix, (uint64_t)etcd_session_lease(entry.session));
    etcd_kv_put_options_set_lease(leased, etcd_session_lease(entry.session));
    must(etcd_kv_put(client, NULL, key, ETCD_STRLEN, "", 0, leased, &response, &error), "join", &error);
    entry.revision = etcd_kv_response_revision(response);
    etcd_kv_response_free(response);
    etcd_kv_put_options_free(leased);
    return entry;
}

/* The watch starts at the revision of the caller's read, so it also sees a delete that came before this call. */
static void wait_for_delete_after(int64_t revision)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_error *error = NULL;

    etcd_kv_watcher_options_set_prefix(options, 1);
    etcd_kv_watcher_options_set_skip_puts(options, 1);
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

/* Returns false if the entry is gone. A slot ends with its session, so real work runs under etcd_session_context. */
static bool acquire(struct entry entry, size_t slots)
{
    etcd_kv_get_options *up_to_mine = etcd_kv_get_options_new();
    bool is_in_line = true, has_slot = false;

    etcd_kv_get_options_set_prefix(up_to_mine, 1);
    etcd_kv_get_options_set_create_revisions(up_to_mine, 0, entry.revision);
    etcd_kv_get_options_set_sort(up_to_mine, ETCD_KV_CREATE_REVISION, 1);
    while (is_in_line && !has_slot) {
        etcd_kv_response *line = NULL;
        etcd_error *error = NULL;

        must(etcd_kv_get(client, NULL, prefix, ETCD_STRLEN, up_to_mine, &line, &error), "get", &error);
        /* A waiter without an entry must not take a slot, because those behind it would not count it. */
        is_in_line = etcd_kv_create_revision(etcd_kv_response_get(line, 0)) == entry.revision;
        has_slot = is_in_line && etcd_kv_response_len(line) <= slots;
        if (is_in_line && !has_slot) {
            printf("waiting behind %d\n", (int)etcd_kv_response_len(line) - 1);
            wait_for_delete_after(etcd_kv_response_revision(line));
        }
        etcd_kv_response_free(line);
    }
    puts(has_slot ? "has a slot" : "lost its place");
    etcd_kv_get_options_free(up_to_mine);
    return has_slot;
}

/* Removes the entry at once. If that fails, it expires. */
static void leave(struct entry entry)
{
    puts(etcd_session_status(entry.session) == ETCD_OK ? "leaves" : "has lost its session");
    etcd_session_close(entry.session, NULL, NULL);
    etcd_session_free(entry.session);
}

/* Four participants share two slots, so each of the last two needs an earlier one to leave. */
static bool play_all(void)
{
    struct entry entries[4];
    bool is_ok = true;

    for (int i = 0; i < 4; i++) entries[i] = join(30000);
    for (int i = 0; i < 4 + 2; i++) {
        if (i >= 2) {
            printf("participant %d ", i - 1);
            leave(entries[i - 2]);
        }
        if (i < 4) {
            printf("participant %d ", i + 1);
            if (!acquire(entries[i], 2)) is_ok = false;
        }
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
    bool is_one = count == 4 && positive(arguments[2]) && positive(arguments[3]), is_ok;
    /* Two runs that play all participants could block each other, so each has its own name. */
    int length = is_one ? snprintf(prefix, sizeof prefix, "%s/", arguments[1])
                        : snprintf(prefix, sizeof prefix, "/example/semaphore-%ld/", (long)getpid());
    etcd_error *error = NULL;

    if ((count > 1 && !is_one) || length >= (int)sizeof prefix) {
        fputs("usage: semaphore [NAME N TTL_MS], with a NAME of up to 198 bytes\n", stderr);
        return 2;
    }
    setvbuf(stdout, NULL, _IONBF, 0); /* Another program may wait for each line. */

    must(etcd_client_from_env(&client, &error), "client", &error);
    if (is_one) {
        struct entry entry = join(positive(arguments[3]));
        is_ok = acquire(entry, (size_t)positive(arguments[2]));
        for (int c = 0; is_ok && c != '\n' && c != EOF;) c = getchar();
        is_ok = is_ok && etcd_session_status(entry.session) == ETCD_OK;
        leave(entry);
    } else {
        is_ok = play_all();
    }
    must(etcd_client_close(client, 30000, &error), "close", &error);
    etcd_client_free(client);
    return is_ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
