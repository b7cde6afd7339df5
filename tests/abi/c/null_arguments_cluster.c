/* Learners, ranges, maintenance and metrics: optional outputs, invalid arguments, and ownership. */
#include "refused.h"

static void test_members(etcd_client *client)
{
    REFUSED("member_id", etcd_members_promote(client, NULL, "", &error));
}

static void test_ranges(etcd_client *client, const char *role)
{
    etcd_ranges *ranges = NULL;
    REFUSED("key", etcd_auth_role_grant_range(client, NULL, role, NULL, 0, NULL, 0, ETCD_READ, &error));
    REFUSED("permission", etcd_auth_role_grant_range(client, NULL, role, "a", 1, NULL, 0, 3, &error));
    REFUSED("key", etcd_auth_role_revoke_range(client, NULL, role, NULL, 0, NULL, 0, &error));

    FINE(etcd_auth_role_add(client, NULL, role, &error));
    FINE(etcd_auth_role_grant_range(client, NULL, role, "a", ETCD_STRLEN, NULL, ETCD_PREFIX, ETCD_WRITE, &error));
    FINE(etcd_auth_role_ranges(client, NULL, role, NULL, &error));
    FINE(etcd_auth_role_ranges(client, NULL, role, &ranges, &error));
    FINE(etcd_auth_role_remove(client, NULL, role, &error));
    CHECK_TEXT("a", etcd_ranges_key(ranges, 0, NULL), "the key");
    CHECK_TEXT("b", etcd_ranges_range_end(ranges, 0, NULL), "the end");
    HARMLESS(etcd_ranges_key(ranges, 1, NULL) == NULL && etcd_ranges_permission(ranges, 1) == 0);
    etcd_ranges_free(ranges);
}

static void test_status(etcd_client *client)
{
    etcd_member_status *status = NULL;
    FINE(etcd_maintenance_status(client, NULL, NULL, NULL, &error));
    FINE(etcd_maintenance_status(client, NULL, NULL, &status, &error));
    HARMLESS(etcd_member_status_db_size(status) > 0 && etcd_member_status_errors(status) != NULL);
    etcd_member_status_free(status);
}

static void test_alarms(etcd_client *client)
{
    etcd_alarms *alarms = NULL;
    REFUSED("member_id", etcd_maintenance_disarm(client, NULL, "", ETCD_ALARM_NONE, &error));
    REFUSED("alarm", etcd_maintenance_disarm(client, NULL, NULL, 3, &error));
    FINE(etcd_maintenance_alarms(client, NULL, NULL, &error));
    FINE(etcd_maintenance_alarms(client, NULL, &alarms, &error));
    etcd_alarms_free(alarms);
}

static void test_maintenance(etcd_client *client, const char *endpoint, const char *path)
{
    uint32_t hash = 1;
    REFUSED("endpoint", etcd_maintenance_defragment(client, NULL, "", &error));
    REFUSED("revision", etcd_maintenance_hash_kv(client, NULL, NULL, -1, &hash, NULL, NULL, &error));
    HARMLESS(hash == 0);
    FINE(etcd_maintenance_hash_kv(client, NULL, NULL, 0, NULL, NULL, NULL, &error));
    REFUSED("member_id", etcd_maintenance_move_leader(client, NULL, "node1", &error));
    REFUSED("action", etcd_maintenance_downgrade(client, NULL, 3, "3.6", NULL, &error));
    FINE(etcd_maintenance_snapshot(client, NULL, endpoint, path, NULL, NULL, &error));
    HARMLESS(remove(path) == 0);
}

static void ignore_change(void *user_data, bool reachable, const etcd_error *reason)
{
    (void)user_data, (void)reachable, (void)reason;
}

/* The leak check shows that the user data is dropped. */
static void test_metrics(etcd_client *client)
{
    char *text = NULL;
    FINE(etcd_client_metrics(client, NULL, NULL, NULL, &error));
    FINE(etcd_client_metrics(client, NULL, &text, NULL, &error));
    etcd_string_free(text);
    REFUSED("interval_ms", etcd_client_on_reachability(client, NULL, -1, NULL, ignore_change, NULL, NULL, &error));
    FINE(etcd_client_on_reachability(client, NULL, 0, NULL, ignore_change, calloc(1, 1), free, &error));
}

int main(void)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_strings *endpoints = NULL;
    char name[64];
    snprintf(name, sizeof name, "c-test-%ld", (long)getpid());
    if (etcd_config_add_endpoint(config, getenv("ETCD_ENDPOINTS")) != ETCD_OK)
        bail_out("ETCD_ENDPOINTS is not set");
    HARMLESS(etcd_config_set_protocol(config, ETCD_PROTOCOL_V3) == ETCD_OK);
    HARMLESS(etcd_config_set_request_timeout_ms(config, 60000) == ETCD_OK);
    FINE(etcd_client_new(config, &client, &error));
    FINE(etcd_client_endpoints(client, &endpoints, &error));
    test_metrics(client);
    test_members(client);
    test_ranges(client, name);
    test_status(client);
    test_alarms(client);
    test_maintenance(client, etcd_strings_get(endpoints, 0), name);
    FINE(etcd_client_close(client, 20000, &error));
    etcd_strings_free(endpoints);
    etcd_client_free(client);
    etcd_config_free(config);
    return checks_done();
}
