/* make-mirror: copies the keys of a prefix to another cluster, and then each change, until a signal or an error. */
#define _POSIX_C_SOURCE 200809L

#include "../progress.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "login.h"
#include "prefix_change.h"
#include "text.h"
#include "timing.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { DEFAULT_MAX_OPERATIONS = 128, WRITE_TIMEOUT_MS = 60000, RETRY_PAUSE_MS = 1000, COUNT_INTERVAL_MS = 30000 };

/* The first copy is sent in transactions far below etcd's default limit of 1.5 MiB. */
enum { COPY_BYTES = 128 * 1024 };

struct mirror {
    etcd_client *destination;
    struct prefix_change change;
    int64_t max_operations;
    /* What has not been sent yet. `revision` is that of its changes in the source, or 0 during the first copy. */
    etcd_kv_txn *txn;
    int64_t operations, revision;
    size_t bytes;
};

static atomic_ulong written;

/* No ETCDCTL_* variable is read, because the source's certificate and password must not reach another cluster. */
static etcd_client *connect_to_destination(const struct command_line *line)
{
    const char *const *flags = line->flags;
    bool has_tls = flags[DEST_CACERT] || flags[DEST_CERT] || is_off(line, DEST_INSECURE_TRANSPORT);
    etcd_config *config = new_config(DESTINATION_SIDE);
    char *url = completed_endpoint(line->arguments[0].text, has_tls);
    etcd_client *destination = NULL;
    etcd_error *error = NULL;

    if (has_text(line, DEST_KEY) && !has_text(line, DEST_CERT)) fail(CTL_BAD_ARGUMENTS, "--dest-key needs --dest-cert");
    name_destination_options("DESTINATION, --dest-user, --dest-password, --dest-cacert, --dest-cert and --dest-key");
    set_login(config, line, DEST_USER, DEST_PASSWORD);
    /* A write that times out ends the mirror, so the default is generous. */
    etcd_config_set_request_timeout_ms(config, flags[COMMAND_TIMEOUT] ? etcd_client_request_timeout_ms(client()) : WRITE_TIMEOUT_MS);
    /* etcd_client_new explains the failures of these setters. Any TLS setter makes HOST:PORT mean https. */
    etcd_config_set(config, "endpoints", url, ETCD_STRLEN, NULL);
    if (has_tls) etcd_config_set_insecure_skip_verify(config, 0);
    if (flags[DEST_CACERT]) etcd_config_set(config, "ca_file", flags[DEST_CACERT], ETCD_STRLEN, NULL);
    if (flags[DEST_CERT]) etcd_config_set(config, "cert_file", flags[DEST_CERT], ETCD_STRLEN, NULL);
    if (flags[DEST_KEY]) etcd_config_set(config, "key_file", flags[DEST_KEY], ETCD_STRLEN, NULL);
    if (etcd_client_new(config, &destination, &error) != ETCD_OK) {
        report_destination(error);
        exit(CTL_BAD_ARGUMENTS);
    }
    etcd_config_free(config);
    free(url);
    /* Later outages are waited out, which would hide a wrong address for ever. */
    if (reach_quorum(destination, &error) != ETCD_OK) {
        report_destination(error);
        exit(CTL_BAD_CONNECTION);
    }
    return destination;
}

/* Returns false after success. An outage is reported and waited for, and any other error ends the program. */
static bool must_repeat(etcd_status status, etcd_error **error)
{
    if (!is_outage(status)) {
        check(status, error);
        return false;
    }
    warn(*error);
    *error = NULL;
    pause_ms(RETRY_PAUSE_MS);
    return true;
}

static void send_changes(struct mirror *mirror)
{
    if (mirror->operations == 0) return;
    for (;;) {
        etcd_error *error = NULL;
        etcd_status status = etcd_kv_commit(mirror->destination, NULL, mirror->txn, NULL, &error);
        if (status == ETCD_OK) break;
        /* A write of unknown outcome could still arrive after later ones, and bring an old value back. */
        if (!is_outage(status) || etcd_error_outcome(error) != ETCD_NOT_APPLIED) {
            report_destination(error);
            if (mirror->revision > 0) fprintf(stderr, "To continue, run make-mirror with --rev %" PRId64 ".\n", mirror->revision);
            exit(CTL_ERROR);
        }
        must_repeat(status, &error);
    }
    written += (unsigned long)mirror->operations;
    progress_add((uint64_t)mirror->operations);
    etcd_kv_txn_free(mirror->txn);
    mirror->txn = etcd_kv_txn_new();
    mirror->operations = 0;
    mirror->bytes = 0;
}

