/* The text of --help. */
#ifndef ETCDC_HELP_H
#define ETCDC_HELP_H

/* Prints it to stdout, and returns the exit code. */
int print_help(void);

#endif
