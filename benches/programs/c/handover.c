/* handover URL WAITERS HANDOVERS: prints the microseconds of each handover of a lock, as JSON. benches/drivers/locks runs it. */
#include "connect.h"

#define NAME "bench-lock"

static etcd_error *error;

/* Starts an acquisition, and returns when its entry is in etcd. */
static etcd_future *enqueue(etcd_client *client, etcd_session *session)
{
    etcd_future *waiter = etcd_lock_acquire_async(session, NULL, NAME, ETCD_STRLEN, NULL, 0);
    char key[64];
    snprintf(key, sizeof key, NAME "/%llx", (unsigned long long)etcd_session_lease(session));
    for (size_t found = 0; found == 0;) {
        etcd_kv_response *response = NULL;
        must(etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &response, &error), "get", &error);
        found = etcd_kv_response_len(response);
        etcd_kv_response_free(response);
    }
    return waiter;
}

int main(int argc, char **argv)
{
    if (argc < 4) return EXIT_FAILURE;
    const int count = atoi(argv[2]) + 1, handovers = atoi(argv[3]);
    etcd_client *client = connect_client(argv[1], argc, argv);
    etcd_session *sessions[count];
    etcd_future *waiters[count];
    for (int i = 0; i < count; i++) {
        must(etcd_session_new(client, NULL, 600000, &sessions[i], &error), "session", &error);
        waiters[i] = enqueue(client, sessions[i]);
    }
    etcd_lock *lock = take_lock(waiters[0]);
    printf("{\"us\": [");
    for (int i = 0; i < handovers; i++) {
        sleep_seconds(number_argument(argc, argv, "hold", 0));
        const uint64_t begin = now_ns();
        must(etcd_lock_release(lock, NULL, &error), "release", &error);
        etcd_lock_free(lock);
        lock = take_lock(waiters[(i + 1) % count]);
        printf("%s%.0f", i == 0 ? "" : ", ", (double)(now_ns() - begin) / 1000);
        waiters[i % count] = enqueue(client, sessions[i % count]);
    }
    printf("]}\n");
    return EXIT_SUCCESS;
}
