/* The calls of gRPC C++, for the measuring loop in C. Each returns true if its answer is right. */
#ifndef CALLS_H
#define CALLS_H

#include <stdbool.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

void stub_open(const char *address);
bool stub_put(const char *key, const char *value);
/* Expects `count` values of `length` bytes. With a count above 1 the key is a prefix. */
bool stub_get(const char *key, size_t count, size_t length);

#ifdef __cplusplus
}
#endif
#endif
