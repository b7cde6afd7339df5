#include "memory.h"

#include "../failure.h"

#include <stdlib.h>
#include <string.h>

void *with_room(void *items, size_t count, size_t item_size)
{
    bool is_full = (count & (count - 1)) == 0;
    return is_full ? must_have(realloc(items, (count ? 2 * count : 1) * item_size)) : items;
}

char *copy_of(const char *bytes, size_t length)
{
    char *copy = must_have(malloc(length + 1));

    if (length > 0) memcpy(copy, bytes, length);
    copy[length] = '\0';
    return copy;
}
