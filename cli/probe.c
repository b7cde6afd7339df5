#include "probe.h"

#include "connection.h"
#include "ctl/timing.h"
#include "failure.h"
#include "output.h"

#include <string.h>

struct probe probe_of_member(const etcd_context *limit, const etcd_members *members, size_t index)
{
    const etcd_member *member = etcd_members_get(members, index);

    return (struct probe){.limit = limit, .id = etcd_member_id(member), .name = etcd_member_name(member), .members = members,
                          .urls = etcd_member_client_urls(member), .is_learner = etcd_member_is_learner(member)};
}

struct probe probe_of_endpoint(const etcd_context *limit, const char *endpoint)
{
    etcd_strings *urls = must_have(etcd_strings_new());

    must(etcd_strings_add(urls, endpoint), "endpoints");
    return (struct probe){.limit = limit, .id = "", .name = "", .urls = urls, .own_urls = urls};
}

/* A server whose leader is not in our member list belongs to another cluster. */
static bool is_of_another_cluster(const struct probe *probe)
{
    const char *leader = etcd_member_id(etcd_members_get(probe->leader, 0));

    if (!leader || !probe->members) return false;
    for (size_t i = 0; i < etcd_members_len(probe->members); i++) {
        const char *id = etcd_member_id(etcd_members_get(probe->members, i));
        /* A proxy lists itself, without an id. */
        if (strcmp(id, leader) == 0 || strcmp(id, "0") == 0) return false;
    }
    return true;
}

static void ask_leader(struct probe *probe, etcd_client *client)
{
    etcd_error *error = NULL;

    etcd_members_leader(client, probe->leader_limit, &probe->leader, &error);
    probe->wants_login = etcd_error_http_status(error) == 401;
    etcd_error_free(error);
}

/* etcd waits for a quorum before it refuses a read. */
static bool has_quorum_over_v3(struct probe *probe, etcd_client *client)
{
    etcd_status status = etcd_kv_get(client, probe->limit, "/_etcdc_health", ETCD_STRLEN, NULL, NULL, &probe->error);
    int32_t code = etcd_error_api_code(probe->error);

    if (code != ETCD_API_USER_EMPTY && code != ETCD_API_PERMISSION_DENIED) return status == ETCD_OK;
    etcd_error_free(probe->error);
    probe->error = NULL;
    return true;
}

/* Checks what /health checks, but a member may tell its alarms only to a user. */
static bool is_healthy_over_v3(struct probe *probe, etcd_client *client)
{
    etcd_alarms *alarms = NULL;

    if (!has_quorum_over_v3(probe, client)) return false;
    etcd_maintenance_alarms(client, probe->limit, &alarms, NULL);
    bool has_alarm = etcd_alarms_len(alarms) > 0;
    etcd_alarms_free(alarms);
    return !has_alarm;
}

void *run_probe(void *argument)
{
    struct probe *probe = argument;
    etcd_client *client = probe->client ? probe->client : connect_to_member(probe->urls);

    probe->is_reachable = client && etcd_client_version(client, probe->limit, &probe->version, &probe->error) == ETCD_OK;
    if (probe->is_reachable) {
        ask_leader(probe, client);
        bool may_crash_another = probe->must_avoid_v2 && etcd_client_protocol(client) != ETCD_PROTOCOL_V3;
        double start = now_seconds();
        if (may_crash_another) probe->is_healthy = is_healthy_over_v3(probe, client);
        else etcd_client_health(client, probe->limit, NULL, &probe->is_healthy, &probe->error);
        probe->latency_ms = (now_seconds() - start) * 1000;
        probe->leads_elsewhere = is_of_another_cluster(probe);
        if (probe->leads_elsewhere) probe->is_reachable = probe->is_healthy = false;
    }
    if (!probe->client) end_client(client);
    return NULL;
}

bool has_started(const struct probe *probe)
{
    return etcd_strings_len(probe->urls) > 0;
}

bool is_proxy(const struct probe *probe)
{
    return strcmp(probe->id, "0") == 0;
}

const char *state_of(const struct probe *probe)
{
    return probe->is_healthy ? "healthy" : probe->is_reachable ? "UNHEALTHY" : "UNREACHABLE";
}

const char *first_url(const struct probe *probe)
{
    const char *url = etcd_strings_get(probe->urls, 0);
    return url ? url : "";
}

/* Prefers the first attempt's error: most members have one URL, and the overall message refers to the cluster. */
const char *reason_of(const struct probe *probe)
{
    const etcd_error *attempt = etcd_error_list_get(probe->error, 0);
    if (!has_started(probe)) return "it was added, and has never started";
    if (probe->leads_elsewhere) return "another cluster listens at the address that it advertises";
    if (attempt) return message_of(attempt);
    if (probe->error) return message_of(probe->error);
    return probe->is_reachable ? "its /health says that it is not: it has no leader, an alarm is on, or it is a learner"
                               : "the addresses that it advertises cannot be used";
}

void clear_probe(struct probe *probe)
{
    etcd_strings_free(probe->own_urls);
    etcd_server_version_free(probe->version);
    etcd_members_free(probe->leader);
    etcd_error_free(probe->error);
}