/* A failure of the transaction's setters makes its commit fail. */
static void add_change(struct mirror *mirror, const etcd_kv *kv, bool is_put)
{
    size_t old_length = 0, value_length = 0;
    const char *old_key = etcd_kv_key(kv, &old_length), *value = etcd_kv_value(kv, &value_length);
    struct buffer key = {NULL, 0, 0};

    change_prefix(mirror->change, old_key, old_length, &key);
    bool is_full = mirror->revision == 0 && mirror->bytes + key.length + value_length > COPY_BYTES;
    if (is_full || mirror->operations == mirror->max_operations) send_changes(mirror);
    if (is_put) etcd_kv_txn_put(mirror->txn, key.bytes, key.length, value, value_length, NULL);
    else etcd_kv_txn_delete(mirror->txn, key.bytes, key.length, NULL);
    mirror->operations++;
    mirror->bytes += key.length + value_length;
    free(key.bytes);
}

static void copy_keys(struct mirror *mirror, int64_t revision)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_scan *scan = NULL;
    etcd_error *error = NULL;

    etcd_kv_get_options_set_prefix(options, 1);
    etcd_kv_get_options_set_revision(options, revision);
    check(etcd_kv_scan_new(client(), mirror->change.from, ETCD_STRLEN, options, 0, &scan, &error), &error);
    progress_begin("Copying", "keys", 0);
    for (;;) {
        etcd_kv_response *page = NULL;
        if (must_repeat(etcd_kv_scan_next(scan, NULL, &page, &error), &error)) continue;
        if (!page) break;
        progress_set_total((uint64_t)etcd_kv_response_count(page));
        for (size_t i = 0; i < etcd_kv_response_len(page); i++) add_change(mirror, etcd_kv_response_get(page, i), true);
        etcd_kv_response_free(page);
    }
    send_changes(mirror);
    progress_end();
    tell_terminal("Copied %lu key%s", atomic_load(&written), plural(atomic_load(&written)));
    etcd_kv_scan_free(scan);
    etcd_kv_get_options_free(options);
}

/* Each revision becomes one transaction, so that the destination shows only states that the source has had. */
static _Noreturn void copy_changes(struct mirror *mirror, int64_t first_revision)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_error *error = NULL;

    etcd_kv_watcher_options_set_prefix(options, 1);
    etcd_kv_watcher_options_set_start_revision(options, first_revision);
    check(etcd_kv_watcher_new(client(), mirror->change.from, ETCD_STRLEN, options, &watcher, &error), &error);
    etcd_kv_watcher_options_free(options);
    tell_terminal("Following the changes from revision %" PRId64 "; Ctrl-C stops", first_revision);
    for (;;) {
        etcd_kv_events *events = NULL;
        etcd_status status = etcd_kv_watcher_next(watcher, NULL, &events, &error);
        if (etcd_error_is_transient(error)) {
            warn(error);
            error = NULL;
            continue;
        }
        check(status, &error);
        for (size_t i = 0; i < etcd_kv_events_len(events); i++) {
            const etcd_kv *kv = etcd_kv_events_kv(events, i);
            if (etcd_kv_mod_revision(kv) != mirror->revision) send_changes(mirror);
            mirror->revision = etcd_kv_mod_revision(kv);
            add_change(mirror, kv, etcd_kv_events_type(events, i) == ETCD_EVENT_PUT);
        }
        send_changes(mirror);
        etcd_kv_events_free(events);
    }
}

/* Scripts get the bare number that etcdctl prints. */
static bool print_count(void)
{
    unsigned long count = atomic_load(&written);

    if (!isatty(STDOUT_FILENO)) return printf("%lu\n", count) > 0 && fflush(stdout) == 0;
    flockfile(stderr);
    progress_clear();
    int length = printf("%lu write%s so far\n", count, plural(count));
    funlockfile(stderr);
    return length > 0;
}

static void *print_counts(void *unused)
{
    do {
        pause_ms(COUNT_INTERVAL_MS);
    } while (print_count());
    return unused;
}

int ctl_make_mirror(const struct command_line *line)
{
    struct mirror mirror = {.change = prefix_change_of(line)};
    int64_t first_revision = flag_number(line, REV, 0);
    struct header source;
    etcd_error *error = NULL;
    pthread_t counter;

    mirror.max_operations = flag_number(line, MAX_TXN_OPS, DEFAULT_MAX_OPERATIONS);
    if (mirror.max_operations < 1) fail(CTL_BAD_ARGUMENTS, "--max-txn-ops must be 1 or more");
    if (line->arguments[0].length == 0) fail(CTL_BAD_ARGUMENTS, "make-mirror needs the endpoint of its DESTINATION");
    mirror.destination = connect_to_destination(line);
    mirror.txn = etcd_kv_txn_new();
    check(read_header(client(), mirror.change.from, strlen(mirror.change.from), &source, &error), &error);
    if (pthread_create(&counter, NULL, print_counts, NULL) != 0) fail(CTL_ERROR, "cannot start a thread");
    if (first_revision <= 1) {
        copy_keys(&mirror, source.revision);
        first_revision = source.revision + 1;
    }
    copy_changes(&mirror, first_revision);
}
