/* What runs when, and who owns what, in updates, STMs and the hook around their steps. valgrind and the address sanitizer
 * see what the checks cannot. */
#include "refused.h"

#include <pthread.h>

static etcd_client *client;
static char key[256];
static int runs;

/* NULL expects a missing key. */
static void expect_value(const char *expected, const char *what)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &response, &error));
    if (expected) CHECK_TEXT(expected, etcd_kv_value(etcd_kv_response_get(response, 0), NULL), what);
    else CHECK(etcd_kv_response_len(response) == 0, "%s is missing", what);
    etcd_kv_response_free(response);
}

static void put_value(const char *value)
{
    FINE(etcd_kv_put(client, NULL, key, ETCD_STRLEN, value, ETCD_STRLEN, NULL, NULL, &error));
}

/* Its first run causes a conflict. */
static etcd_status append(void *user_data, const etcd_kv *current, etcd_kv_change *change)
{
    char text[16];
    (void)user_data;
    if (runs++ == 0) put_value("other");
    snprintf(text, sizeof text, "%s+", current ? etcd_kv_value(current, NULL) : "");
    etcd_status status = etcd_kv_change_put(change, text, ETCD_STRLEN);
    memset(text, 'x', sizeof text);
    return status;
}

static etcd_status delete_and_return(void *status, const etcd_kv *current, etcd_kv_change *change)
{
    (void)current;
    runs++;
    FINE(etcd_kv_change_delete(change));
    return *(etcd_status *)status;
}

static etcd_status delete_with(etcd_status status)
{
    return etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, delete_and_return, &status, NULL, &error);
}

static void test_update(void)
{
    etcd_kv_response *written = NULL, *read = NULL;
    runs = 0;
    FINE(etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, append, NULL, &written, &error));
    CHECK(runs == 2, "a conflict runs the function again (%d runs)", runs);
    expect_value("other+", "the copy of the second run's value");
    FINE(etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, &read, &error));
    HARMLESS(etcd_kv_response_revision(written) == etcd_kv_mod_revision(etcd_kv_response_get(read, 0)));
    HARMLESS(etcd_kv_response_cluster_id(written) != 0 && etcd_kv_response_cluster_id(written) == etcd_kv_response_cluster_id(read));
    etcd_kv_response_free(written);
    etcd_kv_response_free(read);

    runs = 0;
    CHECK_STATUS(ETCD_ERR_CONDITION, delete_with(ETCD_ERR_CONDITION), &error, "the function's own status");
    CHECK(runs == 1, "that is no conflict");
    REFUSED("fn", delete_with(-12345));
    expect_value("other+", "the key after functions that gave up");
    FINE(delete_with(ETCD_OK));
    expect_value(NULL, "the deleted key");
}

static etcd_status free_what_is_borrowed(void *own_context, etcd_kv_stm *stm, const etcd_context *context)
{
    etcd_kv_response *response = NULL;
    etcd_context_free(own_context);
    etcd_context_free((etcd_context *)context);
    etcd_kv_stm_free(stm);
    HARMLESS(context != NULL && etcd_context_status(context) == ETCD_OK);
    FINE(etcd_kv_stm_get(stm, context, key, ETCD_STRLEN, NULL, &error));
    FINE(etcd_kv_stm_put(stm, key, ETCD_STRLEN, "kept", ETCD_STRLEN, NULL));
    FINE(etcd_kv_stm_get(stm, context, key, ETCD_STRLEN, &response, &error));
    CHECK_TEXT("kept", etcd_kv_value(etcd_kv_response_get(response, 0), NULL), "what a run reads after its put");
    etcd_kv_response_free(response);
    return ETCD_OK;
}

static etcd_status ignore_failed_read(void *cancelled, etcd_kv_stm *stm, const etcd_context *context)
{
    (void)context;
    FINE(etcd_kv_stm_put(stm, key, ETCD_STRLEN, "wrong", ETCD_STRLEN, NULL));
    CHECK_STATUS(ETCD_ERR_CANCELED, etcd_kv_stm_get(stm, cancelled, test_key("unread"), ETCD_STRLEN, NULL, &error), &error, "a read");
    return ETCD_OK;
}

