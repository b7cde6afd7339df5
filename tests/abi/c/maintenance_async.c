/* Each asynchronous call for maintenance and members has its effect. They fill the store and end the quorum, so the test has an etcd
 * of its own, with a small quota. */
#include "awaited.h"
#include "server.h"

static const char *endpoint;
static etcd_client *client;
static etcd_member_status *at_start;

/* etcd connects to its new members, so the test holds their ports. Each has its own: etcd derives an id from the URLs and the second,
 * and refuses that of a removed member. */
enum { PEERS = 5 };
static test_server peers[PEERS];

static int64_t put(void)
{
    etcd_kv_response *response = NULL;
    FINE(etcd_kv_put(client, NULL, "key", ETCD_STRLEN, "value", ETCD_STRLEN, NULL, &response, &error));
    int64_t revision = etcd_kv_response_revision(response);
    etcd_kv_response_free(response);
    return revision;
}

static void test_compaction_and_hash(void)
{
    int64_t first = put(), second = put(), hashed = 0, compacted = 0;
    uint32_t expected = 0, hash = 0;
    put();
    DONE(etcd_kv_compact_async(client, NULL, first, 1));
    FINE(etcd_maintenance_hash_kv(client, NULL, endpoint, second, &expected, NULL, NULL, &error));
    TAKE(etcd_maintenance_hash_kv_async(client, NULL, endpoint, second), etcd_future_take_hash, &hash, &hashed, &compacted);
    HARMLESS(hash == expected && hashed >= second && compacted == first);
}

static int64_t size_of_database(void)
{
    etcd_member_status *status = NULL;
    FINE(etcd_maintenance_status(client, NULL, endpoint, &status, &error));
    int64_t size = etcd_member_status_db_size(status);
    etcd_member_status_free(status);
    return size;
}

static void test_defragment(void)
{
    static const char value[200000];
    FINE(etcd_kv_put(client, NULL, "key", ETCD_STRLEN, value, sizeof value, NULL, NULL, &error));
    DONE(etcd_kv_compact_async(client, NULL, put(), 1));
    int64_t before = size_of_database();
    DONE(etcd_maintenance_defragment_async(client, NULL, endpoint));
    HARMLESS(size_of_database() < before);
}

static void test_downgrade(void)
{
    const char *version = etcd_member_status_version(at_start);
    if (strcmp(version, "3.5") < 0) {
        ENDS_WITH(ETCD_ERR_API_NOT_SERVED, etcd_maintenance_downgrade_async(client, NULL, ETCD_DOWNGRADE_VALIDATE, "3.3"));
        return;
    }
    char previous[32], *current = NULL;
    snprintf(previous, sizeof previous, "3.%ld", strtol(version + 2, NULL, 10) - 1);
    TAKE(etcd_maintenance_downgrade_async(client, NULL, ETCD_DOWNGRADE_VALIDATE, previous), etcd_future_take_string, &current, NULL);
    HARMLESS(current != NULL && strncmp(current, version, strlen("3.5")) == 0);
    etcd_string_free(current);
    DENIED(ETCD_ERR_API, ETCD_API_DOWNGRADE_TARGET_VERSION, etcd_maintenance_downgrade_async(client, NULL, ETCD_DOWNGRADE_VALIDATE, "2.0"));
}

static size_t count_alarms(void)
{
    etcd_alarms *alarms = NULL;
    TAKE(etcd_maintenance_alarms_async(client, NULL), etcd_future_take_alarms, &alarms);
    size_t count = etcd_alarms_len(alarms);
    etcd_alarms_free(alarms);
    return count;
}

