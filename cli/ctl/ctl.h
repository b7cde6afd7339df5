/* `etcdc ctl`: the commands, flags, output and exit codes of etcdctl. Start reading at commands.c. */
#ifndef ETCDC_CTL_CTL_H
#define ETCDC_CTL_CTL_H

#include <stdbool.h>

/* Returns the index of the word "ctl" in the place of a command, 0 if the program is named etcdctl, and otherwise -1. */
int ctl_position(int count, char **words);

bool ctl_has_command(const char *word);

/* Runs the command line, which includes the word at `position`. Returns the exit code. */
int ctl_main(int count, char **words, int position);

#endif
