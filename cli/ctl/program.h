/* Runs the program of a watch, and keeps stdin from that of a watch or lock. */
#ifndef ETCDC_CTL_PROGRAM_H
#define ETCDC_CTL_PROGRAM_H

#include "command_line.h"

/* Waits for the program, and returns its exit code, or 128 plus its signal. `variables` are NAME=VALUE up to NULL, and are
 * freed. */
int run_program(int count, const struct word *words, char **variables);

/* Puts /dev/null in the place of stdin, for this process and the programs that it starts. */
void withhold_stdin(void);

#endif
