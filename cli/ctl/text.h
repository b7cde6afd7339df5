/* Builds strings and lists. The caller frees every result. Without memory the program exits. */
#ifndef ETCDC_CTL_TEXT_H
#define ETCDC_CTL_TEXT_H

#include <etcd_client.h>

char *text_printf(const char *format, ...) __attribute__((format(printf, 1, 2)));
char *text_joined(const etcd_strings *list, const char *separator);

bool starts_with(const char *text, const char *prefix);
/* Returns the ending of a counted noun, as a constant. */
const char *plural(size_t count);

/* Splits URLs at commas. Unlike the library, it keeps their spelling, which commands print. */
etcd_strings *split_list(const char *text);
void add_string(etcd_strings *list, const char *text);

#endif
