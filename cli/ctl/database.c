/* defrag and snapshot save. They can take long, so they show their progress if stderr is a terminal. */
#define _POSIX_C_SOURCE 200809L

#include "../interruption.h"
#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "timing.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define CLEAR_LINE "\r\033[K"

struct defragmentation {
    const char *endpoint;
    size_t number, count;
    double start;
    etcd_context *context;
};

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

/* etcd reports nothing until it has finished, so only the time can be shown. */
static void *show_defragmentation(void *argument)
{
    const struct defragmentation *work = argument;
    do {
        fprintf(stderr, CLEAR_LINE "Defragmenting %s (%zu of %zu): %.0f s", work->endpoint, work->number, work->count,
                now_seconds() - work->start);
    } while (etcd_context_wait(work->context, 1000) == ETCD_ERR_NOT_READY);
    fputs(CLEAR_LINE, stderr);
    return NULL;
}

static etcd_status defragment(struct defragmentation *work, etcd_client *member, etcd_error **error)
{
    char *url = url_of(member);
    pthread_t thread;
    bool is_shown = isatty(STDERR_FILENO) && pthread_create(&thread, NULL, show_defragmentation, work) == 0;
    etcd_status status = etcd_maintenance_defragment(member, work->context, url, error);

    etcd_context_cancel(work->context);
    if (is_shown) pthread_join(thread, NULL);
    free(url);
    return status;
}

int ctl_defrag(const struct command_line *line)
{
    int64_t timeout_ms = given_timeout_ms(line);
    etcd_strings *endpoints = chosen_endpoints();
    int code = CTL_OK;

    for (size_t i = 0; i < etcd_strings_len(endpoints); i++) {
        etcd_client *member = client_of_endpoint(etcd_strings_get(endpoints, i));
        wait_for_member(member);
        etcd_context *context = timeout_ms > 0 ? etcd_context_with_timeout_ms(NULL, timeout_ms) : etcd_context_new(NULL);
        struct defragmentation work = {etcd_strings_get(endpoints, i), i + 1, etcd_strings_len(endpoints), now_seconds(), context};
        etcd_error *error = NULL;
        etcd_status status = defragment(&work, member, &error);
        char *took = text_elapsed(work.start);

        if (status == ETCD_OK) {
            printf("Finished defragmenting etcd member[%s]. took %s\n", work.endpoint, took);
        } else {
            fprintf(stderr, "Failed to defragment etcd member[%s]. took ", work.endpoint);
            report(took, error);
            code = CTL_ERROR;
        }
        flush_or_fail();
        free(took);
        etcd_context_free(context);
        etcd_client_free(member);
    }
    etcd_strings_free(endpoints);
    return code;
}

static void show_snapshot(void *user_data, uint64_t received, uint64_t remaining)
{
    double *shown_at = user_data, total = (double)received + (double)remaining;

    if (now_seconds() - *shown_at < 0.1 && remaining > 0) return;
    *shown_at = now_seconds();
    fprintf(stderr, CLEAR_LINE "Saving: %.1f of %.1f MB (%.0f %%)", (double)received / 1e6, total / 1e6, 100 * (double)received / total);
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
    double shown_at = 0;

    wait_for_member(client());
    /* Unlike the snapshot, this request has a timeout, which a silent member needs. */
    check_as(CTL_INTERRUPTED, etcd_maintenance_status(client(), NULL, url, &member, &error), &error);
    /* A signal must not leave the temporary file behind. */
    catch_ending_signals(&interruption, given_timeout_ms(line));
    etcd_status status =
        etcd_maintenance_snapshot(client(), interruption.context, url, path, isatty(STDERR_FILENO) ? show_snapshot : NULL, &shown_at, &error);
    free_interruption(&interruption);
    if (shown_at > 0) fputs(CLEAR_LINE, stderr);
    check_as(CTL_INTERRUPTED, status, &error);

    printf("Snapshot saved at %s\n", path);
    if (*etcd_member_status_storage_version(member)) printf("Server version %s\n", etcd_member_status_storage_version(member));
    etcd_member_status_free(member);
    etcd_strings_free(endpoints);
    free(url);
    return CTL_OK;
}
