#define _XOPEN_SOURCE 700 /* wcwidth */

#include "paragraph.h"

#include "failure.h"
#include "output.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

enum { INDENT = 2 };

/* The caller frees the result. */
static char *escape(const char *text)
{
    char *escaped = NULL;
    size_t length = 0;
    FILE *stream = must_have(open_memstream(&escaped, &length));

    escaped_text(stream, text);
    fclose(stream);
    return must_have(escaped);
}

/* Moves `*text` past one character, and returns its columns. One that the locale does not know counts as one column. */
static size_t take_character(const char **text)
{
    wchar_t character = 0;
    mbstate_t state = {0};
    size_t length = character_length((const unsigned char *)*text, strnlen(*text, 4));
    int width = mbrtowc(&character, *text, length, &state) == length ? wcwidth(character) : -1;

    *text += length ? length : 1;
    return width < 0 ? 1 : (size_t)width;
}

size_t escaped_width(const char *text)
{
    char *escaped = escape(text);
    size_t width = 0;

    for (const char *rest = escaped; *rest;) width += take_character(&rest);
    free(escaped);
    return width;
}

/* A line has at least one character, however narrow the terminal is. */
static const char *end_of_line(const char *line, size_t column, size_t columns)
{
    const char *next = line, *space = NULL;

    column += take_character(&next);
    while (*next) {
        const char *character = next;
        if (*character == ' ') space = character;
        column += take_character(&next);
        if (column > columns) return space ? space : character;
    }
    return next;
}

void print_paragraph(const char *format, ...)
{
    char text[1024]; /* more would push the rest off the screen */
    va_list arguments;

    va_start(arguments, format);
    int length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (length >= (int)sizeof text) {
        size_t cut = sizeof text - sizeof "...";
        while (cut > 0 && (text[cut] & 0xC0) == 0x80) cut--;
        memcpy(text + cut, "...", sizeof "...");
    }

    char *escaped = escape(text);
    size_t columns = terminal_columns(stdout), indent = 0;
    for (const char *line = escaped; *line; indent = INDENT) {
        const char *end = end_of_line(line, indent, columns);
        printf("%*s%.*s\n", (int)indent, "", (int)(end - line), line);
        line = end + strspn(end, " ");
    }
    free(escaped);
}
