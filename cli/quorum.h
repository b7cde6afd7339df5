/* Checks whether the cluster accepts writes, regardless of the health that its members report. */
#ifndef ETCDC_QUORUM_H
#define ETCDC_QUORUM_H

#include <etcd_client.h>

#include <stdbool.h>

struct quorum {
    etcd_client *client;
    const etcd_context *limit;

    bool decides;      /* whether the cluster processed the write */
    const char *state; /* static text: which requests work and which fail */
};

/* Sends a write that changes nothing. Fits pthread_create: `quorum` points to a struct quorum. */
void *ask_quorum(void *quorum);

#endif
