/* Turns signals into the end of a context. */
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

/* For SIGINT and SIGTERM. The context also ends after `timeout_ms`, unless that is 0. Exits if no thread can be started. */
void catch_interruption(struct interruption *interruption, int64_t timeout_ms);

/* The same with SIGHUP and SIGQUIT too, for a command that has to clean up. Signals that are ignored, as by nohup, stay so. */
void catch_ending_signals(struct interruption *interruption, int64_t timeout_ms);

/* Whether one of those four is blocked and waits. */
bool is_ending_signal_pending(void);

/* Frees the context. The signals stay blocked, so that the program can clean up. */
void free_interruption(struct interruption *interruption);

#endif
