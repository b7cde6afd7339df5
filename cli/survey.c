#include "survey.h"

#include "connection.h"
#include "ctl/timing.h"
#include "failure.h"
#include "parallel.h"

#include <stdlib.h>
#include <string.h>

struct status_request {
    const struct survey *survey;
    const char *endpoint;     /* one that the user has named, which may get the login */
    const etcd_strings *urls; /* otherwise, those that a member advertises */
    etcd_member_status *status;
    bool is_denied;
};

static void *ask_status(void *argument)
{
    struct status_request *request = argument;
    const struct survey *survey = request->survey;
    /* The client of the cluster would log in at any URL that demands it. */
    etcd_client *client = request->endpoint ? survey->client : connect_to_member(request->urls);
    etcd_error *error = NULL;

    if (client) etcd_maintenance_status(client, survey->details_limit, request->endpoint, &request->status, &error);
    request->is_denied = request->endpoint && etcd_error_api_code(error) == ETCD_API_PERMISSION_DENIED;
    etcd_error_free(error);
    if (client != survey->client) end_client(client);
    return NULL;
}

static void *ask_alarms(void *argument)
{
    struct survey *survey = argument;

    etcd_maintenance_alarms(survey->client, survey->details_limit, &survey->alarms, NULL);
    return NULL;
}

static void request_status(struct survey *survey, struct job **jobs, const char *endpoint, const etcd_strings *urls)
{
    struct status_request *request = &survey->requests[survey->request_count++];

    *request = (struct status_request){.survey = survey, .endpoint = endpoint, .urls = urls};
    start_job(jobs, ask_status, request);
}

static struct job *start_details(struct survey *survey, bool wants_all)
{
    struct job *jobs = NULL;
    size_t endpoints = etcd_strings_len(survey->endpoints);

    survey->requests = must_have(calloc(endpoints + survey->count, sizeof *survey->requests));
    /* Over v3 with passwords, only these requests tell the leader. Without the list, the login has probably failed. */
    if (survey->members && (wants_all || etcd_client_protocol(survey->client) == ETCD_PROTOCOL_V3))
        for (size_t i = 0; i < endpoints; i++) request_status(survey, &jobs, etcd_strings_get(survey->endpoints, i), NULL);
    if (!wants_all) return jobs;

    for (size_t i = 0; i < survey->count; i++)
        if (has_started(&survey->probes[i])) request_status(survey, &jobs, NULL, survey->probes[i].urls);
    if (survey->members) start_job(&jobs, ask_alarms, survey);
    return jobs;
}

static void ask_all(struct survey *survey, bool wants_details)
{
    struct job *details = start_details(survey, wants_details), *checks = NULL;

    for (size_t i = 0; i < survey->count; i++)
        if (has_started(&survey->probes[i])) start_job(&checks, run_probe, &survey->probes[i]);
    if (survey->members) start_job(&checks, ask_quorum, &survey->quorum);
    finish_jobs(checks);

    bool lacks_leader = false;
    for (size_t i = 0; i < survey->count; i++) lacks_leader |= survey->probes[i].wants_login;
    if (!wants_details && !lacks_leader) etcd_context_cancel(survey->details_limit);
    finish_jobs(details);
}

/* Goes by the id where there is one, because any member may answer behind a load balancer. */
static const etcd_member_status *find_status(const struct survey *survey, const struct probe *probe)
{
    for (size_t i = 0; i < survey->request_count; i++) {
        const struct status_request *request = &survey->requests[i];
        if (!request->status) continue;
        if (survey->members ? strcmp(etcd_member_status_member_id(request->status), probe->id) == 0 : request->urls == probe->urls)
            return request->status;
    }
    return NULL;
}

/* Returns NULL if the member knows no leader, or does not tell. */
static const char *reported_leader_id(const struct probe *probe)
{
    const char *id = etcd_member_status_leader_id(probe->status);

    if (id && strcmp(id, "0") != 0) return id;
    return probe->leads_elsewhere ? NULL : etcd_member_id(etcd_members_get(probe->leader, 0));
}

static void sum_up(struct survey *survey)
{
    uint64_t leader_term = 0;

    for (size_t i = 0; i < survey->request_count; i++) survey->is_status_denied |= survey->requests[i].is_denied;
    for (size_t i = 0; i < survey->count; i++) {
        struct probe *probe = &survey->probes[i];
        probe->status = find_status(survey, probe);
        probe->is_learner |= etcd_member_status_is_learner(probe->status);
        survey->reachable += probe->is_reachable;
        survey->healthy += probe->is_healthy;

        uint64_t index = etcd_member_status_raft_index(probe->status), term = etcd_member_status_raft_term(probe->status);
        if (index > survey->raft_index) survey->raft_index = index;
        /* A member that was cut off may still name the leader of an earlier term. */
        if (reported_leader_id(probe) && term >= leader_term) {
            survey->leader_id = reported_leader_id(probe);
            leader_term = term;
        }
    }
}

