/* Each command calls the cluster through `client`, prints the result and returns the exit code. */
#ifndef ETCDC_COMMANDS_H
#define ETCDC_COMMANDS_H

#include "options.h"

#include <etcd_client.h>

int command_get(const struct options *options, etcd_client *client);
int command_set(const struct options *options, etcd_client *client);
int command_mk(const struct options *options, etcd_client *client);
int command_rm(const struct options *options, etcd_client *client);
int command_ls(const struct options *options, etcd_client *client);
int command_watch(const struct options *options, etcd_client *client);
int command_members(const struct options *options, etcd_client *client);
int command_health(const struct options *options, etcd_client *client);
int command_migrate(const struct options *options, etcd_client *client);
int command_version(const struct options *options, etcd_client *client);

#endif
