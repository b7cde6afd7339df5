/* One process of the lock contest. tests/lib/go/v3/contender does the same with Go's client.
 *
 * contender NUMBER ENDPOINTS TTL_SECONDS SEED KEEP_FILE
 *
 * It prints notes as "NUMBER MICROSECONDS WHAT ID"; notes.rs reads them. It is a reader in every third turn. While KEEP_FILE
 * exists, it does not release as a writer, and while KEEP_FILE-reading exists, not as a reader. */
#define _GNU_SOURCE

#include <etcd_client.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define CHECK_EVERY_US 5000
#define CHECKS_PER_TURN 40
#define CHECKS_PER_WRITE 20
#define IDLE_SESSIONS 2
#define IDLE_US 30000000

static etcd_client *client;
static const char *number;
static char *writers_keep_file, *readers_keep_file;

static int64_t now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_BOOTTIME, &time);
    return (int64_t)time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static void note(int64_t time, const char *what, int64_t id)
{
    printf("%s %" PRId64 " %s %" PRId64 "\n", number, time, what, id);
    fflush(stdout);
}

/* Does not wait for the result, so that a silent member does not delay the checks. The store shows which writes arrived. */
static void write_fenced(const etcd_kv_put_options *fenced, int64_t token)
{
    char value[24];
    snprintf(value, sizeof value, "%" PRId64, token);
    etcd_future_free(etcd_kv_put_async(client, NULL, "fenced", ETCD_STRLEN, value, ETCD_STRLEN, fenced));
}

static etcd_status hold_and_release(etcd_lock *lock, bool is_reader)
{
    const char *keep_file = is_reader ? readers_keep_file : writers_keep_file;
    int64_t token = etcd_lock_revision(lock);
    etcd_kv_put_options *fenced = etcd_kv_put_options_new();

    note(now(), is_reader ? "shared" : "acquired", token);
    etcd_kv_put_options_set_lock(fenced, lock);
    for (int check = 0; check < CHECKS_PER_TURN || access(keep_file, F_OK) == 0; check++) {
        int64_t before = now();
        if (etcd_lock_status(lock) != ETCD_OK) {
            note(now(), "lost", token);
            break;
        }
        note(before, check < CHECKS_PER_TURN ? "held" : "kept", token);
        if (check % CHECKS_PER_WRITE == 0) write_fenced(fenced, token);
        usleep(CHECK_EVERY_US);
    }
    /* The first write races with the release or follows the loss. The second follows the release. */
    write_fenced(fenced, token);
    etcd_status status = etcd_lock_release(lock, NULL, NULL);
    write_fenced(fenced, token);
    etcd_kv_put_options_free(fenced);
    return status;
}

/* Every eighth call has a deadline of 2 to 2048 ms. */
static etcd_status take_turn(etcd_session *session)
{
    etcd_context *limit = rand() % 8 == 0 ? etcd_context_with_timeout_ms(NULL, 2 << rand() % 11) : NULL;
    etcd_lock *lock = NULL;
    etcd_lock_flags flags = rand() % 3 == 0 ? ETCD_LOCK_SHARED : 0;
    etcd_status status = etcd_lock_acquire_with_flags(session, limit, "lock", ETCD_STRLEN, NULL, 0, flags, &lock, NULL);

    if (status == ETCD_OK) status = hold_and_release(lock, flags == ETCD_LOCK_SHARED);
    etcd_lock_free(lock);
    etcd_context_free(limit);
    return status;
}

/* Keeps a session alive but unused, because its next turn would hide an orphaned entry. Returns 0 if there is no room. */
static int set_aside(etcd_session *session)
{
    static etcd_session *idle[IDLE_SESSIONS];
    static int64_t until[IDLE_SESSIONS];

    for (int i = 0; i < IDLE_SESSIONS; i++) {
        if (now() < until[i]) continue;
        etcd_session_free(idle[i]);
        idle[i] = session;
        until[i] = now() + IDLE_US;
        note(now(), "gave-up", etcd_session_lease(session));
        return 1;
    }
    return 0;
}

int main(int count, char **arguments)
{
    etcd_config *config = etcd_config_new();
    etcd_session *session = NULL;

    if (count != 6 || etcd_config_add_endpoint(config, arguments[2]) || etcd_config_set_proxy(config, NULL) ||
        etcd_client_new(config, &client, NULL))
        return EXIT_FAILURE;
    number = arguments[1];
    writers_keep_file = arguments[5];
    if (asprintf(&readers_keep_file, "%s-reading", writers_keep_file) < 0) return EXIT_FAILURE;
    srand((unsigned)atoi(arguments[4]));
    for (;;) {
        etcd_status status = ETCD_OK;
        if (etcd_session_status(session) != ETCD_OK) {
            etcd_session_free(session);
            status = etcd_session_new(client, NULL, atoi(arguments[3]) * 1000, &session, NULL);
        }
        if (status == ETCD_OK) status = take_turn(session);
        if (status == ETCD_OK) continue;
        if (status < ETCD_ERR_CANCELED || status >= ETCD_ERR_NO_MEMORY) {
            fprintf(stderr, "contender %s: %s\n", number, etcd_status_name(status));
            return EXIT_FAILURE;
        }
        if (etcd_session_status(session) == ETCD_OK && set_aside(session)) session = NULL;
        usleep(100000);
    }
}
