/* Runs the step that each line of its input names, and answers "ok" or why it failed. tests/lib/go/v3/workload is its twin. */
#define _POSIX_C_SOURCE 200809L
#include <etcd_client.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#define KEY "app/key"
#define TTL_MS 10000
#define MAX_SESSIONS 1000

static etcd_client *client;
static char *value;
static size_t value_len;
static etcd_session *sessions[MAX_SESSIONS];
static size_t session_count;
static etcd_lock *held;
static etcd_kv_watcher *watcher;
static int64_t put_revision, seen_revision, seen_version;

/* These two belong to the current step. */
static etcd_context *context;
static etcd_error *error;

static const char *answer(etcd_status status)
{
    return status == ETCD_OK ? "ok" : etcd_error_message(error);
}

static const char *put(void)
{
    etcd_kv_response *response = NULL;
    etcd_status status = etcd_kv_put(client, context, KEY, ETCD_STRLEN, value, value_len, NULL, &response, &error);
    if (status == ETCD_OK) put_revision = etcd_kv_response_revision(response);
    etcd_kv_response_free(response);
    return answer(status);
}

static const char *get(void)
{
    return answer(etcd_kv_get(client, context, KEY, ETCD_STRLEN, NULL, NULL, &error));
}

/* Follows the key from its first version up to the latest put. */
static const char *watch(void)
{
    etcd_status status = ETCD_OK;
    bool is_in_order = true;

    if (watcher == NULL) {
        etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
        etcd_kv_watcher_options_set_start_revision(options, 1);
        status = etcd_kv_watcher_new(client, KEY, ETCD_STRLEN, options, &watcher, &error);
        etcd_kv_watcher_options_free(options);
    }
    while (status == ETCD_OK && (seen_revision == 0 || seen_revision < put_revision)) {
        etcd_kv_events *events = NULL;
        status = etcd_kv_watcher_next(watcher, context, &events, &error);
        for (size_t i = 0; i < etcd_kv_events_len(events); i++) {
            const etcd_kv *kv = etcd_kv_events_kv(events, i);
            if (etcd_kv_version(kv) != ++seen_version) is_in_order = false;
            seen_revision = etcd_kv_mod_revision(kv);
        }
        etcd_kv_events_free(events);
    }
    return is_in_order ? answer(status) : "an event is missing or repeated";
}

static const char *open_session(void)
{
    if (session_count == MAX_SESSIONS) return "there are too many sessions";
    etcd_status status = etcd_session_new(client, context, TTL_MS, &sessions[session_count], &error);
    if (status == ETCD_OK) session_count++;
    return answer(status);
}

static const char *check_sessions(void)
{
    static char text[80];
    size_t lost = 0;

    for (size_t i = 0; i < session_count; i++) lost += etcd_session_status(sessions[i]) != ETCD_OK;
    snprintf(text, sizeof text, "%zu of %zu sessions are lost", lost, session_count);
    return lost == 0 ? "ok" : text;
}

static const char *lock(void)
{
    return answer(etcd_lock_acquire(sessions[0], context, "app/lock", ETCD_STRLEN, NULL, 0, &held, &error));
}

/* Shows that etcd also regards the lock as held. */
static const char *fenced_put(void)
{
    etcd_kv_put_options *fenced = etcd_kv_put_options_new();
    etcd_kv_put_options_set_lock(fenced, held);
    etcd_status status = etcd_kv_put(client, context, "app/result", ETCD_STRLEN, "", 0, fenced, NULL, &error);
    etcd_kv_put_options_free(fenced);
    return answer(status);
}

static const char *unlock(void)
{
    etcd_status status = etcd_lock_release(held, context, &error);
    etcd_lock_free(held);
    held = NULL;
    return answer(status);
}

static const char *use_up_descriptors(void)
{
    int result = setrlimit(RLIMIT_NOFILE, &(struct rlimit){.rlim_cur = 256, .rlim_max = 256});
    while (result >= 0) result = dup(STDIN_FILENO);
    return errno == EMFILE ? "ok" : strerror(errno);
}

static const char *run(const char *step)
{
    if (strcmp(step, "put") == 0) return put();
    if (strcmp(step, "get") == 0) return get();
    if (strcmp(step, "watch") == 0) return watch();
    if (strcmp(step, "open-session") == 0) return open_session();
    if (strcmp(step, "check-sessions") == 0) return check_sessions();
    if (strcmp(step, "lock") == 0) return lock();
    if (strcmp(step, "fenced-put") == 0) return fenced_put();
    if (strcmp(step, "unlock") == 0) return unlock();
    if (strcmp(step, "use-up-descriptors") == 0) return use_up_descriptors();
    return "there is no such step";
}

static int fail(const char *why)
{
    fprintf(stderr, "%s\n", why);
    return EXIT_FAILURE;
}

int main(int argc, char **argv)
{
    if (argc < 7) return fail("usage: workload TIMEOUT_MS VALUE_BYTES USER PASSWORD RECEIPTS ENDPOINT...");
    int64_t timeout_ms = strtoll(argv[1], NULL, 10);
    value_len = strtoul(argv[2], NULL, 10);
    value = calloc(value_len, 1);
    if (value == NULL) return fail("there is no memory for the value");

    etcd_config *config = etcd_config_new();
    etcd_config_set_wait_for_ready(config, 1); /* clientv3 always waits */
    if (*argv[3] != '\0') etcd_config_set_credentials(config, argv[3], argv[4]);
    if (*argv[5] != '\0') etcd_config_set_receipts(config, argv[5], ETCD_STRLEN);
    for (int i = 6; i < argc; i++) etcd_config_add_endpoint(config, argv[i]);
    etcd_status status = etcd_client_new(config, &client, &error);
    etcd_config_free(config);
    if (status != ETCD_OK) return fail(etcd_error_message(error));

    for (char step[32]; scanf("%31s", step) == 1;) {
        context = etcd_context_with_timeout_ms(NULL, timeout_ms);
        puts(run(step));
        fflush(stdout);
        etcd_context_free(context);
        etcd_error_free(error);
        error = NULL;
    }
    return EXIT_SUCCESS;
}
