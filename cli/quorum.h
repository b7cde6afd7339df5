/* Checks whether the cluster accepts writes, regardless of the health that its members report. */
#ifndef ETCDC_QUORUM_H
#define ETCDC_QUORUM_H

#include <etcd_client.h>

enum writes { WRITES_FAIL, WRITES_WORK, WRITES_DENIED, WRITES_NO_SPACE, WRITES_CORRUPT };

struct quorum {
    etcd_client *client;
    const etcd_context *limit;

    enum writes writes;
};

/* Sends a write that changes nothing. Fits start_job: `quorum` points to a struct quorum. */
void *ask_quorum(void *quorum);

#endif
