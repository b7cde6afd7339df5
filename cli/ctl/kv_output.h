/* Prints key-values, and the responses of get, put and del. */
#ifndef ETCDC_CTL_KV_OUTPUT_H
#define ETCDC_CTL_KV_OUTPUT_H

#include <etcd_client.h>

enum operation_kind { GET, PUT, DEL };

/* `name` and `tag` are those of message.h. Prints nothing if `kv` is NULL. */
void print_kv(const char *name, int tag, const etcd_kv *kv, bool is_previous);

/* `is_part`: the response belongs to a transaction. */
void print_kv_response(enum operation_kind kind, const etcd_kv_response *response, bool is_part);

/* These print the response of a get whose keys come in pages. `first` has its header. */
void begin_get(const etcd_kv_response *first);
void print_found(const etcd_kv *kv, bool is_first);
void end_get(bool has_keys, bool more, int64_t count);

#endif
