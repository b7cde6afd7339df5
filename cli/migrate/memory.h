/* Allocations. Without memory the program exits. */
#ifndef ETCDC_MIGRATE_MEMORY_H
#define ETCDC_MIGRATE_MEMORY_H

#include <stddef.h>

/* Returns an array with room for one item after the first `count`. It must have grown only through this function, from NULL. */
void *with_room(void *items, size_t count, size_t item_size);

/* Returns a copy with a NUL after it. */
char *copy_of(const char *bytes, size_t length);

#endif
