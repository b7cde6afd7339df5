#include "path.h"

#include "../ctl/text.h"
#include "../failure.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_DIGITS = 20 };

char *clean_path(const char *text)
{
    char *path = must_have(calloc(strlen(text) + 2, 1));
    size_t end = 0;

    while (*text) {
        size_t length = strcspn(text, "/");
        if (length == 2 && starts_with(text, "..")) {
            if (end == 0) {
                free(path);
                return NULL;
            }
            end = parent_length(path) - 1;
        } else if (length > 1 || (length == 1 && *text != '.')) {
            path[end++] = '/';
            memcpy(path + end, text, length);
            end += length;
        }
        path[end] = '\0';
        text += length + (text[length] == '/');
    }
    return path;
}

bool is_directory(const char *path)
{
    return *path && path[strlen(path) - 1] == '/';
}

size_t depth_of(const char *path)
{
    size_t depth = 0;

    for (; *path; path++) depth += path[0] == '/' && path[1] != '\0';
    return depth;
}

size_t parent_length(const char *path)
{
    size_t length = strlen(path) - is_directory(path);

    while (length > 0 && path[length - 1] != '/') length--;
    return length;
}

bool is_within(const char *top, const char *path)
{
    size_t length = strlen(top);
    return strncmp(path, top, length) == 0 && (path[length] == '\0' || path[length] == '/');
}

bool is_listed_in(const char *top, const char *path)
{
    return is_within(top, path) && !strstr(path + strlen(top), "/_");
}

uint64_t in_order_name(const char *path)
{
    const char *name = path + parent_length(path);
    return strspn(name, "0123456789") == NAME_DIGITS && strcspn(name, "/") == NAME_DIGITS ? strtoull(name, NULL, 10) : 0;
}

char *with_in_order_name(const char *path, uint64_t name)
{
    return text_printf("%.*s%0*" PRIu64, (int)parent_length(path), path, NAME_DIGITS, name);
}
