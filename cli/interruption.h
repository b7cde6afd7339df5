/* Turns SIGINT and SIGTERM into the end of a context. */
#ifndef ETCDC_INTERRUPTION_H
#define ETCDC_INTERRUPTION_H

#include <etcd_client.h>
#include <pthread.h>
#include <signal.h>

struct interruption {
    pthread_t thread;
    sigset_t signals;
    etcd_context *context;
};

/* The context also ends after `timeout_ms`, unless that is 0. Exits if no thread can be started. */
void catch_interruption(struct interruption *interruption, int64_t timeout_ms);

/* Frees the context. The signals stay blocked, so that the program can clean up. */
void free_interruption(struct interruption *interruption);

#endif