static etcd_status ignore_failed_put(void *user_data, etcd_kv_stm *stm, const etcd_context *context)
{
    (void)user_data, (void)context;
    FINE(etcd_kv_stm_put(stm, key, ETCD_STRLEN, "wrong", ETCD_STRLEN, NULL));
    INVALID(etcd_kv_stm_put(stm, "", 0, "v", 1, NULL));
    return ETCD_OK;
}

static void test_transact(void)
{
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 60000), *cancelled = etcd_context_new(NULL);
    FINE(etcd_kv_transact(client, context, NULL, free_what_is_borrowed, context, NULL, &error));
    expect_value("kept", "the put after the frees");

    etcd_context_cancel(cancelled);
    CHECK_STATUS(ETCD_ERR_CANCELED, etcd_kv_transact(client, NULL, NULL, ignore_failed_read, cancelled, NULL, &error), &error,
                 "an ignored failure of a read");
    REFUSED("key", etcd_kv_transact(client, NULL, NULL, ignore_failed_put, NULL, NULL, &error));
    expect_value("kept", "the key after ignored failures");
    etcd_context_free(cancelled);
}

static void test_steps(void)
{
    etcd_client *owner = test_client();
    etcd_kv_stm *stm = NULL;
    etcd_kv_response *first = NULL;
    put_value("first");
    FINE(etcd_kv_stm_new(owner, NULL, &stm, &error));
    etcd_client_free(owner);

    FINE(etcd_kv_stm_get(stm, NULL, key, ETCD_STRLEN, &first, &error));
    FINE(etcd_kv_stm_delete(stm, key, ETCD_STRLEN));
    put_value("second");
    CHECK_STATUS(ETCD_ERR_CONDITION, etcd_kv_stm_commit(stm, NULL, NULL, &error), &error, "a commit after a conflict");
    FINE(etcd_kv_stm_commit(stm, NULL, NULL, &error));
    expect_value("second", "the key after a run that has forgotten the delete");
    INVALID(etcd_kv_stm_delete(stm, key, ETCD_STRLEN));
    REFUSED("stm", etcd_kv_stm_commit(stm, NULL, NULL, &error));
    etcd_kv_stm_free(stm);
    CHECK_TEXT("first", etcd_kv_value(etcd_kv_response_get(first, 0), NULL), "a response that outlives its run, STM and client");
    etcd_kv_response_free(first);

    FINE(etcd_kv_stm_new(client, NULL, &stm, &error));
    FINE(etcd_kv_stm_delete(stm, key, ETCD_STRLEN));
    etcd_kv_stm_free(stm);
    expect_value("second", "the key after an STM was freed without a commit");

    FINE(etcd_kv_stm_new(client, NULL, &stm, &error));
    FINE(etcd_kv_stm_put(stm, key, ETCD_STRLEN, "third", ETCD_STRLEN, NULL));
    etcd_future *commit = etcd_kv_stm_commit_async(stm, NULL);
    etcd_kv_stm_free(stm);
    FINE(etcd_future_wait(commit, -1));
    FINE(etcd_future_take_kv_response(commit, NULL, &error));
    etcd_future_free(commit);
    expect_value("third", "the put of an STM that was freed during its commit");
}

static struct {
    etcd_client *client;
    pthread_t thread;
    /* "(" for a first half, "operation)" for a second, and "callback" for that of a future. */
    char story[256];
    int drops;
    bool makes_calls;
    etcd_status status;
} hooked;

static void tell(const char *text)
{
    size_t length = strlen(hooked.story);
    snprintf(hooked.story + length, sizeof hooked.story - length, "%s", text);
}

static void expect_story(const char *story, const char *what)
{
    CHECK_TEXT(story, hooked.story, what);
    hooked.story[0] = '\0';
}

