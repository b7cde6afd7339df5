/* The paths of v2's tree. The caller frees those that are returned. */
#ifndef ETCDC_MIGRATE_PATH_H
#define ETCDC_MIGRATE_PATH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A key is copied in one transaction with its directories. Each level takes three of the 128 operations that etcd allows by default. */
enum { MAX_DEPTH = 42 };

/* Resolves empty segments, "." and "..", as the library does. The result has no slash at its end. NULL if it leaves the tree. */
char *clean_path(const char *text);

bool is_directory(const char *path);
size_t depth_of(const char *path);
/* The length of the directory that holds the path, with its slash. */
size_t parent_length(const char *path);

/* Whether `path` is `top` or below it. `top` has no slash at its end. */
bool is_within(const char *top, const char *path);
/* Whether a recursive listing of `top` would show it. */
bool is_listed_in(const char *top, const char *path);

/* The number of a last segment that has the form of an in-order name, or else 0. */
uint64_t in_order_name(const char *path);
char *with_in_order_name(const char *path, uint64_t name);

#endif
