#include "suggestion.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

enum { LONGEST_WORD = 40 };

static size_t least(size_t one, size_t other)
{
    return one < other ? one : other;
}

static bool is_same(char one, char other)
{
    return tolower((unsigned char)one) == tolower((unsigned char)other);
}

/* The optimal string alignment distance: an edit adds, drops or replaces a letter, or swaps two neighbours. */
static size_t edit_distance(const char *from, size_t from_length, const char *to, size_t to_length)
{
    size_t edits[LONGEST_WORD + 1][LONGEST_WORD + 1];

    for (size_t i = 0; i <= from_length; i++) edits[i][0] = i;
    for (size_t j = 0; j <= to_length; j++) edits[0][j] = j;
    for (size_t i = 1; i <= from_length; i++) {
        for (size_t j = 1; j <= to_length; j++) {
            edits[i][j] = least(least(edits[i - 1][j], edits[i][j - 1]) + 1, edits[i - 1][j - 1] + !is_same(from[i - 1], to[j - 1]));
            if (i > 1 && j > 1 && is_same(from[i - 1], to[j - 2]) && is_same(from[i - 2], to[j - 1]))
                edits[i][j] = least(edits[i][j], edits[i - 2][j - 2] + 1);
        }
    }
    return edits[from_length][to_length];
}

struct suggestion suggestion_for(const char *typed, size_t length)
{
    return (struct suggestion){.typed = typed, .typed_length = length, .distance = SIZE_MAX};
}

void consider_word(struct suggestion *suggestion, const char *known)
{
    size_t typed_length = suggestion->typed_length, known_length = strlen(known);
    if (typed_length > LONGEST_WORD || known_length > LONGEST_WORD) return;

    size_t distance = edit_distance(suggestion->typed, typed_length, known, known_length);
    bool is_typo = distance < typed_length && distance <= (typed_length < 6 ? 1 : 2);
    /* As with "snap" for "snapshot", and "delete" for "del". */
    size_t shared = least(typed_length, known_length);
    bool begins_alike = shared >= 3 && memcmp(suggestion->typed, known, shared) == 0;

    if ((is_typo || begins_alike) && distance < suggestion->distance) {
        suggestion->word = known;
        suggestion->distance = distance;
    }
}
