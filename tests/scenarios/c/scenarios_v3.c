/* The scenarios of v3.md in C. Run by scripts/check-scenarios, which compares the output with expected-v3.txt. */
#include "print_v3.h"

#define TEXT(text) text, ETCD_STRLEN
#define TTL_MS 600000

static etcd_client *client;
/* Each stays until the next call that gives one. */
static etcd_kv_response *response;
static etcd_error *error;

static etcd_kv_response **new_response(void)
{
    etcd_kv_response_free(response);
    response = NULL;
    return &response;
}

static etcd_error **new_error(void)
{
    etcd_error_free(error);
    error = NULL;
    return &error;
}

static void must(etcd_status status)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s\n", etcd_status_name(status), error ? etcd_error_message(error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static void print_result(etcd_status status)
{
    if (status == ETCD_OK) print_kv_response(response);
    else print_v3_error(error);
}

/* Frees the options. */
static etcd_status get(const char *key, etcd_kv_get_options *options)
{
    etcd_status status = etcd_kv_get(client, NULL, TEXT(key), options, new_response(), new_error());
    etcd_kv_get_options_free(options);
    return status;
}

/* Frees the options. */
static etcd_status put(const char *key, const char *value, etcd_kv_put_options *options)
{
    etcd_status status = etcd_kv_put(client, NULL, TEXT(key), TEXT(value), options, new_response(), new_error());
    etcd_kv_put_options_free(options);
    return status;
}

static etcd_kv_get_options *by_prefix(void)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(options, 1);
    return options;
}

static etcd_kv_put_options *with(etcd_status (*set)(etcd_kv_put_options *, int64_t), int64_t number)
{
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    set(options, number);
    return options;
}

static etcd_kv_put_options *fenced_by(const etcd_lock *lock)
{
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    etcd_kv_put_options_set_lock(options, lock);
    return options;
}

static etcd_status delete_range(const char *key, etcd_status (*set)(etcd_kv_delete_options *, int))
{
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();
    set(options, 1);
    etcd_status status = etcd_kv_delete(client, NULL, TEXT(key), options, new_response(), new_error());
    etcd_kv_delete_options_free(options);
    return status;
}

static void scenario_put_get_and_bytes(void)
{
    print_scenario("put and get");
    must(put("a", "one", NULL));
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    etcd_kv_put_options_set_prev_kv(options, 1);
    must(put("a", "two", options));
    print_kvs(response);
    int64_t revision = etcd_kv_response_revision(response);
    print_result(get("a", NULL));
    print_statement("the mod revision is that of the put", etcd_kv_mod_revision(etcd_kv_response_get(response, 0)) == revision);
    print_result(get("missing", NULL));

    print_scenario("bytes");
    must(etcd_kv_put(client, NULL, "b\x00\xff", 3, "\x00\xc3\x28", 3, NULL, NULL, new_error()));
    print_result(etcd_kv_get(client, NULL, "b\x00\xff", 3, NULL, new_response(), new_error()));
}

static void scenario_ranges(void)
{
    print_scenario("ranges");
    must(put("r/1", "c", NULL));
    must(put("r/2", "b", NULL));
    must(put("r/3", "a", NULL));
    etcd_kv_get_options *limited = by_prefix(), *sorted = by_prefix(), *counted = by_prefix(), *range = etcd_kv_get_options_new();
    etcd_kv_get_options_set_limit(limited, 2);
    print_result(get("r/", limited));
    etcd_kv_get_options_set_sort(sorted, ETCD_KV_VALUE, 0);
    print_result(get("r/", sorted));
    etcd_kv_get_options_set_count_only(counted, 1);
    print_result(get("r/", counted));
    etcd_kv_get_options_set_range_end(range, TEXT("r/3"));
    etcd_kv_get_options_set_keys_only(range, 1);
    print_result(get("r/2", range));
}

static void scenario_scan_and_delete(void)
{
    etcd_kv_get_options *options = by_prefix();
    etcd_kv_scan *scan;
    print_scenario("scan");
    must(etcd_kv_scan_new(client, TEXT("r/"), options, 2, &scan, new_error()));
    do {
        must(etcd_kv_scan_next(scan, NULL, new_response(), new_error()));
        print_kvs(response);
    } while (response != NULL);
    etcd_kv_scan_free(scan);
    etcd_kv_get_options_free(options);

    print_scenario("delete");
    print_result(delete_range("r/", etcd_kv_delete_options_set_prefix));
    print_result(delete_range("r/", etcd_kv_delete_options_set_prefix));
}

static void scenario_compare_and_swap(void)
{
    print_scenario("compare and swap");
    must(put("cas", "one", with(etcd_kv_put_options_set_prev_revision, 0)));
    print_result(put("cas", "two", with(etcd_kv_put_options_set_prev_revision, 0)));
    print_kv(etcd_error_kv(error));
    must(put("cas", "two", with(etcd_kv_put_options_set_prev_revision, etcd_kv_mod_revision(etcd_error_kv(error)))));
    print_result(get("cas", NULL));
}

