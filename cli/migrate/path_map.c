#include "path_map.h"

#include "../failure.h"

#include <stdlib.h>
#include <string.h>

uint64_t hash_of(const char *bytes, size_t length)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325);

    for (size_t i = 0; i < length; i++) hash = (hash ^ (unsigned char)bytes[i]) * UINT64_C(0x100000001b3);
    return hash;
}

static struct path_item **link_to(const struct path_map *map, const char *path)
{
    struct path_item **link = &map->buckets[hash_of(path, strlen(path)) % map->bucket_count].first;

    while (*link && strcmp((*link)->path, path) != 0) link = &(*link)->next;
    return link;
}

static void grow(struct path_map *map)
{
    struct path_map old = *map;

    map->bucket_count = 2 * old.bucket_count + 1;
    map->buckets = must_have(calloc(map->bucket_count, sizeof *map->buckets));
    for (size_t i = 0; i < old.bucket_count; i++) {
        for (struct path_item *item = old.buckets[i].first, *next = NULL; item; item = next) {
            next = item->next;
            item->next = NULL;
            *link_to(map, item->path) = item;
        }
    }
    free(old.buckets);
}

uint64_t path_map_get(const struct path_map *map, const char *path)
{
    const struct path_item *item = map->count > 0 ? *link_to(map, path) : NULL;
    return item ? item->number : 0;
}

void path_map_set(struct path_map *map, const char *path, uint64_t number)
{
    if (map->count == map->bucket_count) grow(map);

    struct path_item **link = link_to(map, path), *item = *link;
    if (item && number != 0) {
        item->number = number;
    } else if (item) {
        *link = item->next;
        free(item);
        map->count--;
    } else if (number != 0) {
        size_t size = strlen(path) + 1;
        *link = item = must_have(calloc(1, sizeof *item + size));
        item->number = number;
        memcpy(item->path, path, size);
        map->count++;
    }
}

void path_map_free(struct path_map *map)
{
    for (size_t i = 0; i < map->bucket_count; i++) {
        for (struct path_item *item = map->buckets[i].first, *next = NULL; item; item = next) {
            next = item->next;
            free(item);
        }
    }
    free(map->buckets);
    *map = (struct path_map){0};
}
