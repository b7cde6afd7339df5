#include "buffer.h"

#include "errors.h"

#include <stdlib.h>
#include <string.h>

char *buffer_reserve(struct buffer *buffer, size_t length)
{
    if (length >= buffer->capacity - buffer->length) {
        size_t needed = buffer->length + length + 1;
        buffer->capacity = 2 * buffer->capacity > needed ? 2 * buffer->capacity : needed;
        buffer->bytes = allocated(realloc(buffer->bytes, buffer->capacity));
    }
    return buffer->bytes + buffer->length;
}

void buffer_append(struct buffer *buffer, const char *bytes, size_t length)
{
    char *end = buffer_reserve(buffer, length);

    if (length > 0) memcpy(end, bytes, length);
    buffer->length += length;
}

bool buffer_equals(const struct buffer *buffer, const char *text)
{
    return buffer->length == strlen(text) && (buffer->length == 0 || memcmp(buffer->bytes, text, buffer->length) == 0);
}
