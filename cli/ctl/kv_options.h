/* Turns the flags of get, put and del into the library's options, for these commands and for transactions. */
#ifndef ETCDC_CTL_KV_OPTIONS_H
#define ETCDC_CTL_KV_OPTIONS_H

#include "command_line.h"

#include <etcd_client.h>

/* Returns the range end that the flags or the argument at `index` give, in the library's form. */
const char *range_end_of(const struct command_line *line, int index, size_t *length);

/* Whether a get asks for keys in ascending order, which is how etcd returns them unasked. */
bool has_natural_order(const struct command_line *line);

/* The caller frees the results. A setter that failed makes the call with them fail. */
etcd_kv_get_options *get_options(const struct command_line *line);
/* Only the range, the revision and the consistency of a get. */
etcd_kv_get_options *range_options(const struct command_line *line);
etcd_kv_put_options *put_options(const struct command_line *line);
/* `key` receives the key to use with them. */
etcd_kv_delete_options *delete_options(const struct command_line *line, struct word *key);

/* Exits if the key is empty. The library would refuse it too, but scripts know etcd's words for that. */
void refuse_empty_key(struct word key);

#endif
