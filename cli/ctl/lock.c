/* lock and elect. They return instead of exiting, so that closing the client removes their entry from the queue. */
#define _POSIX_C_SOURCE 200809L

#include "../interruption.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "kv_output.h"
#include "program.h"
#include "text.h"
#include "timing.h"

#include <inttypes.h>
#include <stdio.h>

enum { LOCK_TTL_SECONDS = 10, ELECTION_TTL_SECONDS = 60 };

static int print_and_wait(const etcd_lock *lock, const etcd_context *held)
{
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    if (etcd_kv_get(client(), held, etcd_lock_key(lock, NULL), ETCD_STRLEN, NULL, &response, &error) != ETCD_OK) {
        report("Error", error);
        return CTL_ERROR;
    }
    print_kv_response(GET, response, false);
    etcd_kv_response_free(response);
    if (fflush(stdout) != 0) return CTL_IO;
    etcd_context_wait(held, -1);
    return CTL_OK;
}

static int run_locked(const struct command_line *line, const etcd_lock *lock, const etcd_context *held)
{
    char *variables[] = {text_printf("ETCD_LOCK_KEY=%s", etcd_lock_key(lock, NULL)),
                         text_printf("ETCD_LOCK_REV=%" PRId64, etcd_lock_revision(lock)), NULL};
    return run_program(line->count - 1, line->arguments + 1, variables, held);
}

/* `value` is NULL for a plain lock, whose further arguments are a program. */
static int hold(const struct command_line *line, const char *value, int64_t ttl_seconds)
{
    struct interruption interruption;
    etcd_client *connected = client(); /* a password prompt needs the signals */
    etcd_lock *lock = NULL;
    etcd_error *error = NULL;
    int code = CTL_ERROR;

    catch_interruption(&interruption, 0);
    etcd_status status = etcd_client_lock(connected, interruption.context, line->arguments[0].text, ETCD_STRLEN, value,
                                          value ? ETCD_STRLEN : 0, ttl_ms_of(ttl_seconds), &lock, &error);
    if (status == ETCD_OK) {
        etcd_context *held = allocated(etcd_lock_context(lock, interruption.context));
        code = !value && line->count > 1 ? run_locked(line, lock, held) : print_and_wait(lock, held);
        etcd_context_free(held);
        status = etcd_lock_release(lock, NULL, &error);
    }
    if (status != ETCD_OK) report("Error", error);
    etcd_lock_free(lock);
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
        } else if (is_outage(status)) {
            report("Warning", error);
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
    return hold(line, NULL, flag_number(line, TTL, LOCK_TTL_SECONDS));
}

int ctl_elect(const struct command_line *line)
{
    if (is_on(line, LISTEN) != (line->count == 1)) fail(CTL_BAD_ARGUMENTS, "elect takes NAME VALUE, or --listen NAME");
    return line->count == 1 ? print_leaders(line->arguments[0].text) : hold(line, line->arguments[1].text, ELECTION_TTL_SECONDS);
}
