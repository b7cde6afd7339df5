/* defrag and snapshot save. They can take long, so they show their progress if stderr is a terminal. */
#define _POSIX_C_SOURCE 200809L

#include "../interruption.h"
#include "../progress.h"
#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "text.h"
#include "timing.h"
#include "waiting.h"

#include <stdio.h>
#include <stdlib.h>

/* Returns 0 without --command-timeout: its default is too short for these commands. */
static int64_t given_timeout_ms(const struct command_line *line)
{
    return line->flags[COMMAND_TIMEOUT] ? etcd_client_request_timeout_ms(client()) : 0;
}

/* A call that names its member never waits for it, so one that names none comes first. The next call reports any failure. */
static void wait_for_member(etcd_client *member)
{
    etcd_member_status *status = NULL;

    if (waits_for_etcd()) etcd_maintenance_status(member, NULL, NULL, &status, NULL);
    etcd_member_status_free(status);
}

int ctl_defrag(const struct command_line *line)
{
    int64_t timeout_ms = given_timeout_ms(line);
    etcd_strings *endpoints = chosen_endpoints();
    int code = CTL_OK;

    for (size_t i = 0; i < etcd_strings_len(endpoints); i++) {
        const char *endpoint = etcd_strings_get(endpoints, i);
        etcd_client *member = client_of_endpoint(endpoint);
        wait_for_member(member);
        etcd_context *context = timeout_ms > 0 ? etcd_context_with_timeout_ms(NULL, timeout_ms) : etcd_context_new(NULL);
        char *url = url_of(member);
        double start = now_seconds();
        struct waiting waiting;
        etcd_error *error = NULL;

        begin_waiting(&waiting, text_printf("Defragmenting %s (%zu of %zu)", endpoint, i + 1, etcd_strings_len(endpoints)));
        etcd_status status = etcd_maintenance_defragment(member, context, url, &error);
        end_waiting(&waiting);
        char *took = text_elapsed(start);

        if (status == ETCD_OK) {
            printf("Finished defragmenting etcd member[%s]. took %s\n", endpoint, took);
        } else {
            fprintf(stderr, "Failed to defragment etcd member[%s]. took ", endpoint);
            report(took, error);
            code = CTL_ERROR;
        }
        flush_or_fail();
        free(took);
        free(url);
        etcd_context_free(context);
        etcd_client_free(member);
    }
    etcd_strings_free(endpoints);
    return code;
}

static void show_snapshot(void *user_data, uint64_t received, uint64_t remaining)
{
    (void)user_data;
    progress_set_total(received + remaining);
    progress_set(received);
    /* A script that drives a terminal may wait for "(100 %)". */
    if (remaining == 0) progress_draw();
}

int ctl_snapshot_save(const struct command_line *line)
{
    etcd_strings *endpoints = chosen_endpoints();
    if (etcd_strings_len(endpoints) != 1) fail(CTL_INTERRUPTED, "a snapshot comes from one member: name only that one in --endpoints");

    const char *path = line->arguments[0].text;
    char *url = url_of(client());
    struct interruption interruption;
    etcd_member_status *member = NULL;
    etcd_error *error = NULL;

    wait_for_member(client());
    /* Unlike the snapshot, this request has a timeout, which a silent member needs. */
    check_as(CTL_INTERRUPTED, etcd_maintenance_status(client(), NULL, url, &member, &error), &error);
    /* A signal must not leave the temporary file behind. */
    catch_ending_signals(&interruption, given_timeout_ms(line));
    progress_begin_bytes("Saving", 0);
    etcd_status status = etcd_maintenance_snapshot(client(), interruption.context, url, path, show_snapshot, NULL, &error);
    progress_end();
    free_interruption(&interruption);
    check_as(CTL_INTERRUPTED, status, &error);

    printf("Snapshot saved at %s\n", path);
    if (*etcd_member_status_storage_version(member)) printf("Server version %s\n", etcd_member_status_storage_version(member));
    etcd_member_status_free(member);
    etcd_strings_free(endpoints);
    free(url);
    return CTL_OK;
}
