#include "stdin_value.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Above the library's size limit, so that the library reports a value that is just too large. */
#define MOST ((size_t)257 << 20)

static char *refuse(const char *command, char *value, const char *why)
{
    fprintf(stderr, "etcdc: %s: the value cannot be read from stdin: %s\n", command, why);
    free(value);
    return NULL;
}

char *read_stdin(const char *command, size_t *length)
{
    size_t size = 64 * 1024;
    char *value = malloc(size);

    *length = 0;
    while (value && *length < MOST) {
        size_t count = fread(value + *length, 1, size - *length, stdin);
        *length += count;
        if (ferror(stdin)) return refuse(command, value, strerror(errno));
        if (count == 0) return value;
        if (*length < size) continue;
        char *larger = realloc(value, size *= 2);
        if (!larger) free(value);
        value = larger;
    }
    return refuse(command, value, value ? "it is larger than 256 MiB" : "there is not enough memory");
}
