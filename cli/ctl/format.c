#include "format.h"

#include "client.h"
#include "errors.h"
#include "message.h"
#include "quoting.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct output output;

void choose_format(const struct command_line *line)
{
    static const char *const names[] = {"simple", "json", "fields", "table", "protobuf", NULL};
    output = (struct output){(enum format)flag_choice(line, WRITE_OUT, names), is_on(line, HEX), is_on(line, VALUE_ONLY)};
}

uint64_t id_number(const char *hexadecimal)
{
    return hexadecimal ? strtoull(hexadecimal, NULL, 16) : 0;
}

const char *bool_text(bool value)
{
    return value ? "true" : "false";
}

struct header header_of(const etcd_member_status *status)
{
    return (struct header){id_number(etcd_member_status_cluster_id(status)), id_number(etcd_member_status_member_id(status)),
                           etcd_member_status_raft_term(status), etcd_member_status_revision(status)};
}

struct header header_of_kv(const etcd_kv_response *response)
{
    return (struct header){etcd_kv_response_cluster_id(response), etcd_kv_response_member_id(response),
                           etcd_kv_response_raft_term(response), etcd_kv_response_revision(response)};
}

etcd_status read_header(etcd_client *cluster, const char *key, size_t length, struct header *header, etcd_error **error)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_response *response = NULL;

    etcd_kv_get_options_set_count_only(options, 1);
    etcd_status status = etcd_kv_get(cluster, NULL, length ? key : "", length ? length : 1, options, &response, error);
    *header = header_of_kv(response);
    etcd_kv_response_free(response);
    etcd_kv_get_options_free(options);
    return status;
}

struct header current_header(void)
{
    static struct header header;
    static bool was_asked;

    if (!was_asked) {
        etcd_member_status *status = NULL;
        etcd_maintenance_status(client(), NULL, NULL, &status, NULL);
        header = header_of(status);
        etcd_member_status_free(status);
        was_asked = true;
    }
    return header;
}

struct header header_at(int64_t revision)
{
    struct header header = current_header();
    header.revision = revision;
    return header;
}

void print_header(const char *name, struct header header)
{
    if (output.format == FIELDS) {
        field_id("ClusterID", header.cluster_id);
        field_id("MemberID", header.member_id);
        if (header.revision > 0) field_number("Revision", header.revision);
        field("RaftTerm", "%" PRIu64, header.raft_term);
        return;
    }
    bool is_nested = name || output.format == PROTOBUF;
    if (is_nested) open_message(name, 1);
    message_unsigned("cluster_id", 1, header.cluster_id);
    message_unsigned("member_id", 2, header.member_id);
    message_number("revision", 3, header.revision);
    message_unsigned("raft_term", 4, header.raft_term);
    if (is_nested) close_message();
}

void begin_response(const char *name, struct header header)
{
    open_message(name, 0);
    print_header("header", header);
}

void end_response(void)
{
    close_message();
}

int print_done(const char *format, ...)
{
    va_list arguments;

    if (output.format != SIMPLE) {
        begin_response(NULL, current_header());
        end_response();
        return CTL_OK;
    }
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
    putchar('\n');
    return CTL_OK;
}

void field(const char *name, const char *format, ...)
{
    va_list arguments;

    printf("\"%s\" : ", name);
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
    putchar('\n');
}

void field_number(const char *name, int64_t number)
{
    field(name, "%" PRId64, number);
}

void field_id(const char *name, uint64_t id)
{
    field(name, output.is_hex ? "%" PRIx64 : "%" PRIu64, id);
}

void field_lease(const char *name, int64_t lease)
{
    if (output.is_hex) field(name, "%016" PRIx64, (uint64_t)lease);
    else field_number(name, lease);
}

void field_bytes(const char *name, const char *bytes, size_t length)
{
    char *text = quoted(bytes, length);
    field(name, "%s", text);
    free(text);
}

void field_text(const char *name, const char *text)
{
    field_bytes(name, text, strlen(text));
}
