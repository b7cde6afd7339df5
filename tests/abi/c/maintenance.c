/* The calls of an operator over v3. They compact and fill the store, so the test has an etcd of its own, with a small quota. */
#include "refused.h"

#include <sys/stat.h>

enum { GRPC_OUT_OF_RANGE = 11 };

static const char *endpoint;
static etcd_client *client;

/* Checks that a call has failed with etcd's code, and frees the error. */
static void check_code(int32_t code, etcd_status status, const char *what)
{
    if (!CHECK(status != ETCD_OK && etcd_error_api_code(error) == code, "%s", what)) printf("# got %s\n", etcd_error_message(error));
    etcd_error_free(error);
    error = NULL;
}

static etcd_member_status *get_status(void)
{
    etcd_member_status *status = NULL;
    FINE(etcd_maintenance_status(client, NULL, NULL, &status, &error));
    return status;
}

static bool is_at_least(const etcd_member_status *status, const char *version)
{
    return strcmp(etcd_member_status_version(status), version) >= 0;
}

static void test_status(void)
{
    etcd_kv_response *put = NULL;
    bool is_healthy = false;
    FINE(etcd_kv_put(client, NULL, "key", ETCD_STRLEN, "value", ETCD_STRLEN, NULL, &put, &error));
    FINE(etcd_client_health(client, NULL, NULL, &is_healthy, &error));
    HARMLESS(is_healthy);

    etcd_member_status *status = get_status();
    HARMLESS(strtoull(etcd_member_status_member_id(status), NULL, 16) == etcd_kv_response_member_id(put));
    HARMLESS(strtoull(etcd_member_status_cluster_id(status), NULL, 16) == etcd_kv_response_cluster_id(put));
    CHECK_TEXT(etcd_member_status_member_id(status), etcd_member_status_leader_id(status), "the leader");
    HARMLESS(etcd_member_status_revision(status) == etcd_kv_response_revision(put));
    HARMLESS(etcd_member_status_raft_term(status) > 0 && etcd_member_status_raft_term(status) == etcd_kv_response_raft_term(put));
    HARMLESS(etcd_member_status_raft_applied_index(status) > 0);
    HARMLESS(etcd_member_status_raft_index(status) >= etcd_member_status_raft_applied_index(status));
    HARMLESS(etcd_member_status_db_size_in_use(status) > 0);
    HARMLESS(etcd_member_status_db_size(status) >= etcd_member_status_db_size_in_use(status));
    HARMLESS((etcd_member_status_db_quota(status) > 0) == is_at_least(status, "3.6"));
    HARMLESS(is_at_least(status, "3.6") || strcmp(etcd_member_status_storage_version(status), "") == 0);
    HARMLESS(!etcd_member_status_is_learner(status) && !etcd_member_status_is_downgrading(status));
    CHECK_TEXT("", etcd_member_status_downgrade_version(status), "the target of a downgrade");
    HARMLESS(etcd_strings_len(etcd_member_status_errors(status)) == 0);

    FINE(etcd_maintenance_move_leader(client, NULL, etcd_member_status_member_id(status), &error));
    etcd_status refusal = is_at_least(status, "3.5") ? ETCD_ERR_API : ETCD_ERR_API_NOT_SERVED;
    CHECK_STATUS(refusal, etcd_maintenance_downgrade(client, NULL, ETCD_DOWNGRADE_VALIDATE, "2.0", NULL, &error), &error, "a downgrade to 2.0");
    etcd_member_status_free(status);
    etcd_kv_response_free(put);
}

static void test_roles(void)
{
    etcd_member_status *status = get_status();
    uint64_t revision = 0;
    FINE(etcd_auth_user_add_without_password(client, NULL, "certified", &error));
    check_code(ETCD_API_USER_EXISTS, etcd_auth_user_add_without_password(client, NULL, "certified", &error), "the user exists");
    etcd_status expected = is_at_least(status, "3.5") ? ETCD_OK : ETCD_ERR_UNSUPPORTED;
    CHECK_STATUS(expected, etcd_auth_revision(client, NULL, &revision, &error), &error, "the revision of users and roles");
    HARMLESS((revision > 1) == (expected == ETCD_OK));
    etcd_member_status_free(status);

    etcd_ranges *ranges = NULL;
    FINE(etcd_auth_role_add(client, NULL, "reader", &error));
    FINE(etcd_auth_role_grant_range(client, NULL, "reader", "a", 1, NULL, 0, ETCD_WRITE, &error));
    FINE(etcd_auth_role_grant_range(client, NULL, "reader", "b", 1, "d", 1, ETCD_READ, &error));
    FINE(etcd_auth_role_revoke_range(client, NULL, "reader", "a", 1, NULL, 0, &error));
    FINE(etcd_auth_role_ranges(client, NULL, "reader", &ranges, &error));
    HARMLESS(etcd_ranges_len(ranges) == 1 && etcd_ranges_permission(ranges, 0) == ETCD_READ);
    CHECK_TEXT("b", etcd_ranges_key(ranges, 0, NULL), "the start of the range");
    CHECK_TEXT("d", etcd_ranges_range_end(ranges, 0, NULL), "its end");
    etcd_ranges_free(ranges);
}

