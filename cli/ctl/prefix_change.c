#include "prefix_change.h"

#include "errors.h"

#include <string.h>

struct prefix_change prefix_change_of(const struct command_line *line)
{
    const char *from = line->flags[SOURCE_PREFIX] ? line->flags[SOURCE_PREFIX] : "", *to = line->flags[DEST_PREFIX];
    bool replaces = to && *to, removes = is_on(line, NO_DEST_PREFIX);

    if (replaces && removes) fail(CTL_BAD_ARGUMENTS, "--dest-prefix and --no-dest-prefix exclude each other");
    return (struct prefix_change){from, replaces ? to : removes ? "" : from};
}

bool change_prefix(struct prefix_change change, const char *key, size_t length, struct buffer *renamed)
{
    size_t removed = strlen(change.from);

    if (length < removed || memcmp(key, change.from, removed) != 0) return false;
    renamed->length = 0;
    buffer_append(renamed, change.to, strlen(change.to));
    buffer_append(renamed, key + removed, length - removed);
    return true;
}
