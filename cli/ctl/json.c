#include "json.h"

#include "../output.h"

#include <inttypes.h>
#include <stdarg.h>

static int depth;
static bool needs_comma;

static void begin_value(const char *name)
{
    if (needs_comma) putchar(',');
    if (name) printf("\"%s\":", name);
    needs_comma = true;
}

void json_open(const char *name, char bracket)
{
    begin_value(name);
    putchar(bracket);
    needs_comma = false;
    depth++;
}

void json_close(char bracket)
{
    putchar(bracket);
    needs_comma = --depth > 0;
    if (depth == 0) putchar('\n');
}

void json_literal(const char *name, const char *format, ...)
{
    va_list arguments;

    begin_value(name);
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
}

void json_number(const char *name, int64_t number)
{
    if (number != 0) json_literal(name, "%" PRId64, number);
}

void json_unsigned(const char *name, uint64_t number)
{
    if (number != 0) json_literal(name, "%" PRIu64, number);
}

void json_flag(const char *name, bool is_set)
{
    if (is_set) json_literal(name, "true");
}

void json_name(const char *name, const char *text)
{
    if (*text == '\0') return;
    begin_value(name);
    json_text(stdout, text);
}

void json_names(const char *name, const etcd_strings *texts)
{
    if (etcd_strings_len(texts) == 0) return;
    begin_value(name);
    json_strings(stdout, texts);
}

void json_base64(const char *name, const char *bytes, size_t length)
{
    if (length == 0) return;
    json_literal(name, "\"");
    base64(stdout, (const unsigned char *)bytes, length);
    putchar('"');
}
