/* A direct health check of one member. */
#ifndef ETCDC_PROBE_H
#define ETCDC_PROBE_H

#include <etcd_client.h>

struct probe {
    const etcd_context *limit; /* deadline for all requests */
    const etcd_context *leader_limit; /* an earlier one for the question of who leads */
    const char *id, *name;     /* borrowed; "" if unknown */
    const etcd_strings *urls;  /* borrowed */
    const etcd_members *members; /* the cluster's members; borrowed; NULL if unknown */
    etcd_strings *own_urls;      /* what `urls` points to if there is no member list */
    etcd_client *client;         /* borrowed; NULL if the probe needs its own, which has no login */
    bool must_avoid_v2;          /* /health is a read over v2 at a member that serves it */

    bool is_reachable, is_healthy, is_learner;
    bool wants_login;     /* it names its leader only to a user */
    bool leads_elsewhere; /* another cluster answers at its address */
    double latency_ms; /* duration of /health on an open connection */
    etcd_server_version *version;
    etcd_members *leader; /* the leader that it reports; NULL = none */
    etcd_error *error;    /* why it is not reachable or not healthy; may be NULL */
    const etcd_member_status *status; /* borrowed from the survey; NULL if unknown */
};

struct probe probe_of_member(const etcd_context *limit, const etcd_members *members, size_t index);
struct probe probe_of_endpoint(const etcd_context *limit, const char *endpoint);

/* Fits start_job: `probe` points to a struct probe. */
void *run_probe(void *probe);

/* A member that was added and never started has no address to check. */
bool has_started(const struct probe *probe);

/* etcd's gRPC proxy lists itself in place of the members, without an id. */
bool is_proxy(const struct probe *probe);

/* These texts are borrowed, and never NULL. Only a member that is not healthy has a reason. */
const char *state_of(const struct probe *probe);
const char *first_url(const struct probe *probe);
const char *reason_of(const struct probe *probe);

void clear_probe(struct probe *probe);

#endif
