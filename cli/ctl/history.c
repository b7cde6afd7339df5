/* history: prints the versions of a key. Each is found by a read at the revision before the next newer one. */
#define _POSIX_C_SOURCE 200809L

#include "../progress.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "kv_output.h"
#include "message.h"
#include "quoting.h"
#include "table.h"
#include "text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum end { AT_CREATION, AT_COMPACTION, AT_LIMIT, AT_MISSING_KEY };

struct history {
    const char *key;
    int64_t limit; /* 0 or less = none */
    int64_t count, create_revision, oldest_revision;
    struct table table;
};

static etcd_status read_version(const char *key, int64_t revision, etcd_kv_response **response, etcd_error **error)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();

    if (revision > 0) etcd_kv_get_options_set_revision(options, revision);
    etcd_status status = etcd_kv_get(client(), NULL, key, ETCD_STRLEN, options, response, error);
    etcd_kv_get_options_free(options);
    return status;
}

static char *value_text(const etcd_kv *kv)
{
    size_t length = 0;
    const char *value = etcd_kv_value(kv, &length);

    if (!output.is_hex) return quoted(value, length);
    char *text = allocated(calloc(length + 1, 4));
    for (size_t i = 0; i < length; i++) sprintf(text + 4 * i, "\\x%02x", (unsigned char)value[i]);
    return text;
}

static void add_version(struct history *history, const etcd_kv *kv)
{
    if (output.format == TABLE) {
        take_cell(&history->table, text_printf("%" PRId64, etcd_kv_mod_revision(kv)));
        take_cell(&history->table, text_printf("%" PRId64, etcd_kv_version(kv)));
        take_cell(&history->table, value_text(kv));
    } else if (output.format == SIMPLE) {
        char *value = value_text(kv);
        printf("revision %" PRId64 ", version %" PRId64 ": %s\n", etcd_kv_mod_revision(kv), etcd_kv_version(kv), value);
        free(value);
    } else {
        print_found(kv, history->count == 0);
    }
    flush_or_fail();
    history->count++;
    history->create_revision = etcd_kv_create_revision(kv);
    history->oldest_revision = etcd_kv_mod_revision(kv);
    progress_add(1);
}

static enum end add_versions(struct history *history, const etcd_kv *newest)
{
    int64_t versions = etcd_kv_version(newest);

    if (output.format == TABLE || !isatty(STDOUT_FILENO))
        progress_begin("Reading", "versions", (uint64_t)(history->limit > 0 && history->limit < versions ? history->limit : versions));
    add_version(history, newest);
    while (history->oldest_revision > history->create_revision) {
        etcd_kv_response *response = NULL;
        etcd_error *error = NULL;

        if (history->count == history->limit) return AT_LIMIT;
        etcd_status status = read_version(history->key, history->oldest_revision - 1, &response, &error);
        if (etcd_error_api_code(error) == ETCD_API_COMPACTED) {
            etcd_error_free(error);
            return AT_COMPACTION;
        }
        check(status, &error);
        const etcd_kv *older = etcd_kv_response_get(response, 0);
        if (!older || etcd_kv_mod_revision(older) >= history->oldest_revision)
            fail(CTL_ERROR, "the server has no version before revision %" PRId64 "; it may have been restored", history->oldest_revision);
        add_version(history, older);
        etcd_kv_response_free(response);
    }
    return AT_CREATION;
}

static void end_for_people(struct history *history, enum end end)
{
    if (end == AT_MISSING_KEY) {
        puts("The key does not exist. For a deleted key, give an earlier revision in --rev.");
        return;
    }
    finish_table(&history->table);
    if (end == AT_COMPACTION) fputs("Older versions have been compacted. ", stdout);
    if (end == AT_LIMIT) printf("The limit is reached. For older versions, use --rev %" PRId64 ".\n", history->oldest_revision - 1);
    else printf("The key was created at revision %" PRId64 ".\n", history->create_revision);
}

/* The response is that of a get, with one more field. Its tag is far from those that etcd may add. */
static void end_for_programs(const struct history *history, enum end end)
{
    static const char *const names[] = {
        [AT_CREATION] = "created", [AT_COMPACTION] = "compacted", [AT_LIMIT] = "limit", [AT_MISSING_KEY] = "missing",
    };

    if (history->count > 0) close_list();
    if (prints_messages()) message_text("end", 100, names[end]);
    else field_text("End", names[end]);
    end_get(false, end == AT_LIMIT, history->count);
}

int ctl_history(const struct command_line *line)
{
    struct history history = {
        .key = line->arguments[0].text, .limit = flag_number(line, LIMIT, 0), .table = {.titles = {"REVISION", "VERSION", "VALUE"}},
    };
    bool is_for_people = output.format == SIMPLE || output.format == TABLE;
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    if (output.format == PROTOBUF && isatty(STDOUT_FILENO)) fail(CTL_BAD_FEATURE, "-w protobuf is binary; send it to a file or a pipe");
    check(read_version(history.key, flag_number(line, REV, 0), &response, &error), &error);
    if (!is_for_people) begin_get(response);
    const etcd_kv *newest = etcd_kv_response_get(response, 0);
    enum end end = newest ? add_versions(&history, newest) : AT_MISSING_KEY;
    progress_end();
    if (is_for_people) end_for_people(&history, end);
    else end_for_programs(&history, end);
    etcd_kv_response_free(response);
    return CTL_OK;
}
