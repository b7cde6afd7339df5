/* The workloads put, swap, counter, free-lock and current, which docs/performance.md describes under "Contention".
 *
 * name=KEY    the counter, or what the key of each thread begins with
 * clients=N   the threads are divided among N clients (1)
 * keys=N      how many keys a current read must find */
#include "measure.h"

#include "connect.h"

#define PREFIX "/registry/key-"

typedef struct caller {
    etcd_client *client;
    char key[KEY_SIZE];
    int64_t revision; /* of the key; 0 if it is not known */
    etcd_session *session;
    etcd_mirror *mirror;
} caller;

static etcd_client **clients;
static size_t client_count, key_count;
static atomic_flag has_failed = ATOMIC_FLAG_INIT;

static void client_open(const setting *setting)
{
    client_count = (size_t)number_argument(setting->argc, setting->argv, "clients", 1);
    key_count = (size_t)number_argument(setting->argc, setting->argv, "keys", 0);
    clients = calloc(client_count, sizeof(etcd_client *));
    for (size_t i = 0; i < client_count; i++) clients[i] = connect_client(setting->url, setting->argc, setting->argv);
}

static void *client_connect(const setting *setting, unsigned thread)
{
    const char *name = text_argument(setting->argc, setting->argv, "name", workloads[setting->workload].key);
    caller *caller = calloc(1, sizeof *caller);
    etcd_error *error = NULL;
    caller->client = clients[thread % client_count];
    if (setting->workload == COUNTER) snprintf(caller->key, KEY_SIZE, "%s", name);
    else snprintf(caller->key, KEY_SIZE, "%s-%u", name, thread);
    if (setting->workload == FREE_LOCK) must(etcd_session_new(caller->client, NULL, 600000, &caller->session, &error), "session", &error);
    if (setting->workload == CURRENT) {
        /* The mirror has another client, so that only etcd can tell it of the write. */
        etcd_client *reader = connect_client(setting->url, setting->argc, setting->argv);
        etcd_context *unlimited = etcd_context_new(NULL);
        must(etcd_mirror_new(reader, PREFIX, ETCD_STRLEN, &caller->mirror, &error), "mirror", &error);
        must(etcd_mirror_wait(caller->mirror, unlimited, 0, &error), "mirror", &error);
        etcd_context_free(unlimited);
    }
    return caller;
}

static bool put(caller *caller, const etcd_kv_put_options *options, etcd_error **error)
{
    etcd_kv_response *response = NULL;
    etcd_status status = etcd_kv_put(caller->client, NULL, caller->key, ETCD_STRLEN, put_value(), VALUE_LENGTH, options, &response, error);
    caller->revision = status == ETCD_OK && etcd_kv_response_succeeded(response) ? etcd_kv_response_revision(response) : 0;
    etcd_kv_response_free(response);
    return caller->revision > 0;
}

static bool swap(caller *caller, etcd_error **error)
{
    if (caller->revision == 0) return put(caller, NULL, error);
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    etcd_kv_put_options_set_prev_revision(options, caller->revision);
    bool is_right = put(caller, options, error);
    etcd_kv_put_options_free(options);
    return is_right;
}

static etcd_status add_one(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    (void)user_data;
    char text[24];
    snprintf(text, sizeof text, "%lld", current != NULL ? strtoll(etcd_kv_value(current, NULL), NULL, 10) + 1 : 1);
    return etcd_kv_change_put(change, text, ETCD_STRLEN);
}

static bool raise_counter(const caller *caller, etcd_error **error)
{
    /* Go's STM has no deadline either. */
    etcd_context *unlimited = etcd_context_new(NULL);
    etcd_status status = etcd_kv_update(caller->client, unlimited, caller->key, ETCD_STRLEN, NULL, add_one, NULL, NULL, error);
    etcd_context_free(unlimited);
    return status == ETCD_OK;
}

static bool lock_and_unlock(const caller *caller, etcd_error **error)
{
    etcd_lock *lock = NULL;
    etcd_status status = etcd_lock_acquire(caller->session, NULL, caller->key, ETCD_STRLEN, NULL, 0, &lock, error);
    if (status == ETCD_OK) status = etcd_lock_release(lock, NULL, error);
    etcd_lock_free(lock);
    return status == ETCD_OK;
}

static bool has_all_values(const etcd_kv_response *response)
{
    if (etcd_kv_response_len(response) != key_count) return false;
    for (size_t i = 0; i < key_count; i++) {
        size_t length = 0;
        if (etcd_kv_value(etcd_kv_response_get(response, i), &length) == NULL || length != VALUE_LENGTH) return false;
    }
    return true;
}

static bool read_current(caller *caller, etcd_error **error)
{
    if (!put(caller, NULL, error) || etcd_mirror_wait(caller->mirror, NULL, -1, error) != ETCD_OK) return false;
    etcd_kv_response *response = NULL;
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(options, 1);
    etcd_status status = etcd_mirror_get(caller->mirror, PREFIX, ETCD_STRLEN, options, &response, error);
    bool is_right = status == ETCD_OK && etcd_kv_response_revision(response) >= caller->revision && has_all_values(response);
    etcd_kv_response_free(response);
    etcd_kv_get_options_free(options);
    return is_right;
}

static bool call(caller *caller, workload workload, etcd_error **error)
{
    switch (workload) {
    case PUT: return put(caller, NULL, error);
    case SWAP: return swap(caller, error);
    case COUNTER: return raise_counter(caller, error);
    case FREE_LOCK: return lock_and_unlock(caller, error);
    case CURRENT: return read_current(caller, error);
    default: return false;
    }
}

static bool client_call(void *connection, const setting *setting, uint64_t event)
{
    (void)event;
    etcd_error *error = NULL;
    if (call(connection, setting->workload, &error)) return true;
    /* The driver reads this pipe only at the end, so more lines could fill it. */
    if (!atomic_flag_test_and_set(&has_failed))
        fprintf(stderr, "The first failed call: %s\n", error != NULL ? etcd_error_message(error) : "its response was wrong");
    etcd_error_free(error);
    return false;
}

static void client_disconnect(void *connection)
{
    caller *caller = connection;
    etcd_mirror_free(caller->mirror);
    etcd_session_free(caller->session);
    free(caller);
}
