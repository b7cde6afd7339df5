/* How the v3 scenarios are printed: tests/scenarios/v3.md. */
#ifndef SCENARIOS_PRINT_V3_H
#define SCENARIOS_PRINT_V3_H

#include "print.h"

#include <inttypes.h>

static inline void print_bytes(const char *bytes, size_t length)
{
    putchar('"');
    for (size_t i = 0; i < length; i++) {
        unsigned char byte = (unsigned char)bytes[i];
        if (byte >= 0x20 && byte <= 0x7e) putchar(byte);
        else printf("\\x%02x", byte);
    }
    putchar('"');
}

/* `field` is etcd_kv_key or etcd_kv_value. */
static inline void print_field(const char *before, const char *(*field)(const etcd_kv *, size_t *), const etcd_kv *kv)
{
    size_t length = 0;
    const char *bytes = field(kv, &length);
    fputs(before, stdout);
    print_bytes(bytes, length);
}

static inline void print_kv(const etcd_kv *kv)
{
    print_field("", etcd_kv_key, kv);
    print_field(" = ", etcd_kv_value, kv);
    printf(", version %" PRId64 "\n", etcd_kv_version(kv));
}

static inline void print_kvs(const etcd_kv_response *response)
{
    for (size_t i = 0; i < etcd_kv_response_len(response); i++) print_kv(etcd_kv_response_get(response, i));
}

static inline void print_kv_response(const etcd_kv_response *response)
{
    printf("count %" PRId64 "%s\n", etcd_kv_response_count(response), etcd_kv_response_more(response) ? ", more" : "");
    print_kvs(response);
}

static inline void print_events(const etcd_kv_events *events)
{
    for (size_t i = 0; i < etcd_kv_events_len(events); i++) {
        if (etcd_kv_events_type(events, i) == ETCD_EVENT_PUT) {
            fputs("put ", stdout);
            print_kv(etcd_kv_events_kv(events, i));
        } else {
            print_field("delete ", etcd_kv_key, etcd_kv_events_kv(events, i));
            putchar('\n');
        }
    }
}

static inline void print_v3_error(const etcd_error *error)
{
    static const char *const outcomes[] = {"not applied", "maybe applied", "applied"};
    fputs(etcd_status_name(etcd_error_status(error)), stdout);
    if (etcd_error_api_code(error) != 0) printf(" %d", (int)etcd_error_api_code(error));
    printf(", %s\n", outcomes[etcd_error_outcome(error)]);
}

#endif