static void scenario_transaction(void)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    print_scenario("transaction");
    etcd_kv_txn_if_value(txn, TEXT("cas"), ETCD_EQUAL, TEXT("two"));
    etcd_kv_txn_put(txn, TEXT("cas"), TEXT("three"), NULL);
    etcd_kv_txn_else(txn);
    etcd_kv_txn_get(txn, TEXT("cas"), NULL);
    for (int i = 0; i < 2; i++) {
        must(etcd_kv_commit(client, NULL, txn, new_response(), new_error()));
        print_statement("succeeded", etcd_kv_response_succeeded(response));
    }
    print_kv_response(etcd_kv_response_part(response, 0));
    etcd_kv_txn_free(txn);
}

static void scenario_refusal(void)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    print_scenario("refusal");
    etcd_kv_get_options_set_revision(options, INT64_C(1) << 62);
    print_result(get("a", options));
    print_result(put("", "x", NULL));
}

/* Watches w/ after the revision, or with state if it is 0. */
static etcd_kv_watcher *watch(int64_t revision)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher;
    etcd_kv_watcher_options_set_prefix(options, 1);
    if (revision != 0) etcd_kv_watcher_options_set_after_revision(options, revision);
    else etcd_kv_watcher_options_set_state(options, 1);
    must(etcd_kv_watcher_new(client, TEXT("w/"), options, &watcher, new_error()));
    etcd_kv_watcher_options_free(options);
    return watcher;
}

static size_t print_batch(etcd_kv_watcher *watcher, bool with_statement)
{
    etcd_kv_events *events;
    must(etcd_kv_watcher_next(watcher, NULL, &events, new_error()));
    if (with_statement) print_statement("it is the state", etcd_kv_events_is_state(events));
    print_events(events);
    size_t length = etcd_kv_events_len(events);
    etcd_kv_events_free(events);
    return length;
}

static void scenario_watches(void)
{
    print_scenario("watch");
    must(put("w/0", "zero", NULL));
    int64_t revision = etcd_kv_response_revision(response);
    must(put("w/1", "one", NULL));
    must(put("w/1", "two", NULL));
    must(etcd_kv_delete(client, NULL, TEXT("w/1"), NULL, NULL, new_error()));
    etcd_kv_watcher *watcher = watch(revision);
    for (size_t seen = 0; seen < 3;) seen += print_batch(watcher, false);
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 50);
    print_result(etcd_kv_watcher_next(watcher, context, NULL, new_error()));
    etcd_context_free(context);
    etcd_kv_watcher_free(watcher);

    print_scenario("watch with state");
    watcher = watch(0);
    print_batch(watcher, true);
    must(put("w/2", "new", NULL));
    print_batch(watcher, true);
    etcd_kv_watcher_free(watcher);
}

static void scenario_mirror(void)
{
    etcd_kv_get_options *options = by_prefix();
    etcd_mirror *mirror;
    print_scenario("mirror");
    must(etcd_mirror_new(client, TEXT("w/"), &mirror, new_error()));
    must(put("w/3", "last", NULL));
    must(etcd_mirror_wait(mirror, NULL, etcd_kv_response_revision(response), new_error()));
    must(etcd_mirror_get(mirror, TEXT("w/"), options, new_response(), new_error()));
    print_kvs(response);
    etcd_mirror_free(mirror);
    etcd_kv_get_options_free(options);
}

static void scenario_lease(void)
{
    int64_t lease;
    etcd_lease_info *info;
    size_t length = 0;
    print_scenario("lease");
    must(etcd_lease_grant(client, NULL, TTL_MS, 0, &lease, NULL, new_error()));
    must(put("leased", "x", with(etcd_kv_put_options_set_lease, lease)));
    must(etcd_lease_get(client, NULL, lease, 1, &info, new_error()));
    const char *key = etcd_lease_info_key(info, 0, &length);
    printf("granted %" PRId64 " s, key ", etcd_lease_info_granted_ttl_ms(info) / 1000);
    print_bytes(key, length);
    putchar('\n');
    etcd_lease_info_free(info);
    must(etcd_lease_revoke(client, NULL, lease, new_error()));
    print_result(get("leased", NULL));
    print_result(etcd_lease_keep_alive(client, NULL, lease, NULL, new_error()));
}

static void scenario_session(void)
{
    etcd_session *session;
    print_scenario("session");
    must(etcd_session_new(client, NULL, TTL_MS, &session, new_error()));
    must(put("owned", "x", with(etcd_kv_put_options_set_lease, etcd_session_lease(session))));
    print_statement("the session is alive", etcd_session_status(session) == ETCD_OK);
    must(etcd_session_close(session, NULL, new_error()));
    print_statement("the session is alive", etcd_session_status(session) == ETCD_OK);
    print_result(get("owned", NULL));
    etcd_session_free(session);
}