static void enter_hook(void)
{
    if (!pthread_equal(pthread_self(), hooked.thread)) bail_out("a hook runs on another thread");
    if (!hooked.makes_calls) return;
    CHECK_STATUS(ETCD_ERR_WOULD_DEADLOCK, etcd_kv_get(hooked.client, NULL, key, ETCD_STRLEN, NULL, NULL, NULL), NULL, "a get in a hook");
    etcd_future_free(etcd_kv_get_async(hooked.client, NULL, key, ETCD_STRLEN, NULL));
}

static void before(void *user_data, etcd_call *call)
{
    (void)user_data;
    enter_hook();
    tell("(");
    HARMLESS(etcd_call_status(call) == ETCD_ERR_NOT_READY && etcd_call_attempts(call) == 0 && etcd_call_endpoint(call) == NULL);
    /* This leaks if the second half does not run. */
    HARMLESS(etcd_call_set_data(call, strdup(etcd_call_operation(call))) == ETCD_OK);
}

static void after(void *user_data, etcd_call *call)
{
    (void)user_data;
    enter_hook();
    tell(etcd_call_data(call));
    tell(")");
    free(etcd_call_data(call));
    hooked.status = etcd_call_status(call);
    if (hooked.status == ETCD_OK) HARMLESS(etcd_call_attempts(call) >= 1 && etcd_call_endpoint(call) && !etcd_call_error(call));
    else HARMLESS(etcd_error_status(etcd_call_error(call)) == hooked.status);
}

static void count_drop(void *drops)
{
    ++*(int *)drops;
}

static void on_ready(void *user_data, etcd_future *future)
{
    (void)user_data, (void)future;
    tell("callback ");
}

static etcd_future *finished_get(void)
{
    etcd_future *future = etcd_kv_get_async(hooked.client, NULL, key, ETCD_STRLEN, NULL);
    FINE(etcd_future_wait(future, -1));
    expect_story("(", "the hook of a call whose result waits");
    return future;
}

static void test_hook_of_futures(void)
{
    etcd_future *future = finished_get();
    FINE(etcd_future_take(future, &error));
    expect_story("kv_get)", "the hook at the take");
    etcd_future_free(future);
    expect_story("", "the hook at the free after a take");

    etcd_future_free(finished_get());
    expect_story("kv_get)", "the hook at the free of an untaken result");
    HARMLESS(hooked.status == ETCD_OK);

    etcd_queue *queue = etcd_queue_new();
    future = finished_get();
    FINE(etcd_future_on_ready(future, queue, on_ready, NULL, NULL));
    etcd_future_free(future);
    expect_story("", "the hook while a callback waits");
    HARMLESS(etcd_queue_poll(queue, 60000, 0) == 1);
    expect_story("callback kv_get)", "the hook after a callback");
    etcd_queue_free(queue);
}

static void test_hook_of_blocking_calls(void)
{
    runs = 0;
    FINE(etcd_kv_update(hooked.client, NULL, key, ETCD_STRLEN, NULL, append, NULL, NULL, &error));
    expect_story("(kv_stm_get)(kv_stm_commit)(kv_stm_get)(kv_stm_commit)", "the hook of an update with a conflict");

    hooked.makes_calls = true;
    FINE(etcd_kv_delete(hooked.client, NULL, key, ETCD_STRLEN, NULL, NULL, &error));
    hooked.makes_calls = false;
    expect_story("(kv_delete)", "a hook that makes calls");
}

static bool key_exists(etcd_client *reader)
{
    etcd_kv_response *found = NULL;
    FINE(etcd_kv_get(reader, NULL, key, ETCD_STRLEN, NULL, &found, &error));
    bool exists = etcd_kv_response_count(found) == 1;
    etcd_kv_response_free(found);
    return exists;
}

