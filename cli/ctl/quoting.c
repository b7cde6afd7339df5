#include "quoting.h"

#include "../output.h"
#include "errors.h"

#include <stdlib.h>
#include <string.h>

static const char escaped[] = "\a\b\f\n\r\t\v\\\"", escape_letters[] = "abfnrtv\\\"";

char *quoted(const char *bytes, size_t length)
{
    char *text = allocated(calloc(length + 1, sizeof "\\xff")), *end = text;

    *end++ = '"';
    for (size_t i = 0; i < length;) {
        const unsigned char *next = (const unsigned char *)bytes + i;
        const char *special = *next ? strchr(escaped, *next) : NULL;
        size_t size = character_length(next, length - i);
        if (special || size == 0 || *next < 0x20 || *next == 0x7F || command_length(next, length - i) > 0) {
            end += special ? sprintf(end, "\\%c", escape_letters[special - escaped]) : sprintf(end, "\\x%02x", *next);
            i++;
        } else {
            while (size-- > 0) *end++ = bytes[i++];
        }
    }
    *end = '"';
    return text;
}

/* Returns -1 unless there are `count` digits. */
static int64_t read_digits(char **in, size_t count, int base)
{
    char digits[9] = "";

    for (size_t i = 0; i < count && **in != '\0'; i++) digits[i] = *(*in)++;
    return strspn(digits, base == 8 ? "01234567" : "0123456789abcdefABCDEF") == count ? strtoll(digits, NULL, base) : -1;
}

bool write_character(char **out, int64_t code)
{
    static const int first_bytes[] = {0x00, 0xC0, 0xE0, 0xF0};
    int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

    if (code < 0 || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000)) return false;
    *(*out)++ = (char)(first_bytes[more] | code >> 6 * more);
    while (more-- > 0) *(*out)++ = (char)(0x80 | (code >> 6 * more & 0x3F));
    return true;
}

/* `*in` is behind the backslash. */
static bool read_escape(char **in, char **out)
{
    char letter = **in;
    int64_t byte = -1;

    if (letter >= '0' && letter <= '3') {
        byte = read_digits(in, 3, 8);
    } else if (letter != '\0') {
        const char *known = strchr(escape_letters, letter);
        ++*in;
        if (letter == 'u' || letter == 'U') return write_character(out, read_digits(in, letter == 'u' ? 4 : 8, 16));
        if (letter == 'x') byte = read_digits(in, 2, 16);
        if (known) byte = escaped[known - escape_letters];
    }
    *(*out)++ = (char)byte;
    return byte >= 0;
}

bool read_quoted(char **rest, struct word *word)
{
    char quote = **rest, *in = *rest + 1, *out = *rest;

    if (quote != '"' && quote != '\'' && quote != '`') return false;
    while (*in != quote) {
        char next = *in++;
        if (next == '\0') return false;
        if (next != '\\' || quote != '"') *out++ = next;
        else if (!read_escape(&in, &out)) return false;
    }
    *out = '\0';
    *word = (struct word){*rest, (size_t)(out - *rest)};
    *rest = in + 1;
    return true;
}

int split_words(char *line, struct word words[MAX_WORDS])
{
    static const char spaces[] = " \t\r\n";
    int count = 0;

    for (; *(line += strspn(line, spaces)) != '\0'; count++) {
        if (count == MAX_WORDS) return MAX_WORDS + 1;
        if (*line == '"' || *line == '\'') {
            if (!read_quoted(&line, &words[count])) return -1;
            continue;
        }
        words[count] = (struct word){line, strcspn(line, spaces)};
        line += words[count].length;
        if (*line != '\0') *line++ = '\0';
    }
    return count;
}
