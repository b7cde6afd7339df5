/* Shared by the examples: create a client, and exit when a call fails. ETCD_ENDPOINTS says where the cluster is. TLS and
 * the user come from etcdctl's variables, such as ETCDCTL_CACERT and ETCDCTL_USER. */
#ifndef EXAMPLE_H
#define EXAMPLE_H

#include <etcd_client.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static inline void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static inline etcd_client *connect_to_cluster(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    must(etcd_client_from_env(&client, &error), "client", &error);
    return client;
}

#endif
