/* --compat: the habits of etcdctl that would disturb a script which was written for etcdc. Without the flag, the name etcdctl
 * only warns where they differ. */
#ifndef ETCDC_CTL_COMPAT_H
#define ETCDC_CTL_COMPAT_H

#include "command_line.h"

/* Reads the flag. Must come before the other functions. */
void choose_compat(const struct command_line *line, bool is_named_etcdctl);

/* Whether calls wait for an etcd that cannot be reached yet. */
bool waits_for_etcd(void);

/* Whether `get --stream` fails for an order that cannot be read in pages, instead of asking for one response. */
bool refuses_sorted_streams(void);

/* For a call that has failed at once, although the script may have given a timeout in order to wait. */
void warn_of_unused_timeout(void);

/* Whether the program of a lock or watch inherits stdin. May print a warning, so ask once. */
bool decide_on_program_stdin(void);

/* Whether `endpoint status` has the columns of etcdctl 3.4 and 3.5. May print a warning, so ask once. */
bool decide_on_old_status_columns(void);

#endif
