/* Checks whether the cluster accepts writes, regardless of the health that its members report. */
#ifndef ETCDC_QUORUM_H
#define ETCDC_QUORUM_H

#include <etcd_client.h>

#include <stdbool.h>

enum writes { WRITES_FAIL, WRITES_WORK, WRITES_DENIED, WRITES_NO_SPACE, WRITES_CORRUPT, WRITES_UNSAFE };

struct quorum {
    etcd_client *client;
    const etcd_context *limit;
    bool must_avoid_v2;

    enum writes writes;
};

/* Sends a write that changes nothing. Fits start_job: `quorum` points to a struct quorum. */
void *ask_quorum(void *quorum);

#endif
