/* Creates clients from the command-line options and the environment. */
#ifndef ETCDC_CONNECTION_H
#define ETCDC_CONNECTION_H

#include "options.h"

#include <etcd_client.h>

/* Returns the name of a variable that gives other endpoints than ETCD_ENDPOINTS, or NULL. Either may be left over from work on another
 * cluster, so a command without --endpoints then fails with TWO_CLUSTERS. */
const char *rival_endpoints_variable(void);
#define TWO_CLUSTERS "%s and ETCD_ENDPOINTS differ, so they may name two clusters; unset one, or give --endpoints"

/* Returns a client for the whole cluster, and completes the options with what the library has read. Exits if they are unusable. */
etcd_client *connect_to_cluster(struct options *options);

/* Returns a client over v3 for the destination of migrate. Without --to it has the settings of connect_to_cluster, which must come first.
 * With --to it shares only the timeout and the root. Exits if the options are unusable. */
etcd_client *connect_to_destination(const struct options *options);

/* Returns that client's root as the library has read it, such as "/team" or "". The caller frees it. */
char *destination_root(void);

/* Ends the client of connect_to_destination or connect_to_member, which may be NULL. */
void end_client(etcd_client *client);

/* Ends the client of connect_to_cluster. */
void disconnect(etcd_client *client);

/* Returns a client for the URLs that members advertise, or NULL if they are unusable. It has no password or token: those URLs
 * may not be trustworthy, and the health checks need no login. It chooses its protocol itself. */
etcd_client *connect_to_member(const etcd_strings *urls);

#endif