static void scenario_registration(void)
{
    etcd_registration *registration;
    print_scenario("registration");
    must(etcd_registration_new(client, TEXT("service"), TEXT("here"), TTL_MS, &registration, new_error()));
    must(etcd_registration_wait(registration, NULL, new_error()));
    print_result(get("service", NULL));
    must(etcd_registration_close(registration, NULL, new_error()));
    print_result(get("service", NULL));
    etcd_registration_free(registration);
}

/* Returns the lock's revision. */
static int64_t scenario_lock(void)
{
    etcd_lock *lock, *second;
    print_scenario("lock");
    must(etcd_client_lock(client, NULL, TEXT("job"), TEXT("first"), TTL_MS, &lock, new_error()));
    int64_t revision = etcd_lock_revision(lock);
    print_statement("the lock is held", etcd_lock_status(lock) == ETCD_OK);
    must(etcd_lock_holder(client, NULL, TEXT("job"), new_response(), new_error()));
    print_field("holder ", etcd_kv_value, etcd_kv_response_get(response, 0));
    putchar('\n');
    print_result(etcd_client_try_lock(client, NULL, TEXT("job"), NULL, 0, TTL_MS, &second, new_error()));
    must(put("fenced", "one", fenced_by(lock)));
    must(etcd_lock_release(lock, NULL, new_error()));
    must(etcd_lock_holder(client, NULL, TEXT("job"), new_response(), new_error()));
    print_statement("nobody holds it", etcd_kv_response_len(response) == 0);
    etcd_lock_free(lock);
    return revision;
}

static void scenario_lost_lock(int64_t first_revision)
{
    etcd_lock *lock;
    size_t length;
    print_scenario("lost lock");
    must(etcd_client_lock(client, NULL, TEXT("job"), NULL, 0, TTL_MS, &lock, new_error()));
    print_statement("the revision has risen", etcd_lock_revision(lock) > first_revision);
    etcd_context *context = etcd_lock_context(lock, NULL);
    const char *key = etcd_lock_key(lock, &length);
    must(etcd_kv_delete(client, NULL, key, length, NULL, NULL, new_error()));
    must(etcd_context_wait(context, 60000));
    print_statement("the lock is held", etcd_lock_status(lock) == ETCD_OK);
    print_result(put("fenced", "two", fenced_by(lock)));
    puts(etcd_status_name(etcd_lock_release(lock, NULL, NULL)));
    print_result(get("fenced", NULL));
    etcd_context_free(context);
    etcd_lock_free(lock);
}

static void scenario_maintenance(void)
{
    etcd_member_status *status;
    etcd_alarms *alarms;
    char *metrics;
    print_scenario("maintenance");
    must(etcd_maintenance_status(client, NULL, NULL, &status, new_error()));
    print_statement("the database has a size", etcd_member_status_db_size(status) > 0);
    must(etcd_maintenance_alarms(client, NULL, &alarms, new_error()));
    print_statement("there is no alarm", etcd_alarms_len(alarms) == 0);
    must(etcd_client_metrics(client, NULL, &metrics, NULL, new_error()));
    print_statement("the metrics have a counter", strstr(metrics, " counter") != NULL);
    etcd_string_free(metrics);
    etcd_alarms_free(alarms);
    etcd_member_status_free(status);
}

int main(int argc, char **argv)
{
    char *endpoints = getenv("ETCD_ENDPOINTS");
    if (argc != 2 || endpoints == NULL) {
        fprintf(stderr, "usage: ETCD_ENDPOINTS=URL[,URL...] %s PREFIX\n", argv[0]);
        return EXIT_FAILURE;
    }
    etcd_config *config = etcd_config_new();
    for (char *url = strtok(endpoints, ","); url != NULL; url = strtok(NULL, ",")) must(etcd_config_add_endpoint(config, url));
    must(etcd_config_set_namespace(config, TEXT(argv[1])));
    must(etcd_config_set_request_timeout_ms(config, 60000));
    must(etcd_client_new(config, &client, new_error()));
    etcd_config_free(config);

    scenario_put_get_and_bytes();
    scenario_ranges();
    scenario_scan_and_delete();
    scenario_compare_and_swap();
    scenario_transaction();
    scenario_refusal();
    scenario_watches();
    scenario_mirror();
    scenario_lease();
    scenario_session();
    scenario_registration();
    scenario_lost_lock(scenario_lock());
    scenario_maintenance();

    must(delete_range("", etcd_kv_delete_options_set_from_key));
    must(etcd_client_close(client, 30000, new_error()));
    etcd_kv_response_free(response);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
