/* Finds the command or flag that a mistyped word probably means. */
#ifndef ETCDC_SUGGESTION_H
#define ETCDC_SUGGESTION_H

#include <stddef.h>

struct suggestion {
    const char *word; /* the nearest word so far, borrowed; NULL if none is near */
    const char *typed;
    size_t typed_length, distance;
};

/* Begins a search. `typed` is borrowed, and has no leading dashes. */
struct suggestion suggestion_for(const char *typed, size_t length);

/* Call this with each known word. Of equally near words, the first is kept. */
void consider_word(struct suggestion *suggestion, const char *known);

#endif
