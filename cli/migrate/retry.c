#define _XOPEN_SOURCE 700

#include "retry.h"

#include "../failure.h"
#include "../progress.h"

#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Enough for an election. */
enum { MAX_FAILURES = 5 };

enum { GRPC_RESOURCE_EXHAUSTED = 8 };

static atomic_bool has_stop_signal;

static void note_stop(int number)
{
    (void)number;
    has_stop_signal = true;
}

void catch_stop(void)
{
    struct sigaction action = {.sa_handler = note_stop, .sa_flags = (int)(SA_RESETHAND | SA_RESTART)}, before;

    sigemptyset(&action.sa_mask);
    sigaction(SIGTERM, &action, NULL);
    /* ^C also ends the reader of a pipe, such as tee, and the last pass must still run. */
    signal(SIGPIPE, SIG_IGN);
    /* A shell's background command ignores SIGINT, so that ^C ends only the foreground command. */
    if (sigaction(SIGINT, NULL, &before) == 0 && before.sa_handler != SIG_IGN) sigaction(SIGINT, &action, NULL);
}

bool is_stopping(void)
{
    return has_stop_signal;
}

/* Each step of a migration may be repeated, also after a timeout or an unknown outcome. */
static bool is_worth_repeating(const etcd_error *error)
{
    etcd_status status = etcd_error_status(error);
    int code = exit_code_of(status, error);

    switch (etcd_error_api_code(error)) {
    case ETCD_API_RAFT_INTERNAL:
    case ETCD_API_LEADER_ELECT:
    case ETCD_API_TOO_MANY_REQUESTS:
    case ETCD_API_LEASE_EXISTS:
    case ETCD_API_LEASE_NOT_FOUND: return true;
    default: return status != ETCD_ERR_API_NOT_SERVED && (code == EXIT_UNREACHABLE || code == EXIT_TIMED_OUT || code == EXIT_MAYBE_APPLIED);
    }
}

enum finding exceeded_limit(const etcd_error *error)
{
    switch (etcd_error_api_code(error)) {
    case ETCD_API_TOO_MANY_OPS: return FOUND_TOO_DEEP;
    case ETCD_API_REQUEST_TOO_LARGE: return FOUND_TOO_LARGE;
    case ETCD_API_NO_SPACE:
    case ETCD_API_TOO_MANY_REQUESTS: return FOUND_NOTHING;
    /* Far above etcd's limit, gRPC itself refuses the request. */
    default: return etcd_error_grpc_code(error) == GRPC_RESOURCE_EXHAUSTED ? FOUND_TOO_LARGE : FOUND_NOTHING;
    }
}

static bool lacks_destination(const struct options *options, const char *side, etcd_status status)
{
    return status == ETCD_ERR_API_NOT_SERVED && strcmp(side, AT_DESTINATION) == 0 && !options->to.endpoints;
}

static void print_last_failure(const struct migration *migration, const char *side, etcd_status status, const etcd_error *error)
{
    const struct options *options = migration->options;

    if (options->json) {
        print_failure(options, side, status, error);
        return;
    }
    if (lacks_destination(options, side, status)) {
        fputs("etcdc: migrate " AT_DESTINATION ": the source's endpoints do not serve v3, which etcd 2 lacks\n"
              "  Give the endpoints that are to get the copy with --to.\n", stderr);
        return;
    }
    print_failure(options, side, status, error);
    if (etcd_error_api_code(error) == ETCD_API_NO_SPACE)
        fputs("  The destination is full, and refuses the writes of all v3 programs. Raise its\n"
              "  --quota-backend-bytes, and run etcdc ctl alarm disarm there. The same command\n"
              "  then finishes the job. With --dry-run it tells how much room that needs.\n", stderr);
    else if (migration->has_begun)
        fputs("  It is safe to run the same command again, which finishes the job.\n", stderr);
}

bool must_repeat(const struct migration *migration, const char *side, etcd_status status, etcd_error **error, int *failures)
{
    const struct options *options = migration->options;

    if (status == ETCD_OK) return false;
    progress_clear();
    bool has_patience = ++*failures < MAX_FAILURES || (options->follow && !is_stopping());
    if (!migration->has_begun || !has_patience || !is_worth_repeating(*error)) {
        int code = exit_code_of(status, *error);
        print_last_failure(migration, side, status, *error);
        etcd_error_free(*error);
        exit(code);
    }
    /* A directory may expire at any moment, which is no news. */
    if (*failures == 1 && etcd_error_api_code(*error) != ETCD_API_LEASE_NOT_FOUND) {
        print_failure(options, side, status, *error);
        if (!options->json) fputs("  The migration tries again by itself.\n", stderr);
    }
    etcd_error_free(*error);
    *error = NULL;
    sleep(1);
    return true;
}
