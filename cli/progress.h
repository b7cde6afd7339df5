/* The progress of a long operation, as one line on stderr. Nothing is printed unless stderr is a terminal, or within the first half second.
 * There is one such line in the process, and any thread may call these functions. */
#ifndef ETCDC_PROGRESS_H
#define ETCDC_PROGRESS_H

#include <stdint.h>

/* Begins an operation, as in progress_begin("copying", "keys", 100000), and ends the previous one. Both texts are ASCII, and must last until
 * its end. A `total` of 0 is unknown: the line then has no time left. */
void progress_begin(const char *action, const char *unit, uint64_t total);
void progress_begin_bytes(const char *action, uint64_t total);

void progress_set_total(uint64_t total);

/* These redraw the line at most ten times a second, so they can be called for each key. */
void progress_add(uint64_t amount);
void progress_set(uint64_t done);

/* Draws the line at once, also within the first half second. */
void progress_draw(void);

/* Erases the line, to make room for whole lines of other output. A later update draws it again. */
void progress_clear(void);

/* Erases the line, and ignores updates until the next operation begins. */
void progress_end(void);

#endif
