/* What a fragment in the documentation may use without showing where it comes from: one object of each kind, with the name
 * that the documentation always gives it, and what a program does with an event. */
#include <etcd_client.h>

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

extern etcd_config *config;
extern etcd_client *client;
extern etcd_context *context;
extern etcd_queue *queue;
extern etcd_watcher *watcher;
extern etcd_response *response;
extern etcd_kv_response *result;
extern etcd_error *error;
extern etcd_status status;

extern void apply(const etcd_response *event);
