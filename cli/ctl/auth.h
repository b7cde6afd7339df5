/* The auth commands, and what the user and role commands share. */
#ifndef ETCDC_CTL_AUTH_H
#define ETCDC_CTL_AUTH_H

#include <etcd_client.h>

/* Like check, but accepts the library's refusal of a change that has been made already, as etcdctl does. */
void check_repeatable(etcd_status status, etcd_error **error);

/* Prints a list of users or roles under the name that the format needs, and frees it. Returns CTL_OK. */
int print_names(const char *json_field, const char *field_name, etcd_strings *names);

/* Fetches and prints a role's permissions. */
void print_role(const char *role);

#endif
