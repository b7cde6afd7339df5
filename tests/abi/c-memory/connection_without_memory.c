/* A connection that finds no memory for its next frames ends, with all that it carries. A write then tells that it may have been
 * applied, a watcher loses nothing, a session lives on, and nothing blames etcd. */
#include "../c/check.h"

#include <stdatomic.h>

/* No message needs an allocation that is refused, so only a connection's check for free memory fails. */
#define VALUE_LEN 30000
#define REFUSED_FROM ((size_t)128 << 10)
#define WRITES 40
#define TTL_MS 3000

static atomic_bool is_scarce;
static char value[VALUE_LEN];

/* The library's allocations come here too. */
void *malloc(size_t size)
{
    /* Unlike malloc, this is still the function of the C library. */
    return is_scarce && size >= REFUSED_FROM ? NULL : aligned_alloc(16, size);
}

static int64_t version_of(etcd_client *client, const char *key)
{
    etcd_kv_response *response = NULL;
    if (etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &response, NULL) != ETCD_OK) bail_out("the key cannot be read");
    int64_t version = etcd_kv_version(etcd_kv_response_get(response, 0));
    etcd_kv_response_free(response);
    return version;
}

/* Each response has the previous value. Returns how many writes were applied. */
static int64_t write_in_scarcity(etcd_client *client, const char *key)
{
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    int64_t version = 0;
    int refusals = 0, wrong = 0;
    if (etcd_kv_put_options_set_prev_kv(options, 1) != ETCD_OK) bail_out("no options");
    for (int number = 0; number < WRITES; number++) {
        etcd_error *error = NULL;
        is_scarce = true;
        etcd_status status = etcd_kv_put(client, NULL, key, ETCD_STRLEN, value, sizeof value, options, NULL, &error);
        is_scarce = false;
        int64_t applied = version_of(client, key) - version;
        version += applied;
        if (status == ETCD_ERR_NO_MEMORY) {
            refusals++;
            if (applied > (etcd_error_outcome(error) == ETCD_NOT_APPLIED ? 0 : 1)) wrong++;
        } else if (status != ETCD_OK || applied != 1) {
            wrong++;
        }
        etcd_error_free(error);
    }
    CHECK(refusals > 0 && wrong == 0, "%d writes had no memory for their response, and %d told something wrong", refusals, wrong);
    etcd_kv_put_options_free(options);
    return version;
}

/* Takes the next events, and returns the status of that. `seen` is the last version so far. */
static etcd_status follow(etcd_kv_watcher *watcher, int64_t *seen)
{
    etcd_context *context = etcd_context_with_timeout_ms(NULL, PATIENCE_MS);
    etcd_kv_events *events = NULL;
    etcd_status status = etcd_kv_watcher_next(watcher, context, &events, NULL);
    for (size_t index = 0; index < etcd_kv_events_len(events); index++) {
        if (etcd_kv_version(etcd_kv_events_kv(events, index)) != ++*seen) bail_out("an event is lost or repeated");
    }
    etcd_kv_events_free(events);
    etcd_context_free(context);
    return status;
}

static void watch_in_scarcity(etcd_client *client, const char *key, int64_t after_revision, int64_t last_version)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_status status = ETCD_OK;
    int64_t seen = 0;
    if (etcd_kv_watcher_options_set_after_revision(options, after_revision) != ETCD_OK) bail_out("no options");
    is_scarce = true;
    if (etcd_kv_watcher_new(client, key, ETCD_STRLEN, options, &watcher, NULL) != ETCD_OK) bail_out("no watcher");
    while (status == ETCD_OK && seen < last_version) status = follow(watcher, &seen);
    is_scarce = false;
    CHECK_STATUS(ETCD_ERR_NO_MEMORY, status, NULL, "a watcher without memory for its history");
    do {
        status = follow(watcher, &seen);
    } while (status == ETCD_OK && seen < last_version);
    CHECK_STATUS(ETCD_OK, status, NULL, "with memory, it gets all the rest");

    is_scarce = true;
    for (int number = 0; number < WRITES && (status == ETCD_OK || status == ETCD_ERR_NO_MEMORY); number++) {
        status = etcd_kv_put(client, NULL, key, ETCD_STRLEN, value, sizeof value, NULL, NULL, NULL);
        if (status == ETCD_OK) status = follow(watcher, &seen);
    }
    is_scarce = false;
    last_version = version_of(client, key);
    if (status == ETCD_ERR_NO_MEMORY) status = ETCD_OK;
    while (status == ETCD_OK && seen < last_version) status = follow(watcher, &seen);
    CHECK_STATUS(ETCD_OK, status, NULL, "it gets every change that was made while its connections ended");
    etcd_kv_watcher_free(watcher);
    etcd_kv_watcher_options_free(options);
}

/* The connection ends again and again, until the lease would have expired without renewals. */
static void renew_in_scarcity(etcd_client *client, const char *key)
{
    etcd_session *session = NULL;
    int refusals = 0;
    if (etcd_session_new(client, NULL, TTL_MS, &session, NULL) != ETCD_OK) bail_out("no session");
    is_scarce = true;
    for (int64_t end = now_ms() + (int64_t)2 * TTL_MS; now_ms() < end;) {
        if (etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, NULL, NULL) == ETCD_ERR_NO_MEMORY) refusals++;
    }
    is_scarce = false;
    CHECK(refusals > 0 && etcd_session_status(session) == ETCD_OK, "a session outlasts %d such ends", refusals);
    etcd_session_free(session);
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_kv_response *before = NULL;
    char key[128];
    (void)snprintf(key, sizeof key, "%s", test_key("value"));
    if (etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &before, NULL) != ETCD_OK) bail_out("no etcd");
    int64_t last_version = write_in_scarcity(client, key);
    watch_in_scarcity(client, key, etcd_kv_response_revision(before), last_version);
    renew_in_scarcity(client, key);
    etcd_kv_response_free(before);
    remove_test_kvs(client);
    close_and_free(client);
    return checks_done();
}
