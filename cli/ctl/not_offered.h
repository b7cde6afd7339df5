/* The commands of etcdctl that another program has to run. */
#ifndef ETCDC_CTL_NOT_OFFERED_H
#define ETCDC_CTL_NOT_OFFERED_H

#include "command_line.h"

/* Exits with that program's name if the words are such a command, whatever its flags. */
void refuse_if_not_offered(int count, const struct word *words);

#endif
