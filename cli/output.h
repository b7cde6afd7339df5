/* Output as escaped text, with terminal colours, or as JSON. */
#ifndef ETCDC_OUTPUT_H
#define ETCDC_OUTPUT_H

#include <etcd_client.h>
#include <stddef.h>
#include <stdio.h>

#define RED "\033[31m"
#define GREEN "\033[32m"
#define BLUE "\033[34m"
#define BOLD "\033[1m"
#define PLAIN "\033[0m"

/* Returns `sequence`, or "" if the stream is not a terminal, the terminal is dumb, or NO_COLOR is set. */
const char *colour(FILE *stream, const char *sequence);

/* Returns the terminal's width, or 80 if it is unknown. */
size_t terminal_columns(FILE *stream);

struct short_text {
    char text[32];
};

/* Formats a size in decimal units, as etcdctl does: "25 kB", "2.1 GB". */
struct short_text size_text(uint64_t bytes);

/* Returns the length of the first UTF-8 character, or 0 if it is invalid (RFC 3629: no surrogates, no overlong forms). */
size_t character_length(const unsigned char *bytes, size_t length);
/* Returns the length of the first character if it is non-ASCII and affects how a terminal shows other text; otherwise 0. */
size_t command_length(const unsigned char *bytes, size_t length);
/* Prints such a character, which has `length` bytes, as an escape of JSON. */
void json_command(FILE *stream, const unsigned char *bytes, size_t length);

void base64(FILE *stream, const unsigned char *bytes, size_t length);

/* Prints "name":"bytes". Invalid UTF-8 becomes U+FFFD, and "nameBase64" then follows with the exact bytes. */
void json_bytes(FILE *stream, const char *name, const char *bytes, size_t length);
/* Prints a quoted JSON string. Invalid UTF-8 becomes U+FFFD. */
void json_text(FILE *stream, const char *text);
void json_strings(FILE *stream, const etcd_strings *strings);

/* Prints any bytes on one line: backslashes doubled, control characters as \n, \t or \x1b. Characters that change the text
 * direction or end a line (U+202E, U+2028) are escaped byte by byte. */
void escaped_bytes(FILE *stream, const char *bytes, size_t length);
void escaped_text(FILE *stream, const char *text);
/* Returns what escaped_text prints. The caller frees it. */
char *escaped_copy(const char *text);

/* The error's message, whose advice names flags and commands. NULL if `error` is NULL. */
const char *message_of(const etcd_error *error);

/* Prints the reason, which is in errno. */
void report_unwritable_output(void);

/* Flushes stdout and returns EXIT_OK. On failure, prints the reason and returns EXIT_OTHER. */
int flush_output(void);

#endif
