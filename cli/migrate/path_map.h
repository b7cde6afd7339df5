/* A hash table from paths to numbers. One that is filled with zeros is empty. */
#ifndef ETCDC_MIGRATE_PATH_MAP_H
#define ETCDC_MIGRATE_PATH_MAP_H

#include <stddef.h>
#include <stdint.h>

struct path_item {
    struct path_item *next;
    uint64_t number;
    char path[];
};

struct path_bucket {
    struct path_item *first;
};

struct path_map {
    struct path_bucket *buckets;
    size_t bucket_count, count;
};

/* Returns 0 for a missing path. */
uint64_t path_map_get(const struct path_map *map, const char *path);
/* The number 0 removes the path. */
void path_map_set(struct path_map *map, const char *path, uint64_t number);
void path_map_free(struct path_map *map);

/* FNV-1a. Records store it, so it must not change. */
uint64_t hash_of(const char *bytes, size_t length);

#endif
