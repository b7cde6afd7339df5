/* What health finds out about a cluster. */
#ifndef ETCDC_SURVEY_H
#define ETCDC_SURVEY_H

#include "probe.h"
#include "quorum.h"

struct survey {
    etcd_client *client;
    etcd_strings *endpoints;

    etcd_members *members; /* NULL if the list is unavailable, for the reason below */
    etcd_status list_status;
    etcd_error *list_error;

    struct probe *probes; /* one for each member, or without the list for each endpoint */
    size_t count, reachable, healthy;
    struct quorum quorum;

    etcd_context *details_limit;
    struct status_request *requests;
    size_t request_count;
    bool is_status_denied; /* although the user has logged in */
    etcd_alarms *alarms;   /* NULL if unknown */
    const char *leader_id; /* borrowed; NULL if unknown */
    uint64_t raft_index;   /* the highest that a member knows to be committed */
};

/* Takes at most `timeout_ms`, where 0 is no limit. Without `wants_details`, alarms and statuses may be left out. */
void take_survey(struct survey *survey, etcd_client *client, int64_t timeout_ms, bool wants_details);
void clear_survey(struct survey *survey);

/* Returns NULL if `id` is NULL or no member's. */
const char *name_of_member(const struct survey *survey, const char *id);

/* Returns the name of the leader that the member follows, or NULL. */
const char *leader_of(const struct survey *survey, const struct probe *probe);

/* Returns how many committed Raft entries the member has not applied, or 0 without its status. */
uint64_t lag_of(const struct survey *survey, const struct probe *probe);

#endif
