/* Parses and formats the value of the key in semaphore.c. */
#include "example.h"

#include <string.h>

#define SLOTS 2

/* The value is {"max":2,"holders":["one","two"]}. */
struct holders {
    char names[SLOTS][32];
    int count;
};

static struct holders parse(const char *value)
{
    struct holders holders = {{{0}}, 0};
    const char *rest = strchr(value, '[');

    while (rest && holders.count < SLOTS && sscanf(rest, "%*[[,]\"%31[^\"]\"", holders.names[holders.count]) == 1)
        rest += strlen(holders.names[holders.count++]) + 3;
    return holders;
}

static void print_into(char *text, size_t size, const struct holders *holders)
{
    size_t length = (size_t)snprintf(text, size, "{\"max\":%d,\"holders\":[", SLOTS);
    for (int i = 0; i < holders->count; i++)
        length += (size_t)snprintf(text + length, size - length, "%s\"%s\"", i ? "," : "", holders->names[i]);
    snprintf(text + length, size - length, "]}");
}

static int position_of(const char *name, const struct holders *holders)
{
    int i = 0;
    while (i < holders->count && strcmp(holders->names[i], name) != 0) i++;
    return i;
}
