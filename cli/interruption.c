#define _POSIX_C_SOURCE 200809L

#include "interruption.h"

#include "failure.h"

#include <stdio.h>
#include <stdlib.h>

/* A signal handler must not call the library, which takes locks, so a thread waits for the signal. */
static void *wait_for_signal(void *argument)
{
    struct interruption *interruption = argument;
    int number;
    sigwait(&interruption->signals, &number);
    etcd_context_cancel(interruption->context);
    return NULL;
}

void catch_interruption(struct interruption *interruption, int64_t timeout_ms)
{
    struct sigaction interrupt;

    sigemptyset(&interruption->signals);
    sigaddset(&interruption->signals, SIGTERM);
    /* A shell's background command ignores SIGINT so that ^C ends only the foreground command. Keep it ignored. */
    if (sigaction(SIGINT, NULL, &interrupt) == 0 && interrupt.sa_handler != SIG_IGN) sigaddset(&interruption->signals, SIGINT);
    interruption->context = timeout_ms > 0 ? etcd_context_with_timeout_ms(NULL, timeout_ms) : etcd_context_new(NULL);
    /* Block the signals before creating threads, which inherit the mask. */
    if (pthread_sigmask(SIG_BLOCK, &interruption->signals, NULL) != 0 ||
        pthread_create(&interruption->thread, NULL, wait_for_signal, interruption) != 0) {
        fputs("etcdc: cannot start a thread\n", stderr);
        exit(EXIT_OTHER);
    }
}

void free_interruption(struct interruption *interruption)
{
    pthread_kill(interruption->thread, SIGTERM); /* wakes the thread if no signal came; otherwise harmless */
    pthread_join(interruption->thread, NULL);
    etcd_context_free(interruption->context);
}
