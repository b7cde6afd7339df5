#define _POSIX_C_SOURCE 200809L

#include "program.h"

#include "errors.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

extern char **environ;

struct child {
    pid_t pid;
    etcd_context *context;
};

/* Does not use setenv, because the library's threads may read the environment. */
static char **environment_with(char **variables)
{
    size_t added = 0, inherited = 0;

    while (variables[added]) added++;
    while (environ[inherited]) inherited++;
    char **all = allocated(calloc(added + inherited + 1, sizeof *all)), **end = all + added;
    memcpy(all, variables, added * sizeof *all);
    for (char **entry = environ; *entry; entry++) {
        bool is_replaced = false;
        for (size_t i = 0; i < added; i++) is_replaced |= strncmp(*entry, variables[i], strcspn(variables[i], "=") + 1) == 0;
        if (!is_replaced) *end++ = *entry;
    }
    return all;
}

/* Returns 0 or an error number. */
static int start(pid_t *pid, int count, const struct word *words, char **variables)
{
    char **arguments = allocated(calloc((size_t)count + 1, sizeof *arguments)), **environment = environment_with(variables);
    posix_spawnattr_t attributes;
    sigset_t none;

    for (int i = 0; i < count; i++) arguments[i] = words[i].text;
    /* The child would inherit the signals that catch_interruption has blocked. */
    sigemptyset(&none);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    /* With an inherited SIG_IGN, its exit code would be discarded. */
    signal(SIGCHLD, SIG_DFL);
    int failure = posix_spawnp(pid, words[0].text, NULL, &attributes, arguments, environment);
    posix_spawnattr_destroy(&attributes);
    free(arguments);
    free(environment);
    return failure;
}

static void *stop_at_end(void *argument)
{
    const struct child *child = argument;
    etcd_context_wait(child->context, -1);
    kill(child->pid, SIGTERM);
    return NULL;
}

int run_program(int count, const struct word *words, char **variables, const etcd_context *context)
{
    struct child child = {0, NULL};
    siginfo_t ended = {.si_code = 0};
    pthread_t thread;
    int failure = start(&child.pid, count, words, variables);

    for (; *variables; variables++) free(*variables);
    if (failure != 0) {
        fprintf(stderr, "Error: cannot run %s: %s\n", words[0].text, strerror(failure));
        return CTL_ERROR;
    }
    child.context = etcd_context_new(context);
    if (pthread_create(&thread, NULL, stop_at_end, &child) != 0) {
        kill(child.pid, SIGTERM);
        fail(CTL_ERROR, "cannot start a thread");
    }
    /* The child is reaped only after the thread has ended, so that the signal cannot reach another process with its pid. */
    while (waitid(P_PID, (id_t)child.pid, &ended, WEXITED | WNOWAIT) != 0 && errno == EINTR) continue;
    etcd_context_cancel(child.context);
    pthread_join(thread, NULL);
    etcd_context_free(child.context);
    waitpid(child.pid, NULL, 0);
    return ended.si_code == CLD_EXITED ? ended.si_status : 128 + ended.si_status;
}
