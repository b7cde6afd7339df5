/* Help and shell completion, made from the tables of commands and flags. */
#ifndef ETCDC_CTL_USAGE_H
#define ETCDC_CTL_USAGE_H

#include "commands.h"

/* Describes a command. Without one, lists those that begin with `group`, or all if that is NULL too. */
void print_usage(const struct command *command, const char *group);

/* Prints what the last of the words can become, one on each line. The shells filter the list. */
void print_completions(int count, char **words);

#endif
