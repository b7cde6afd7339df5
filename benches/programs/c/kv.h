/* What the blocking and the asynchronous client of etcd_kv_* share. */
#ifndef KV_H
#define KV_H

#include "connect.h"
#include "workload.h"

/* Returns NULL for a workload with one key. */
static inline etcd_kv_get_options *new_get_options(workload workload)
{
    if (kv_count(workload) == 1) return NULL;
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(options, 1);
    return options;
}

static inline bool is_right(const etcd_kv_response *response, workload workload)
{
    if (etcd_kv_response_revision(response) <= 0) return false;
    if (workload == PUT) return etcd_kv_response_succeeded(response);
    if (etcd_kv_response_len(response) != kv_count(workload)) return false;
    for (size_t i = 0; i < kv_count(workload); i++) {
        size_t length = 0;
        if (etcd_kv_value(etcd_kv_response_get(response, i), &length) == NULL || length != kv_length(workload)) return false;
    }
    return true;
}

#endif
