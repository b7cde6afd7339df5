/* Reads a file as editors and shells save it: in UTF-8 or UTF-16, and with any line ending. Every function exits on a mistake. */
#ifndef ETCDC_CTL_TEXT_INPUT_H
#define ETCDC_CTL_TEXT_INPUT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Both count from 1. */
struct place {
    size_t line, column;
};

struct text_input {
    FILE *stream;
    const char *name;
    int32_t character;  /* a code point, or EOF */
    struct place place; /* of that character */
    enum { UTF_8, UTF_16_LE, UTF_16_BE } encoding;
    int first_bytes[2]; /* read ahead to find the encoding */
    size_t first_bytes_used;
};

/* Reads the first character. `name` is for messages. */
struct text_input begin_text(FILE *stream, const char *name);
void next_character(struct text_input *input);

/* Exits with the place and the problem, which must not quote a value, because that may be a secret. */
_Noreturn void refuse_text(const struct text_input *input, struct place place, const char *problem);

/* Joins the two halves of a character in UTF-16. Returns -1 if they are no pair. */
int32_t joined_surrogates(int32_t high, int32_t low);
bool is_surrogate(int32_t unit);

/* Whether the stream has a fixed end and can be read again, unlike a pipe or a terminal. */
bool is_regular_file(FILE *stream);

#endif