static void test_learner(void)
{
    etcd_strings *urls = etcd_strings_new();
    etcd_members *added = NULL;
    FINE(etcd_strings_add(urls, "http://127.0.0.1:1"));
    FINE(etcd_strings_add(urls, "http://127.0.0.1:2"));
    FINE(etcd_members_add_with_urls(client, NULL, urls, 1, &added, &error));
    const etcd_member *learner = etcd_members_get(added, 0);
    HARMLESS(etcd_member_is_learner(learner) && etcd_strings_len(etcd_member_peer_urls(learner)) == 2);
    check_code(ETCD_API_LEARNER_NOT_READY, etcd_members_promote(client, NULL, etcd_member_id(learner), &error), "it has never started");
    FINE(etcd_members_remove(client, NULL, etcd_member_id(learner), &error));
    etcd_members_free(added);
    etcd_strings_free(urls);
}

static void test_compaction(void)
{
    int64_t revision = 0;
    int64_t compacted = 0;
    uint32_t hash = 0;
    for (int count = 0; count < 3; count++) FINE(etcd_keys_set(client, NULL, "/watched", "value", ETCD_STRLEN, NULL, NULL, &error));
    FINE(etcd_maintenance_hash_kv(client, NULL, NULL, 0, &hash, &revision, NULL, &error));
    FINE(etcd_kv_compact(client, NULL, revision - 1, 1, &error));
    FINE(etcd_maintenance_defragment(client, NULL, endpoint, &error));
    FINE(etcd_maintenance_hash_kv(client, NULL, NULL, 0, &hash, NULL, &compacted, &error));
    HARMLESS(compacted == revision - 1);
    etcd_status status = etcd_kv_compact(client, NULL, 1, 0, &error);
    HARMLESS(etcd_error_grpc_code(error) == GRPC_OUT_OF_RANGE);
    check_code(ETCD_API_COMPACTED, status, "the history is gone");

    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_response *event = NULL;
    FINE(etcd_watcher_options_set_after_index(options, 1));
    FINE(etcd_watcher_options_set_resync(options, 1));
    FINE(etcd_watcher_new(client, "/watched", options, &watcher, &error));
    FINE(etcd_watcher_next(watcher, NULL, &event, &error));
    HARMLESS(etcd_response_action(event) == ETCD_ACTION_RESYNC);
    etcd_response_free(event);
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
}

static void note_progress(void *user_data, uint64_t received, uint64_t remaining)
{
    (void)remaining;
    *(uint64_t *)user_data = received;
}

static void test_snapshot(void)
{
    char path[] = "/tmp/etcd-snapshot.XXXXXX";
    uint64_t received = 0;
    struct stat file;
    if (close(mkstemp(path)) != 0) bail_out("no temporary file");
    FINE(etcd_maintenance_snapshot(client, NULL, endpoint, path, note_progress, &received, &error));
    CHECK(stat(path, &file) == 0 && received > 0 && (uint64_t)file.st_size >= received, "the file has what was received");

    /* No snapshot is sent and flushed to the disk within a millisecond. */
    etcd_client *hasty = client_with_protocol(endpoint, 1, ETCD_PROTOCOL_V3);
    CHECK_STATUS(ETCD_OK, etcd_maintenance_snapshot(hasty, NULL, endpoint, path, NULL, NULL, &error), &error, "beyond the request timeout");
    FINE(etcd_client_close(hasty, PATIENCE_MS, &error));
    etcd_client_free(hasty);
    unlink(path);
}

static void test_delete_from_key(void)
{
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();
    etcd_kv_response *deleted = NULL;
    FINE(etcd_kv_delete_options_set_from_key(options, 1));
    FINE(etcd_kv_delete(client, NULL, "a", ETCD_STRLEN, options, &deleted, &error));
    CHECK(etcd_kv_response_count(deleted) == 1, "a delete from \"a\" on takes \"key\", and leaves \"/watched\"");
    etcd_kv_response_free(deleted);
    etcd_kv_delete_options_free(options);
}

/* The second value is larger than the quota, and too large to share a request with the first. */
static void fill_the_store(void)
{
    static char large[1400000];
    const char *keys[] = {"small", "large"};
    const char *values[] = {"1", large};
    const size_t lengths[] = {1, sizeof large};
    etcd_status status = etcd_kv_put_many(client, NULL, keys, NULL, values, lengths, 2, NULL, NULL, &error);
    HARMLESS(etcd_error_written_count(error) == 1);
    HARMLESS((etcd_error_maybe_written_count(error) == 1) == (etcd_error_outcome(error) == ETCD_MAYBE_APPLIED));
    check_code(ETCD_API_NO_SPACE, status, "the store is full");
}

static void test_alarm(void)
{
    etcd_alarms *alarms = NULL;
    fill_the_store();
    etcd_member_status *status = get_status();
    HARMLESS(etcd_strings_len(etcd_member_status_errors(status)) == 1);
    FINE(etcd_maintenance_alarms(client, NULL, &alarms, &error));
    HARMLESS(etcd_alarms_len(alarms) == 1 && etcd_alarms_type(alarms, 0) == ETCD_ALARM_NOSPACE);
    CHECK_TEXT(etcd_member_status_member_id(status), etcd_alarms_member_id(alarms, 0), "the member with the alarm");
    etcd_alarms_free(alarms);
    etcd_member_status_free(status);

    FINE(etcd_maintenance_disarm(client, NULL, NULL, ETCD_ALARM_NOSPACE, &error));
    FINE(etcd_maintenance_alarms(client, NULL, &alarms, &error));
    HARMLESS(etcd_alarms_len(alarms) == 0);
    etcd_alarms_free(alarms);
}

int main(void)
{
    endpoint = getenv("ETCD_ENDPOINTS");
    client = client_with_protocol(endpoint, PATIENCE_MS, ETCD_PROTOCOL_V3);
    test_status();
    test_roles();
    test_learner();
    test_compaction();
    test_snapshot();
    test_delete_from_key();
    test_alarm();
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    return checks_done();
}
