/* Creates clients from the command-line options. */
#ifndef ETCDC_CONNECTION_H
#define ETCDC_CONNECTION_H

#include "options.h"

#include <etcd_client.h>

/* Returns a client for the whole cluster. Exits if the options are unusable. */
etcd_client *connect_to_cluster(const struct options *options);

/* Returns a client for one member's advertised URLs, or NULL if they are unusable. It has no user or password: those URLs
 * may not be trustworthy, and the health checks need no login. */
etcd_client *connect_to_member(const struct options *options, const etcd_strings *urls);

#endif
