/* The program's client, made from the global flags. */
#ifndef ETCDC_CTL_CLIENT_H
#define ETCDC_CTL_CLIENT_H

#include "../advice.h"
#include "command_line.h"

#include <etcd_client.h>

/* Remembers the flags, which must outlive the client. */
void configure_client(const struct command_line *line);

/* Creates the client at its first use, so that wrong arguments are refused before a password prompt. */
etcd_client *client(void);
void close_client(void);

/* Returns a configuration with what all clients share, and without endpoints. The caller frees it. */
etcd_config *new_config(enum side side);

/* Returns an endpoint of etcdctl in a form that the library takes. The caller frees it. */
char *completed_endpoint(const char *endpoint, bool has_tls);

/* Makes a read that needs the quorum, but no permission. */
etcd_status reach_quorum(etcd_client *cluster, etcd_error **error);

/* Returns another client, for one endpoint. The caller frees it. */
etcd_client *client_of_endpoint(const char *endpoint);

/* Returns the endpoints as they were written, or with --cluster those of all members. The caller frees the list. */
etcd_strings *chosen_endpoints(void);

/* Returns the URL of a client that has one endpoint. The caller frees it. */
char *url_of(etcd_client *member);

#endif
