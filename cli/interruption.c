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

/* The first two are those of catch_interruption. */
static const int ending_signals[] = {SIGTERM, SIGINT, SIGHUP, SIGQUIT};
enum { ENDING_SIGNALS = sizeof ending_signals / sizeof ending_signals[0] };

/* A shell's background command ignores SIGINT so that ^C ends only the foreground command, and nohup ignores SIGHUP. Keep them ignored. */
static bool is_heeded(int number)
{
    struct sigaction action;
    return number == SIGTERM || (sigaction(number, NULL, &action) == 0 && action.sa_handler != SIG_IGN);
}

bool is_ending_signal_pending(void)
{
    sigset_t pending;

    sigpending(&pending);
    for (int i = 0; i < ENDING_SIGNALS; i++)
        if (sigismember(&pending, ending_signals[i]) == 1 && is_heeded(ending_signals[i])) return true;
    return false;
}

static void catch_signals(struct interruption *interruption, int count, int64_t timeout_ms)
{
    sigemptyset(&interruption->signals);
    for (int i = 0; i < count; i++)
        if (is_heeded(ending_signals[i])) sigaddset(&interruption->signals, ending_signals[i]);
    interruption->context = timeout_ms > 0 ? etcd_context_with_timeout_ms(NULL, timeout_ms) : etcd_context_new(NULL);
    /* Block the signals before creating threads, which inherit the mask. */
    if (pthread_sigmask(SIG_BLOCK, &interruption->signals, NULL) != 0 ||
        pthread_create(&interruption->thread, NULL, wait_for_signal, interruption) != 0) {
        fputs("etcdc: cannot start a thread\n", stderr);
        exit(EXIT_OTHER);
    }
}

void catch_interruption(struct interruption *interruption, int64_t timeout_ms)
{
    catch_signals(interruption, 2, timeout_ms);
}

void catch_ending_signals(struct interruption *interruption, int64_t timeout_ms)
{
    catch_signals(interruption, ENDING_SIGNALS, timeout_ms);
}

void free_interruption(struct interruption *interruption)
{
    pthread_kill(interruption->thread, SIGTERM); /* wakes the thread if no signal came; otherwise harmless */
    pthread_join(interruption->thread, NULL);
    etcd_context_free(interruption->context);
}
