/* A direct health check of one member. */
#ifndef ETCDC_PROBE_H
#define ETCDC_PROBE_H

#include <etcd_client.h>

struct probe {
    const etcd_context *limit; /* deadline for all requests */
    const char *id, *name;     /* borrowed; "" if unknown */
    const etcd_strings *urls;  /* borrowed */
    const etcd_members *members; /* the cluster's members; borrowed; NULL if unknown */

    bool is_reachable, is_healthy;
    bool leads_elsewhere; /* another cluster answers at its address */
    double latency_ms; /* duration of /health on an open connection */
    etcd_server_version *version;
    etcd_members *leader; /* the leader that it reports; NULL = none */
    etcd_error *error;    /* why it is not reachable or not healthy; may be NULL */
};

/* Runs all probes in parallel. */
void run_probes(struct probe *probes, size_t count);

void clear_probe(struct probe *probe);

#endif
