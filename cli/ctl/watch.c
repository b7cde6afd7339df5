/* watch: prints changes, and can run a program for each. It ends by a signal, or when etcd refuses it. */
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "json.h"
#include "kv_options.h"
#include "kv_output.h"
#include "program.h"
#include "quoting.h"
#include "text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *type_name(const etcd_kv_events *events, size_t index)
{
    return etcd_kv_events_type(events, index) == ETCD_EVENT_PUT ? "PUT" : "DELETE";
}

static void print_json(const etcd_kv_events *events)
{
    json_open(NULL, '{');
    print_header("Header", header_at(etcd_kv_events_revision(events)));
    json_open("Events", '[');
    for (size_t i = 0; i < etcd_kv_events_len(events); i++) {
        json_open(NULL, '{');
        json_number("type", etcd_kv_events_type(events, i));
        print_kv("kv", etcd_kv_events_kv(events, i), false);
        print_kv("prev_kv", etcd_kv_events_prev_kv(events, i), true);
        json_close('}');
    }
    json_close(']');
    /* etcdctl prints these in every batch of events. */
    json_literal(NULL, "\"CompactRevision\":0,\"Canceled\":false,\"Created\":false,\"CancelReason\":\"\"");
    json_close('}');
}

static void print_lines(const etcd_kv_events *events)
{
    if (output.format == FIELDS) print_header(NULL, header_at(etcd_kv_events_revision(events)));
    for (size_t i = 0; i < etcd_kv_events_len(events); i++) {
        if (output.format == FIELDS) field("Type", "%s", type_name(events, i));
        else puts(type_name(events, i));
        print_kv(NULL, etcd_kv_events_prev_kv(events, i), true);
        print_kv(NULL, etcd_kv_events_kv(events, i), false);
    }
}

static char *quoted_variable(const char *name, const etcd_kv *kv, const char *(*part)(const etcd_kv *, size_t *))
{
    size_t length = 0;
    const char *bytes = part(kv, &length);
    char *value = quoted(bytes, length), *variable = text_printf("%s=%s", name, value);
    free(value);
    return variable;
}

static void run_for_event(const struct command_line *line, const etcd_kv_events *events, size_t index)
{
    const etcd_kv *kv = etcd_kv_events_kv(events, index);
    const struct word *program = line->arguments + line->count - line->literal_count;
    char *variables[] = {text_printf("ETCD_WATCH_REVISION=%" PRId64, etcd_kv_mod_revision(kv)),
                         text_printf("ETCD_WATCH_EVENT_TYPE=\"%s\"", type_name(events, index)),
                         quoted_variable("ETCD_WATCH_KEY", kv, etcd_kv_key), quoted_variable("ETCD_WATCH_VALUE", kv, etcd_kv_value), NULL};
    int code = run_program(line->literal_count, program, variables, NULL);

    if (code != 0) fail(CTL_ERROR, "%s failed with the exit code %d", program->text, code);
}

static etcd_kv_watcher *new_watcher(struct command_line line, int64_t first_revision)
{
    struct word variables[] = {{getenv("ETCDCTL_WATCH_KEY"), ETCD_STRLEN}, {getenv("ETCDCTL_WATCH_RANGE_END"), ETCD_STRLEN}};
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_error *error = NULL;
    size_t end_length = 0;

    line.count -= line.literal_count;
    if (line.count == 0) {
        line.arguments = variables;
        while (line.count < 2 && variables[line.count].text && *variables[line.count].text) line.count++;
    }
    if (line.count < 1 || line.count > 2) fail(CTL_BAD_ARGUMENTS, "watch takes KEY [RANGE_END] [-- PROGRAM...]");

    const char *key = line.arguments[0].text, *end = range_end_of(&line, 1, &end_length);
    etcd_kv_watcher_options_set_range_end(options, end, end_length);
    etcd_kv_watcher_options_set_prev_kv(options, is_on(&line, PREV_KV));
    if (first_revision > 0) etcd_kv_watcher_options_set_start_revision(options, first_revision);
    check_as(CTL_BAD_ARGUMENTS, etcd_kv_watcher_new(client(), key, ETCD_STRLEN, options, &watcher, &error), &error);
    etcd_kv_watcher_options_free(options);
    return watcher;
}

int ctl_watch(const struct command_line *line)
{
    etcd_kv_watcher *watcher = new_watcher(*line, flag_number(line, REV, 0));

    for (;;) {
        etcd_kv_events *events = NULL;
        etcd_error *error = NULL;
        etcd_status status = etcd_kv_watcher_next(watcher, NULL, &events, &error);
        size_t count = etcd_kv_events_len(events);

        if (is_outage(status)) report("Warning", error);
        else check_as(CTL_INTERRUPTED, status, &error);
        if (count > 0) (output.format == JSON ? print_json : print_lines)(events);
        flush_or_fail();
        for (size_t i = 0; i < count && line->literal_count > 0; i++) run_for_event(line, events, i);
        etcd_kv_events_free(events);
    }
}
