#define _POSIX_C_SOURCE 200809L

#include "program.h"

#include "errors.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

extern char **environ;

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

    for (int i = 0; i < count; i++) arguments[i] = words[i].text;
    /* With an inherited SIG_IGN, its exit code would be discarded. */
    signal(SIGCHLD, SIG_DFL);
    int failure = posix_spawnp(pid, words[0].text, NULL, NULL, arguments, environment);
    free(arguments);
    free(environment);
    return failure;
}

int run_program(int count, const struct word *words, char **variables)
{
    pid_t pid = 0;
    int status = 0, failure = start(&pid, count, words, variables);

    for (; *variables; variables++) free(*variables);
    if (failure != 0) {
        fprintf(stderr, "Error: cannot run %s: %s\n", words[0].text, strerror(failure));
        return CTL_ERROR;
    }
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

void withhold_stdin(void)
{
    if (!freopen("/dev/null", "r", stdin)) fail(CTL_IO, "cannot open /dev/null: %s", strerror(errno));
}
