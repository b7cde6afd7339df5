/* readers URL READERS: readers wait behind a writer, and another writer behind them.
 * benches/drivers/locks runs it, and starts each step. */
#include "connect.h"

#define NAME "bench-lock"

/* The script watches etcd from outside between the steps, so that this program sends nothing but what the lock needs. */
static void report_and_wait(const char *line)
{
    puts(line);
    fflush(stdout);
    if (getchar() == EOF) exit(EXIT_SUCCESS);
}

static etcd_future *ask(etcd_session *session, etcd_lock_flags flags)
{
    return etcd_lock_acquire_with_flags_async(session, NULL, NAME, ETCD_STRLEN, NULL, 0, flags);
}

int main(int argc, char **argv)
{
    const int count = argc < 3 ? 0 : (int)strtol(argv[2], NULL, 10);
    if (count < 1) return EXIT_FAILURE;
    etcd_client *client = connect_client(argv[1], argc, argv);
    etcd_error *error = NULL;
    etcd_session *sessions[count + 2];
    etcd_future *calls[count];
    etcd_lock *locks[count];
    for (int i = 0; i < count + 2; i++) must(etcd_session_new(client, NULL, 600000, &sessions[i], &error), "session", &error);
    etcd_lock *first_writer = take_lock(ask(sessions[count], 0));
    report_and_wait("a writer holds the lock");

    for (int i = 0; i < count; i++) calls[i] = ask(sessions[i], ETCD_LOCK_SHARED);
    report_and_wait("the readers have asked");

    etcd_future *last_writer = ask(sessions[count + 1], 0);
    report_and_wait("another writer has asked");

    const uint64_t begin = now_ns();
    must(etcd_lock_release(first_writer, NULL, &error), "release", &error);
    for (int i = 0; i < count; i++) locks[i] = take_lock(calls[i]);
    char result[64];
    snprintf(result, sizeof result, "{\"us\": %.0f}", (double)(now_ns() - begin) / 1000);
    for (int i = 0; i < count; i++) calls[i] = etcd_lock_release_async(locks[i], NULL);
    for (int i = 0; i < count; i++) {
        must(etcd_future_wait(calls[i], 60000), "wait", NULL);
        must(etcd_future_take(calls[i], &error), "release", &error);
        etcd_future_free(calls[i]);
        etcd_lock_free(locks[i]);
    }
    take_lock(last_writer);
    report_and_wait(result);
    return EXIT_SUCCESS;
}
