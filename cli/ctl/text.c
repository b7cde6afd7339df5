#define _DEFAULT_SOURCE /* strsep is not in POSIX */

#include "text.h"

#include "errors.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char *text_printf(const char *format, ...)
{
    va_list arguments;
    char *text = NULL;
    size_t length = 0;
    FILE *stream = allocated(open_memstream(&text, &length));

    va_start(arguments, format);
    vfprintf(stream, format, arguments);
    va_end(arguments);
    return allocated(fclose(stream) == 0 ? text : NULL);
}

char *text_joined(const etcd_strings *list, const char *separator)
{
    char *text = NULL;
    size_t length = 0;
    FILE *stream = allocated(open_memstream(&text, &length));

    for (size_t i = 0; i < etcd_strings_len(list); i++) fprintf(stream, "%s%s", i ? separator : "", etcd_strings_get(list, i));
    return allocated(fclose(stream) == 0 ? text : NULL);
}

bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

const char *plural(size_t count)
{
    return count == 1 ? "" : "s";
}

void add_string(etcd_strings *list, const char *text)
{
    etcd_status status = etcd_strings_add(list, text);
    if (status != ETCD_OK) fail(CTL_BAD_ARGUMENTS, "names and URLs must be UTF-8: %s", etcd_status_text(status));
}

etcd_strings *split_list(const char *text)
{
    char *copy = allocated(strdup(text)), *rest = copy;
    etcd_strings *list = etcd_strings_new();

    while (rest) {
        char *url = strsep(&rest, ",");
        /* The library allows spaces beside a comma. */
        for (size_t end = strlen(url); rest && end > 0 && url[end - 1] == ' '; end--) url[end - 1] = '\0';
        if (rest) rest += strspn(rest, " ");
        add_string(list, url);
    }
    free(copy);
    return list;
}
