#include "protobuf.h"

#include "errors.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum wire_type { VARINT = 0, WITH_LENGTH = 2 };

/* The deepest is a key-value in a part of a transaction, at 4. */
enum { MAX_DEPTH = 8 };

/* A length precedes its message, so each open message is collected first. */
static struct part {
    char *bytes;
    size_t length, capacity;
    int tag;
} parts[MAX_DEPTH];
static int depth;

static void append(const void *bytes, size_t length)
{
    struct part *part = &parts[depth - 1];

    if (length == 0) return;
    if (length > part->capacity - part->length) {
        part->capacity = part->length + (length > part->length ? length : part->length);
        part->bytes = allocated(realloc(part->bytes, part->capacity));
    }
    memcpy(part->bytes + part->length, bytes, length);
    part->length += length;
}

static void append_varint(uint64_t number)
{
    unsigned char bytes[10];
    size_t length = 0;

    for (; number >= 0x80; number >>= 7) bytes[length++] = (unsigned char)(number | 0x80);
    bytes[length++] = (unsigned char)number;
    append(bytes, length);
}

void protobuf_number(int tag, uint64_t number)
{
    append_varint((uint64_t)tag << 3 | VARINT);
    append_varint(number);
}

void protobuf_bytes(int tag, const char *bytes, size_t length)
{
    append_varint((uint64_t)tag << 3 | WITH_LENGTH);
    append_varint(length);
    append(bytes, length);
}

void protobuf_open(int tag)
{
    parts[depth++] = (struct part){.tag = tag};
}

void protobuf_close(void)
{
    struct part part = parts[--depth];

    if (depth > 0) protobuf_bytes(part.tag, part.bytes, part.length);
    else if (part.length > 0) fwrite(part.bytes, 1, part.length, stdout);
    free(part.bytes);
    /* The outermost message has no length, and can be of any size. */
    if (depth == 1) {
        fwrite(parts[0].bytes, 1, parts[0].length, stdout);
        parts[0].length = 0;
    }
}
