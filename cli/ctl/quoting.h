/* Quoted strings in the syntax of Go, which etcdctl reads and prints. */
#ifndef ETCDC_CTL_QUOTING_H
#define ETCDC_CTL_QUOTING_H

#include "command_line.h"

/* Returns the bytes in double quotes, with escapes. The caller frees the result. */
char *quoted(const char *bytes, size_t length);

/* Decodes the quoted string at `*rest` in place, and moves `*rest` past it. Only double quotes know escapes. Returns false
 * if there is no valid string. */
bool read_quoted(char **rest, struct word *word);

/* Writes a code point as up to four bytes of UTF-8, and moves `*out` past them. Returns false if it is not valid. */
bool write_character(char **out, int64_t code);

enum { MAX_WORDS = 64 };

/* Splits a line in place at its spaces, into words that may be quoted. Returns their number, which is above MAX_WORDS if there
 * are too many, or -1 if a quoted string is not valid. */
int split_words(char *line, struct word words[MAX_WORDS]);

#endif
