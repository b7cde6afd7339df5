/* Reads a value from stdin. */
#ifndef ETCDC_STDIN_VALUE_H
#define ETCDC_STDIN_VALUE_H

#include <stddef.h>

/* Returns all of stdin, including a final newline; release it with free(). On failure, prints why to stderr and returns NULL. */
char *read_stdin(const char *command, size_t *length);

#endif