static void test_alarms(void)
{
    static const char too_large[1400000];
    const char *member = etcd_member_status_member_id(at_start);
    DENIED(ETCD_ERR_API, ETCD_API_NO_SPACE, etcd_kv_put_async(client, NULL, "key", ETCD_STRLEN, too_large, sizeof too_large, NULL));
    DONE(etcd_maintenance_disarm_async(client, NULL, member, ETCD_ALARM_CORRUPT));
    DONE(etcd_maintenance_disarm_async(client, NULL, "abc", ETCD_ALARM_NOSPACE));
    CHECK(count_alarms() == 1, "the alarm stays if another type or member is named");
    DONE(etcd_maintenance_disarm_async(client, NULL, member, ETCD_ALARM_NOSPACE));
    HARMLESS(count_alarms() == 0);
}

static void check_member(const etcd_member *member, bool is_learner, const char *url)
{
    HARMLESS(etcd_member_is_learner(member) == is_learner);
    CHECK_TEXT(url, etcd_strings_get(etcd_member_peer_urls(member), 0), "its URL");
}

/* etcd allows one learner at a time. Frees the list. */
static void check_and_remove_learner(etcd_members *added, const char *url)
{
    check_member(etcd_members_get(added, 0), true, url);
    DONE(etcd_members_remove_async(client, NULL, etcd_member_id(etcd_members_get(added, 0))));
    etcd_members_free(added);
}

static void test_learners(void)
{
    etcd_strings *urls = etcd_strings_new();
    etcd_members *added = NULL, *members = NULL;
    FINE(etcd_strings_add(urls, peers[1].url));
    FINE(etcd_members_add_learner(client, NULL, peers[0].url, &added, &error));
    check_and_remove_learner(added, peers[0].url);
    TAKE(etcd_members_add_with_urls_async(client, NULL, urls, 1), etcd_future_take_members, &added);
    check_and_remove_learner(added, peers[1].url);

    TAKE(etcd_members_add_learner_async(client, NULL, peers[2].url), etcd_future_take_members, &added);
    const char *id = etcd_member_id(etcd_members_get(added, 0));
    DENIED(ETCD_ERR_MEMBERS, ETCD_API_LEARNER_NOT_READY, etcd_members_promote_async(client, NULL, id));
    DENIED(ETCD_ERR_API, ETCD_API_BAD_LEADER_TRANSFEREE, etcd_maintenance_move_leader_async(client, NULL, id));

    TAKE(etcd_members_leader_async(client, NULL), etcd_future_take_members, &members);
    HARMLESS(etcd_members_len(members) == 1);
    CHECK_TEXT(etcd_member_status_member_id(at_start), etcd_member_id(etcd_members_get(members, 0)), "the leader");
    etcd_members_free(members);

    etcd_strings_free(urls);
    urls = etcd_strings_new();
    FINE(etcd_strings_add(urls, peers[3].url));
    DONE(etcd_members_update_async(client, NULL, id, urls));
    DENIED(ETCD_ERR_MEMBERS, ETCD_API_PEER_URL_EXISTS, etcd_members_update_async(client, NULL, etcd_member_status_member_id(at_start), urls));
    check_and_remove_learner(added, peers[2].url);
    etcd_strings_free(urls);
}

/* The new member never starts, so nothing can follow this. */
static void test_a_voting_member(const char *url)
{
    etcd_members *added = NULL;
    TAKE(etcd_members_add_async(client, NULL, url), etcd_future_take_members, &added);
    check_member(etcd_members_get(added, 0), false, url);
    etcd_members_free(added);
}

int main(void)
{
    for (size_t index = 0; index < PEERS; index++) server_bind(&peers[index]);
    endpoint = getenv("ETCD_ENDPOINTS");
    client = client_with_protocol(endpoint, PATIENCE_MS, ETCD_PROTOCOL_V3);
    FINE(etcd_maintenance_status(client, NULL, endpoint, &at_start, &error));

    test_compaction_and_hash();
    test_defragment();
    test_downgrade();
    test_alarms();
    test_learners();
    test_a_voting_member(peers[4].url);
    etcd_member_status_free(at_start);
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    for (size_t index = 0; index < PEERS; index++) server_stop(&peers[index]);
    return checks_done();
}
