/* Calls of etcd_kv_* as futures. */
#include "measure_futures.h"

#include "kv.h"

static etcd_future *client_start(etcd_client *client, workload workload, const char *key)
{
    if (workload == PUT) return etcd_kv_put_async(client, NULL, key, ETCD_STRLEN, put_value(), VALUE_LENGTH, NULL);
    etcd_kv_get_options *options = new_get_options(workload);
    etcd_future *future = etcd_kv_get_async(client, NULL, key, ETCD_STRLEN, options);
    etcd_kv_get_options_free(options);
    return future;
}

static bool client_finish(etcd_future *future, workload workload)
{
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;
    must(etcd_future_take_kv_response(future, &response, &error), workloads[workload].name, &error);
    bool right = is_right(response, workload);
    etcd_kv_response_free(response);
    return right;
}
