/* Quoted strings in the syntax of Go, which etcdctl reads and prints. */
#ifndef ETCDC_CTL_QUOTING_H
#define ETCDC_CTL_QUOTING_H

#include "command_line.h"

/* Returns the bytes in double quotes, with escapes. The caller frees the result. */
char *quoted(const char *bytes, size_t length);

/* Decodes the quoted string at `*rest` in place, and moves `*rest` past it. Only double quotes know escapes. Returns false
 * if there is no valid string. */
bool read_quoted(char **rest, struct word *word);

#endif
