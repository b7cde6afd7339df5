/* Shows on a terminal how long a request has taken so far, for those of which etcd reports nothing until they have finished. */
#ifndef ETCDC_CTL_WAITING_H
#define ETCDC_CTL_WAITING_H

#include <etcd_client.h>
#include <pthread.h>

struct waiting {
    char *action;
    etcd_context *context;
    pthread_t thread;
    bool is_shown;
};

/* Takes `action`, which end_waiting frees. */
void begin_waiting(struct waiting *waiting, char *action);
void end_waiting(struct waiting *waiting);

#endif
