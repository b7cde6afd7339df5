#include "json_input.h"

#include "quoting.h"

#include <stdlib.h>
#include <string.h>

enum { END_OF_DOS_FILE = 0x1A, NO_BREAK_SPACE = 0xA0, BYTE_ORDER_MARK = 0xFEFF };

static bool is_one_of(int32_t character, const char *set)
{
    return character > 0 && character < 0x80 && strchr(set, character);
}

static bool ends_line(int32_t character)
{
    return character == '\n' || character == '\r' || character == EOF;
}

/* Files that were joined have the marks of their beginning and end in the middle. */
static bool is_space(int32_t character)
{
    return is_one_of(character, " \t\r\n") || character == NO_BREAK_SPACE || character == BYTE_ORDER_MARK || character == END_OF_DOS_FILE;
}

static void skip_comment(struct text_input *input)
{
    struct place start = input->place;

    if (input->character == '/') {
        next_character(input);
        if (input->character != '/') refuse_text(input, start, "expected JSON, or a comment that begins with // or #");
    }
    while (!ends_line(input->character)) next_character(input);
}

int32_t json_peek(struct text_input *input)
{
    for (;;) {
        if (is_space(input->character)) next_character(input);
        else if (is_one_of(input->character, "#/")) skip_comment(input);
        else return input->character;
    }
}

bool json_take(struct text_input *input, char mark)
{
    if (json_peek(input) != mark) return false;
    next_character(input);
    return true;
}

/* The place is where the piece is missing, which may be lines before the next character. */
static _Noreturn void refuse_missing(const struct text_input *input, struct place place, const char *problem)
{
    refuse_text(input, place, input->character == EOF ? "the input ends in the middle of its JSON; it may have been cut short" : problem);
}

void json_end_element(struct text_input *input, char bracket)
{
    struct place end = input->place;

    if (json_take(input, ',') || input->character == bracket) return;
    refuse_missing(input, end, bracket == '}' ? "expected ',' or '}'" : "expected ',' or ']'");
}

static int32_t take_character(struct text_input *input)
{
    int32_t character = input->character;

    next_character(input);
    return character;
}

/* Returns -1 unless there are four hexadecimal digits. */
static int32_t read_unit(struct text_input *input)
{
    char digits[5] = "";

    for (size_t i = 0; i < 4; i++) {
        if (!is_one_of(input->character, "0123456789abcdefABCDEF")) return -1;
        digits[i] = (char)take_character(input);
    }
    return (int32_t)strtol(digits, NULL, 16);
}

/* Reads what follows a backslash. Returns -1 if it is not valid. */
static int32_t read_escape(struct text_input *input)
{
    static const char letters[] = "\"\\/bfnrt", meanings[] = "\"\\/\b\f\n\r\t";
    int32_t letter = take_character(input);

    if (is_one_of(letter, letters)) return meanings[strchr(letters, letter) - letters];
    if (letter != 'u') return -1;
    int32_t unit = read_unit(input);
    if (!is_surrogate(unit)) return unit;
    if (take_character(input) != '\\') return -1;
    return take_character(input) == 'u' ? joined_surrogates(unit, read_unit(input)) : -1;
}

static void append_character(struct buffer *text, int32_t character)
{
    char *end = buffer_reserve(text, 4);

    write_character(&end, character);
    text->length = (size_t)(end - text->bytes);
}

void json_read_string(struct text_input *input, struct buffer *text)
{
    if (!json_take(input, '"')) refuse_missing(input, input->place, "expected a string; put it in straight double quotes");
    for (text->length = 0; input->character != '"';) {
        struct place place = input->place;
        if (ends_line(input->character)) refuse_missing(input, place, "the string has no closing quote; write a line break as \\n");
        if (input->character < ' ' && input->character != '\t') refuse_text(input, place, "write a control character as in \\u001b");
        int32_t character = take_character(input);
        if (character == '\\') character = read_escape(input);
        if (character < 0) refuse_missing(input, place, "this escape is not valid; write a backslash as \\\\");
        append_character(text, character);
    }
    next_character(input);
}

void json_read_name(struct text_input *input, struct buffer *text)
{
    json_read_string(input, text);
    struct place end = input->place;
    if (!json_take(input, ':')) refuse_missing(input, end, "expected ':'");
}

void json_read_scalar(struct text_input *input, struct buffer *text)
{
    if (json_peek(input) == '"') {
        json_read_string(input, text);
        return;
    }
    text->length = 0;
    while (is_one_of(input->character, "0123456789+-.Eabcdefghijklmnopqrstuvwxyz")) append_character(text, take_character(input));
    if (text->length == 0) refuse_missing(input, input->place, "expected a number or a string");
}