static etcd_context *limit_of(int64_t ms)
{
    return must_have(ms > 0 ? etcd_context_with_timeout_ms(NULL, ms) : etcd_context_new(NULL));
}

/* v2 crashes a member on etcd 3.6, which need not be an endpoint. A client of all members finds that out, and chooses v3.
 * The advertised URLs may be out of reach, so it gets only a part of the timeout, and more on a link that has proved slow. */
static bool must_avoid_v2(const struct survey *survey, int64_t timeout_ms, int64_t listing_ms)
{
    if (survey->count < 2) return false;

    etcd_strings *urls = must_have(etcd_strings_new());
    for (size_t i = 0; i < survey->count; i++)
        if (has_started(&survey->probes[i])) must(etcd_strings_add(urls, first_url(&survey->probes[i])), "endpoints");
    etcd_client *client = etcd_strings_len(urls) > 1 ? connect_to_member(urls) : NULL;
    etcd_context *limit = limit_of(timeout_ms > 0 ? timeout_ms / 4 + 2 * listing_ms + 1 : 0);
    etcd_members *members = NULL;

    if (client) etcd_members_list(client, limit, &members, NULL);
    bool has_chosen_v3 = etcd_client_protocol(client) == ETCD_PROTOCOL_V3;
    etcd_members_free(members);
    etcd_context_free(limit);
    end_client(client);
    etcd_strings_free(urls);
    return has_chosen_v3;
}

void take_survey(struct survey *survey, etcd_client *client, int64_t timeout_ms, bool wants_details)
{
    /* Listing the members ends at half of the timeout, and asking for the leader, which lists them too, at three quarters.
     * That leaves time for the checks if both hang. */
    etcd_context *limit = limit_of(timeout_ms), *half = limit_of(timeout_ms - timeout_ms / 2);
    etcd_context *three_quarters = limit_of(timeout_ms - timeout_ms / 4);

    *survey = (struct survey){.client = client, .quorum = {.client = client, .limit = limit}, .details_limit = limit_of(timeout_ms)};
    must(etcd_client_endpoints(client, &survey->endpoints, NULL), "endpoints");
    double start = now_seconds();
    survey->list_status = etcd_members_list(client, half, &survey->members, &survey->list_error);
    int64_t listing_ms = survey->members ? (int64_t)((now_seconds() - start) * 1000) : 0;

    survey->count = survey->members ? etcd_members_len(survey->members) : etcd_strings_len(survey->endpoints);
    survey->probes = must_have(calloc(survey->count + 1, sizeof *survey->probes));
    for (size_t i = 0; i < survey->count; i++) {
        survey->probes[i] = survey->members ? probe_of_member(limit, survey->members, i)
                                            : probe_of_endpoint(limit, etcd_strings_get(survey->endpoints, i));
        survey->probes[i].leader_limit = three_quarters;
        /* A proxy lists only itself, and tells nothing about a cluster with passwords without a login. */
        if (is_proxy(&survey->probes[i])) survey->probes[i].client = client;
    }
    survey->quorum.must_avoid_v2 = must_avoid_v2(survey, timeout_ms, listing_ms);
    for (size_t i = 0; i < survey->count; i++) survey->probes[i].must_avoid_v2 = survey->quorum.must_avoid_v2;
    ask_all(survey, wants_details);
    sum_up(survey);
    etcd_context_free(half);
    etcd_context_free(three_quarters);
    etcd_context_free(limit);
}

void clear_survey(struct survey *survey)
{
    for (size_t i = 0; i < survey->request_count; i++) etcd_member_status_free(survey->requests[i].status);
    for (size_t i = 0; i < survey->count; i++) clear_probe(&survey->probes[i]);
    free(survey->requests);
    free(survey->probes);
    etcd_alarms_free(survey->alarms);
    etcd_context_free(survey->details_limit);
    etcd_error_free(survey->list_error);
    etcd_members_free(survey->members);
    etcd_strings_free(survey->endpoints);
}

const char *name_of_member(const struct survey *survey, const char *id)
{
    for (size_t i = 0; id && i < survey->count; i++)
        if (strcmp(survey->probes[i].id, id) == 0) return survey->probes[i].name;
    return NULL;
}

const char *leader_of(const struct survey *survey, const struct probe *probe)
{
    if (probe->leader) return etcd_member_name(etcd_members_get(probe->leader, 0));
    if (!probe->is_reachable) return NULL;
    /* A member is healthy only while it follows the cluster's leader. */
    return name_of_member(survey, probe->is_healthy ? survey->leader_id : reported_leader_id(probe));
}

uint64_t lag_of(const struct survey *survey, const struct probe *probe)
{
    uint64_t applied = etcd_member_status_raft_applied_index(probe->status);

    /* Before 3.4, etcd reports only one index. */
    if (applied == 0) applied = etcd_member_status_raft_index(probe->status);
    return probe->status && applied < survey->raft_index ? survey->raft_index - applied : 0;
}
