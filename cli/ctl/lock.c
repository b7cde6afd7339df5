/* lock and elect. They return instead of exiting, so that closing the client removes their entry from the queue. */
#define _POSIX_C_SOURCE 200809L

#include "../interruption.h"
#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "kv_output.h"
#include "locked_program.h"
#include "timing.h"

#include <signal.h>
#include <stdio.h>

enum { LOCK_TTL_SECONDS = 10, ELECTION_TTL_SECONDS = 60 };

static int print_and_wait(const etcd_lock *lock, const etcd_context *interruption)
{
    etcd_context *held = allocated(etcd_lock_context(lock, interruption));
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;
    int code = CTL_ERROR;

    if (etcd_kv_get(client(), held, etcd_lock_key(lock, NULL), ETCD_STRLEN, NULL, &response, &error) == ETCD_OK) {
        print_kv_response(GET, response, false);
        code = fflush(stdout) == 0 ? CTL_OK : CTL_IO;
    } else {
        report("Error", error);
    }
    if (code == CTL_OK) etcd_context_wait(held, -1);
    etcd_kv_response_free(response);
    etcd_context_free(held);
    return code;
}

/* `value` is NULL for a plain lock, and `guard` is NULL without a program. */
static int hold(const char *name, const char *value, int64_t ttl_seconds, etcd_lock_flags flags, const struct guard *guard)
{
    struct interruption interruption;
    etcd_client *connected = client(); /* a password prompt needs the signals */
    etcd_session *session = NULL;
    etcd_lock *lock = NULL;
    etcd_error *error = NULL;
    int code = CTL_ERROR;

    catch_ending_signals(&interruption, 0);
    /* A reader that has gone away must not leave the lock behind for its TTL. */
    signal(SIGPIPE, SIG_IGN);
    etcd_status status = etcd_session_new(connected, interruption.context, ttl_ms_of(ttl_seconds), &session, &error);
    if (status == ETCD_OK)
        status = etcd_lock_acquire_with_flags(session, interruption.context, name, ETCD_STRLEN, value, value ? ETCD_STRLEN : 0, flags,
                                              &lock, &error);
    if (status == ETCD_OK) {
        code = guard ? run_locked(*guard, session, lock, interruption.context) : print_and_wait(lock, interruption.context);
        status = etcd_lock_release(lock, NULL, &error);
    }
    if (status != ETCD_OK) report("Error", error);
    etcd_lock_free(lock);
    etcd_session_free(session);
    free_interruption(&interruption);
    return status == ETCD_OK ? code : CTL_ERROR;
}

static int print_leaders(const char *name)
{
    struct interruption interruption;
    etcd_client *connected = client();
    etcd_status status = ETCD_OK;
    int64_t known_revision = 0;

    catch_interruption(&interruption, 0);
    while (status != ETCD_ERR_CANCELED) {
        etcd_kv_response *response = NULL;
        etcd_error *error = NULL;
        status = etcd_lock_observe(connected, interruption.context, name, ETCD_STRLEN, known_revision, &response, &error);
        if (status == ETCD_ERR_CANCELED) {
            etcd_error_free(error);
        } else if (etcd_error_is_transient(error) || etcd_error_is_deadline(error)) {
            /* Unlike a watcher, this call has a time limit until etcd first answers. */
            warn(error);
            etcd_context_wait(interruption.context, 1000);
        } else {
            check(status, &error);
            known_revision = etcd_kv_mod_revision(etcd_kv_response_get(response, 0));
            if (known_revision > 0) print_kv_response(GET, response, false);
            flush_or_fail();
        }
        etcd_kv_response_free(response);
    }
    free_interruption(&interruption);
    return CTL_OK;
}

int ctl_lock(const struct command_line *line)
{
    const char *name = line->arguments[0].text;
    int64_t ttl_seconds = flag_number(line, TTL, LOCK_TTL_SECONDS);
    etcd_lock_flags flags = is_on(line, SHARED) ? ETCD_LOCK_SHARED : 0;
    if (line->count == 1) return hold(name, NULL, ttl_seconds, flags, NULL);

    struct guard guard = start_guard(line->count - 1, line->arguments + 1, decide_on_program_stdin());
    int code = hold(name, NULL, ttl_seconds, flags, &guard);
    finish_guard(guard);
    return code;
}

int ctl_elect(const struct command_line *line)
{
    if (is_on(line, LISTEN) != (line->count == 1)) fail(CTL_BAD_ARGUMENTS, "elect takes NAME VALUE, or --listen NAME");
    const char *name = line->arguments[0].text;
    return line->count == 1 ? print_leaders(name) : hold(name, line->arguments[1].text, ELECTION_TTL_SECONDS, 0, NULL);
}
