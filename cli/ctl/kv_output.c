#include "kv_output.h"

#include "format.h"
#include "message.h"

#include <inttypes.h>
#include <stdio.h>

static void print_line(const char *bytes, size_t length)
{
    if (!output.is_hex) fwrite(bytes, 1, length, stdout);
    for (size_t i = 0; output.is_hex && i < length; i++) printf("\\x%02x", (unsigned char)bytes[i]);
    putchar('\n');
}

void print_kv(const char *name, int tag, const etcd_kv *kv, bool is_previous)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_kv_key(kv, &key_length), *value = etcd_kv_value(kv, &value_length);

    if (!kv) return;
    if (prints_messages()) {
        open_message(name, tag);
        message_bytes("key", 1, key, key_length);
        message_number("create_revision", 2, etcd_kv_create_revision(kv));
        message_number("mod_revision", 3, etcd_kv_mod_revision(kv));
        message_number("version", 4, etcd_kv_version(kv));
        message_bytes("value", 5, value, value_length);
        message_number("lease", 6, etcd_kv_lease(kv));
        close_message();
    } else if (output.format == FIELDS) {
        field_bytes(is_previous ? "PrevKey" : "Key", key, key_length);
        field_number(is_previous ? "PrevCreateRevision" : "CreateRevision", etcd_kv_create_revision(kv));
        field_number(is_previous ? "PrevModRevision" : "ModRevision", etcd_kv_mod_revision(kv));
        field_number(is_previous ? "PrevVersion" : "Version", etcd_kv_version(kv));
        field_bytes(is_previous ? "PrevValue" : "Value", value, value_length);
        field_lease(is_previous ? "PrevLease" : "Lease", etcd_kv_lease(kv));
    } else {
        if (!output.is_value_only) print_line(key, key_length);
        print_line(value, value_length);
    }
}

static void print_kvs(const char *name, int tag, const etcd_kv_response *response, bool are_previous)
{
    if (etcd_kv_response_len(response) == 0) return;
    open_list(name);
    for (size_t i = 0; i < etcd_kv_response_len(response); i++) print_kv(NULL, tag, etcd_kv_response_get(response, i), are_previous);
    close_list();
}

static void print_totals(bool more, int64_t count)
{
    if (prints_messages()) {
        message_flag("more", 3, more);
        message_number("count", 4, count);
    } else if (output.format == FIELDS) {
        field("More", "%s", bool_text(more));
        field_number("Count", count);
    }
}

static void print_get(const etcd_kv_response *response)
{
    print_kvs("kvs", 2, response, false);
    print_totals(etcd_kv_response_more(response), etcd_kv_response_count(response));
}

void begin_get(const etcd_kv_response *first)
{
    open_message(NULL, 1);
    if (output.format != SIMPLE) print_header("header", header_of_kv(first));
}

void print_found(const etcd_kv *kv, bool is_first)
{
    if (is_first) open_list("kvs");
    print_kv(NULL, 2, kv, false);
}

void end_get(bool has_keys, bool more, int64_t count)
{
    if (has_keys) close_list();
    print_totals(more, count);
    close_message();
}

static void print_put(const etcd_kv_response *response)
{
    if (output.format == SIMPLE) puts("OK");
    print_kv("prev_kv", 2, etcd_kv_response_get(response, 0), true);
}

static void print_del(const etcd_kv_response *response)
{
    int64_t count = etcd_kv_response_count(response);

    if (prints_messages()) message_number("deleted", 2, count);
    else if (output.format == FIELDS) field_number("Deleted", count);
    else printf("%" PRId64 "\n", count);
    print_kvs("prev_kvs", 3, response, true);
}

void print_kv_response(enum operation_kind kind, const etcd_kv_response *response, bool is_part)
{
    static const struct {
        const char *name;
        int tag;
    } parts[] = {[GET] = {"response_range", 1}, [PUT] = {"response_put", 2}, [DEL] = {"response_delete_range", 3}};
    struct header header = is_part ? (struct header){.revision = etcd_kv_response_revision(response)} : header_of_kv(response);

    open_message(is_part ? parts[kind].name : NULL, parts[kind].tag);
    if (output.format != SIMPLE) print_header("header", header);
    if (kind == GET) print_get(response);
    if (kind == PUT) print_put(response);
    if (kind == DEL) print_del(response);
    close_message();
}
