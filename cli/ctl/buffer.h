/* Bytes that grow. A zeroed buffer is empty, and its owner frees `bytes`. Without memory the program exits. */
#ifndef ETCDC_CTL_BUFFER_H
#define ETCDC_CTL_BUFFER_H

#include <stdbool.h>
#include <stddef.h>

struct buffer {
    char *bytes;
    size_t length, capacity;
};

/* Makes room for `length` more bytes, and returns where they go. */
char *buffer_reserve(struct buffer *buffer, size_t length);
void buffer_append(struct buffer *buffer, const char *bytes, size_t length);
bool buffer_equals(const struct buffer *buffer, const char *text);

#endif
