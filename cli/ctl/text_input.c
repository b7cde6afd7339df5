#define _POSIX_C_SOURCE 200809L

#include "text_input.h"

#include "../output.h"
#include "errors.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

void refuse_text(const struct text_input *input, struct place place, const char *problem)
{
    fail(CTL_INVALID_INPUT, "line %zu of %s, column %zu: %s", place.line, input->name, place.column, problem);
}

static int read_byte(const struct text_input *input)
{
    int byte = getc_unlocked(input->stream);

    if (byte == EOF && ferror(input->stream)) fail(CTL_IO, "cannot read %s: %s", input->name, strerror(errno));
    return byte;
}

static int next_byte(struct text_input *input)
{
    return input->first_bytes_used < 2 ? input->first_bytes[input->first_bytes_used++] : read_byte(input);
}

static _Noreturn void refuse_encoding(const struct text_input *input)
{
    refuse_text(input, input->place, "this is not text in UTF-8 or UTF-16; save the file as UTF-8, without compression");
}

static int32_t read_utf_8(struct text_input *input)
{
    int first = next_byte(input);
    if (first < 0x80) return first;

    unsigned char bytes[4] = {(unsigned char)first};
    size_t size = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    int32_t code = first & 0x7F >> size;

    for (size_t i = 1; i < size; i++) {
        bytes[i] = (unsigned char)next_byte(input);
        code = code << 6 | (bytes[i] & 0x3F);
    }
    if (character_length(bytes, size) == 0) refuse_encoding(input);
    return code;
}

bool is_surrogate(int32_t unit)
{
    return unit >= 0xD800 && unit < 0xE000;
}

int32_t joined_surrogates(int32_t high, int32_t low)
{
    if (high < 0xD800 || high >= 0xDC00 || low < 0xDC00 || low >= 0xE000) return -1;
    return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
}

static int32_t read_unit(struct text_input *input)
{
    int first = next_byte(input);
    if (first == EOF) return EOF;

    int second = next_byte(input);
    if (second == EOF) refuse_encoding(input);
    return input->encoding == UTF_16_LE ? second << 8 | first : first << 8 | second;
}

static int32_t read_utf_16(struct text_input *input)
{
    int32_t unit = read_unit(input);
    if (!is_surrogate(unit)) return unit;

    int32_t code = joined_surrogates(unit, read_unit(input));
    if (code < 0) refuse_encoding(input);
    return code;
}

static int32_t read_character(struct text_input *input)
{
    return input->encoding == UTF_8 ? read_utf_8(input) : read_utf_16(input);
}

void next_character(struct text_input *input)
{
    int32_t previous = input->character;

    if (previous == '\n' || previous == '\r') input->place = (struct place){input->place.line + 1, 0};
    input->place.column++;
    input->character = read_character(input);
    if (previous == '\r' && input->character == '\n') input->character = read_character(input);
}

struct text_input begin_text(FILE *stream, const char *name)
{
    struct text_input input = {.stream = stream, .name = name, .place = {1, 0}};
    int first = input.first_bytes[0] = read_byte(&input);
    int second = input.first_bytes[1] = read_byte(&input);

    /* Without a byte order mark, the zero half of an ASCII character shows the order. */
    if ((first == 0xFF && second == 0xFE) || second == 0) input.encoding = UTF_16_LE;
    if ((first == 0xFE && second == 0xFF) || first == 0) input.encoding = UTF_16_BE;
    next_character(&input);
    return input;
}

bool is_regular_file(FILE *stream)
{
    struct stat status;
    return fstat(fileno(stream), &status) == 0 && S_ISREG(status.st_mode);
}
