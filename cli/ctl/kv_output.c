#include "kv_output.h"

#include "format.h"
#include "json.h"

#include <inttypes.h>
#include <stdio.h>

static void print_line(const char *bytes, size_t length)
{
    if (!output.is_hex) fwrite(bytes, 1, length, stdout);
    for (size_t i = 0; output.is_hex && i < length; i++) printf("\\x%02x", (unsigned char)bytes[i]);
    putchar('\n');
}

void print_kv(const char *name, const etcd_kv *kv, bool is_previous)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_kv_key(kv, &key_length), *value = etcd_kv_value(kv, &value_length);

    if (!kv) return;
    if (output.format == JSON) {
        json_open(name, '{');
        json_base64("key", key, key_length);
        json_number("create_revision", etcd_kv_create_revision(kv));
        json_number("mod_revision", etcd_kv_mod_revision(kv));
        json_number("version", etcd_kv_version(kv));
        json_base64("value", value, value_length);
        json_number("lease", etcd_kv_lease(kv));
        json_close('}');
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

static void print_kvs(const char *name, const etcd_kv_response *response, bool are_previous)
{
    bool is_array = output.format == JSON && etcd_kv_response_len(response) > 0;

    if (is_array) json_open(name, '[');
    for (size_t i = 0; i < etcd_kv_response_len(response); i++) print_kv(NULL, etcd_kv_response_get(response, i), are_previous);
    if (is_array) json_close(']');
}

static void print_get(const etcd_kv_response *response)
{
    print_kvs("kvs", response, false);
    if (output.format == JSON) {
        json_flag("more", etcd_kv_response_more(response));
        json_number("count", etcd_kv_response_count(response));
    } else if (output.format == FIELDS) {
        field("More", "%s", bool_text(etcd_kv_response_more(response)));
        field_number("Count", etcd_kv_response_count(response));
    }
}

static void print_put(const etcd_kv_response *response)
{
    if (output.format == SIMPLE) puts("OK");
    print_kv("prev_kv", etcd_kv_response_get(response, 0), true);
}

static void print_del(const etcd_kv_response *response)
{
    int64_t count = etcd_kv_response_count(response);

    if (output.format == JSON) json_number("deleted", count);
    else if (output.format == FIELDS) field_number("Deleted", count);
    else printf("%" PRId64 "\n", count);
    print_kvs("prev_kvs", response, true);
}

void print_kv_response(enum operation_kind kind, const etcd_kv_response *response, bool is_part)
{
    static const char *const part_names[] = {[GET] = "response_range", [PUT] = "response_put", [DEL] = "response_delete_range"};
    int64_t revision = etcd_kv_response_revision(response);

    if (output.format != SIMPLE)
        begin_response(is_part ? part_names[kind] : NULL, is_part ? (struct header){.revision = revision} : header_of_kv(response));
    if (kind == GET) print_get(response);
    if (kind == PUT) print_put(response);
    if (kind == DEL) print_del(response);
    end_response();
}
