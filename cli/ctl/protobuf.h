/* Prints a message in the binary form of Protocol Buffers, when its outermost part is closed. */
#ifndef ETCDC_CTL_PROTOBUF_H
#define ETCDC_CTL_PROTOBUF_H

#include <stddef.h>
#include <stdint.h>

/* `tag` is the number of the field. The outermost message has none, and ignores it. */
void protobuf_open(int tag);
void protobuf_close(void);
void protobuf_number(int tag, uint64_t number);
void protobuf_bytes(int tag, const char *bytes, size_t length);

#endif
