#define _POSIX_C_SOURCE 200809L

#include "watch_output.h"

#include "../output.h"
#include "errors.h"
#include "json.h"
#include "kv_output.h"
#include "message.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct watch_response {
    struct header header;
    const etcd_kv_events *events; /* may be NULL */
    int64_t compact_revision;
    const char *cancel_reason; /* NULL unless the watch has ended */
};

const char *event_type_name(const etcd_kv_events *events, size_t index)
{
    return etcd_kv_events_type(events, index) == ETCD_EVENT_PUT ? "PUT" : "DELETE";
}

static void print_event_messages(const etcd_kv_events *events)
{
    open_list("Events");
    for (size_t i = 0; i < etcd_kv_events_len(events); i++) {
        open_message(NULL, 11);
        message_number("type", 1, etcd_kv_events_type(events, i));
        print_kv("kv", 2, etcd_kv_events_kv(events, i), false);
        print_kv("prev_kv", 3, etcd_kv_events_prev_kv(events, i), true);
        close_message();
    }
    close_list();
}

static void print_message(struct watch_response response)
{
    open_message(NULL, 0);
    print_header("Header", response.header);
    if (response.events) print_event_messages(response.events);
    if (output.format == JSON) {
        /* etcdctl prints these even if they are empty. */
        if (!response.events) json_literal("Events", "null");
        json_literal("CompactRevision", "%" PRId64, response.compact_revision);
        json_literal(NULL, "\"Canceled\":%s,\"Created\":false,\"CancelReason\":", bool_text(response.cancel_reason != NULL));
        json_text(stdout, response.cancel_reason ? response.cancel_reason : "");
    } else {
        message_flag(NULL, 4, response.cancel_reason != NULL);
        message_number(NULL, 5, response.compact_revision);
    }
    close_message();
}

static void print_lines(struct watch_response response)
{
    if (output.format == FIELDS) print_header(NULL, response.header);
    for (size_t i = 0; i < etcd_kv_events_len(response.events); i++) {
        if (output.format == FIELDS) field("Type", "%s", event_type_name(response.events, i));
        else puts(event_type_name(response.events, i));
        print_kv(NULL, 0, etcd_kv_events_prev_kv(response.events, i), true);
        print_kv(NULL, 0, etcd_kv_events_kv(response.events, i), false);
    }
}

/* The caller has locked stdout, which also guards the state of the formats. */
static void print_response(struct watch_response response)
{
    if (prints_messages()) print_message(response);
    else print_lines(response);
    flush_or_fail();
}

/* The simple format has no header, and so needs no request for it. */
static struct header header_if_printed(int64_t revision)
{
    return output.format == SIMPLE ? (struct header){.revision = revision} : header_at(revision);
}

void print_events(const etcd_kv_events *events)
{
    flockfile(stdout);
    print_response((struct watch_response){.header = header_if_printed(etcd_kv_events_revision(events)), .events = events});
    funlockfile(stdout);
}

void print_progress(struct header header)
{
    flockfile(stdout);
    printf("progress notify: %" PRId64 "\n", header.revision);
    print_response((struct watch_response){.header = header});
    funlockfile(stdout);
}

void print_cancellation(etcd_error *error)
{
    bool is_compacted = etcd_error_api_code(error) == ETCD_API_COMPACTED;
    /* The library names the last revision that is lost, and etcd the first that is left. */
    int64_t compact_revision = is_compacted ? (int64_t)etcd_error_api_index(error) + 1 : 0;
    const char *words = etcd_words(error);

    flockfile(stdout);
    fputs("watch was canceled (", stderr);
    escaped_text(stderr, words ? words : etcd_status_text(etcd_error_status(error)));
    fputs(")\n", stderr);
    print_response((struct watch_response){header_if_printed(0), NULL, compact_revision, words && !is_compacted ? words : ""});
    report(etcd_error_api_code(error) != 0 ? "Error: watch is canceled by the server" : "Error", error);
    funlockfile(stdout);
}
