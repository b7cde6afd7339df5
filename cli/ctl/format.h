/* The output format, and what all responses share in the formats json, protobuf and fields. */
#ifndef ETCDC_CTL_FORMAT_H
#define ETCDC_CTL_FORMAT_H

#include "command_line.h"

#include <etcd_client.h>

enum format { SIMPLE, JSON, FIELDS, TABLE, PROTOBUF };

extern struct output {
    enum format format;
    bool is_hex, is_value_only;
} output;

struct header {
    uint64_t cluster_id, member_id, raft_term;
    int64_t revision;
};

void choose_format(const struct command_line *line);

uint64_t id_number(const char *hexadecimal);
const char *bool_text(bool value);

struct header header_of(const etcd_member_status *status);
struct header header_of_kv(const etcd_kv_response *response);

/* Asks the quorum for the store's revision, by counting a key that the user may read. An empty key stands for the first of all. */
etcd_status read_header(etcd_client *cluster, const char *key, size_t length, struct header *header, etcd_error **error);

/* The library's other results have no header, so this asks a member for its status, once. It is all 0 if that fails. */
struct header current_header(void);

/* The same with a response's own revision. */
struct header header_at(int64_t revision);

/* In JSON, prints the header as the object `name`, or with NULL into the object that is open. In protobuf it is field 1. */
void print_header(const char *name, struct header header);

/* These enclose a response in the formats json, protobuf and fields. `name` is that in the JSON object around it, or NULL. */
void begin_response(const char *name, struct header header);
void end_response(void);

/* Prints a response without content: the line in the simple format, and otherwise the header. Returns CTL_OK. */
int print_done(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Lines of the format fields. */
void field(const char *name, const char *format, ...) __attribute__((format(printf, 2, 3)));
void field_number(const char *name, int64_t number);
void field_id(const char *name, uint64_t id);
void field_lease(const char *name, int64_t lease);
void field_bytes(const char *name, const char *bytes, size_t length);
void field_text(const char *name, const char *text);

#endif