static void test_lazy_futures(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *lazy = NULL;
    FINE(etcd_config_add_endpoint(config, getenv("ETCD_ENDPOINTS")));
    FINE(etcd_config_set_request_timeout_ms(config, 60000));
    FINE(etcd_config_set_lazy_futures(config, 1));
    FINE(etcd_client_new(config, &lazy, &error));
    etcd_config_free(config);
    FINE(etcd_kv_delete(lazy, NULL, key, ETCD_STRLEN, NULL, NULL, &error));

    etcd_future *put = etcd_kv_put_async(lazy, NULL, key, ETCD_STRLEN, "1", 1, NULL);
    etcd_call *call = etcd_future_call(put);
    CHECK_TEXT("kv_put", etcd_call_operation(call), "a lazy future names its call");
    CHECK(!key_exists(lazy) && etcd_call_attempts(call) == 0, "which has not started");
    FINE(etcd_future_wait(put, -1));
    HARMLESS(etcd_future_call(put) == call);
    CHECK(etcd_call_status(call) == ETCD_OK && etcd_call_attempts(call) >= 1 && etcd_call_endpoint(call), "the end shows without a take");
    CHECK(key_exists(lazy), "a wait starts the call");
    etcd_future_free(put);

    etcd_future_free(etcd_kv_delete_async(lazy, NULL, key, ETCD_STRLEN, NULL));
    int64_t deadline = now_ms() + PATIENCE_MS;
    while (key_exists(lazy) && now_ms() < deadline) continue;
    CHECK(!key_exists(lazy), "and so does a free");

    etcd_queue *queue = etcd_queue_new();
    etcd_future *get = etcd_kv_get_async(lazy, NULL, key, ETCD_STRLEN, NULL);
    FINE(etcd_future_on_ready(get, queue, on_ready, NULL, NULL));
    HARMLESS(etcd_queue_poll(queue, 60000, 0) == 1);
    expect_story("callback ", "a lazy future with a callback");
    etcd_future_free(get);
    etcd_queue_free(queue);

    etcd_future *invalid = etcd_kv_get_async(lazy, NULL, NULL, 1, NULL);
    CHECK(etcd_future_call(invalid) == NULL && etcd_future_is_ready(invalid), "a call with an invalid argument has no hook");
    etcd_future_free(invalid);

    etcd_future *late = etcd_kv_put_async(lazy, NULL, key, ETCD_STRLEN, "1", 1, NULL);
    call = etcd_future_call(late);
    FINE(etcd_client_close(lazy, 60000, &error));
    etcd_client_free(lazy);
    FINE(etcd_future_wait(late, 0));
    HARMLESS(etcd_future_take(late, NULL) == ETCD_ERR_CLOSED);
    CHECK(etcd_error_status(etcd_call_error(call)) == ETCD_ERR_CLOSED, "a call that starts after the close is refused");
    etcd_future_free(late);
}

static void test_drops(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *owner = NULL;
    int refused = 0, replaced = 0, used = 0;
    INVALID(etcd_config_set_hook(NULL, before, after, &refused, count_drop));
    FINE(etcd_config_set_hook(config, before, after, &replaced, count_drop));
    FINE(etcd_config_set_hook(config, before, after, &used, count_drop));
    FINE(etcd_client_new(config, &owner, &error));
    etcd_config_free(config);
    HARMLESS(refused == 1 && replaced == 1 && used == 0);
    etcd_client_free(owner);
    HARMLESS(refused == 1 && replaced == 1 && used == 1);
}

static void test_hook(void)
{
    etcd_config *config = etcd_config_new();
    hooked.thread = pthread_self();
    FINE(etcd_config_add_endpoint(config, getenv("ETCD_ENDPOINTS")));
    FINE(etcd_config_set_request_timeout_ms(config, 60000));
    FINE(etcd_config_set_hook(config, before, after, &hooked.drops, count_drop));
    FINE(etcd_client_new(config, &hooked.client, &error));
    test_hook_of_futures();
    test_hook_of_blocking_calls();
    FINE(etcd_client_close(hooked.client, 60000, &error));
    etcd_client_free(hooked.client);
    CHECK(hooked.drops == 0, "the configuration keeps the hook");
    etcd_config_free(config);
    CHECK(hooked.drops == 1, "the hook is dropped once (%d)", hooked.drops);
}

int main(void)
{
    client = test_client();
    snprintf(key, sizeof key, "%s", test_key("key"));
    test_update();
    test_transact();
    test_steps();
    test_hook();
    test_lazy_futures();
    test_drops();
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);
    return checks_done();
}
