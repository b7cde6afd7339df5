/* --prefix, --dest-prefix and --no-dest-prefix, by which import and make-mirror choose and rename keys. */
#ifndef ETCDC_CTL_PREFIX_CHANGE_H
#define ETCDC_CTL_PREFIX_CHANGE_H

#include "buffer.h"
#include "command_line.h"

struct prefix_change {
    const char *from, *to;
};

struct prefix_change prefix_change_of(const struct command_line *line);

/* Puts the key's new name into `renamed`. Returns false if the key does not have the prefix. */
bool change_prefix(struct prefix_change change, const char *key, size_t length, struct buffer *renamed);

#endif
