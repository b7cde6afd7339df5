/* Fits text from a server into the width of a terminal. */
#ifndef ETCDC_PARAGRAPH_H
#define ETCDC_PARAGRAPH_H

#include <stddef.h>

/* Returns how many columns escaped_text fills. */
size_t escaped_width(const char *text);

/* Prints escaped text and a newline to stdout, broken at spaces where possible. Lines after the first are indented. */
void print_paragraph(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
