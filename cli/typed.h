/* Text as people type it. The library's reader decides wherever it has a setting of the same kind. */
#ifndef ETCDC_TYPED_H
#define ETCDC_TYPED_H

#include <etcd_client.h>
#include <stdbool.h>
#include <stddef.h>

/* Returns false if the library takes the text neither for true nor for false. */
bool read_switch(const char *text, bool *is_on);

/* Returns false for NULL, and for a path that the library takes for none: an empty one, or a word for false. */
bool names_file(const char *path);

/* For a number or a choice that is no setting: moves `*text` past spaces and quotes, and returns the length of the rest without the
 * spaces, quotes and commas at its end. */
size_t find_word(const char **text);

/* Returns whether the value that a client would have for a setting contains `part`. */
bool setting_contains(const etcd_config *config, const char *name, const char *part);

#endif
