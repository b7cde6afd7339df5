/* Runs the program of a watch. */
#ifndef ETCDC_CTL_PROGRAM_H
#define ETCDC_CTL_PROGRAM_H

#include "command_line.h"

/* Waits for the program, and returns its exit code, or 128 plus its signal. `variables` are NAME=VALUE up to NULL, and are
 * freed. */
int run_program(int count, const struct word *words, char **variables);

#endif
