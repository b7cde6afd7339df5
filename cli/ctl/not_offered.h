/* The commands of etcdctl that another program has to run. */
#ifndef ETCDC_CTL_NOT_OFFERED_H
#define ETCDC_CTL_NOT_OFFERED_H

#include "command_line.h"

/* Returns only if the words are no such command. The process becomes etcdutl if that has the command and is installed,
 * and --compat names a version. Otherwise it exits with the other program's name, whatever the flags. */
void leave_if_not_offered(int count, const struct word *words);

#endif
