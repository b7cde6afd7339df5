/* Gets of the keys API as futures: the workloads get and large. */
#include "measure_futures.h"

static etcd_future *client_start(etcd_client *client, workload workload, const char *key)
{
    (void)workload;
    return etcd_keys_get_async(client, NULL, key, NULL);
}

static bool client_finish(etcd_future *future, workload workload)
{
    etcd_response *response = NULL;
    size_t length = 0;
    bool right = etcd_future_take_response(future, &response, NULL) == ETCD_OK && etcd_response_index(response) > 0 &&
                 etcd_node_value(etcd_response_node(response), &length) != NULL && length == workloads[workload].value_length;
    etcd_response_free(response);
    return right;
}
