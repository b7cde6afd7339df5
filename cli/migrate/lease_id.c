#define _POSIX_C_SOURCE 200809L

#include "lease_id.h"

#include "path.h"
#include "path_map.h"

#include <time.h>
#include <unistd.h>

enum { FILE_TAG = 0x76326b, DIRECTORY_TAG = 0x763264, TAG_SHIFT = 40, REFRESH_SHIFT = 39, DEPTH_SHIFT = 32 };

static int64_t random_bits(int bits)
{
    static uint64_t count;
    uint64_t seed[] = {count++, (uint64_t)getpid(), (uint64_t)time(NULL)};

    return (int64_t)(hash_of((const char *)seed, sizeof seed) % (UINT64_C(1) << bits));
}

int64_t new_file_lease_id(bool is_refresh)
{
    return (int64_t)FILE_TAG << TAG_SHIFT | (int64_t)is_refresh << REFRESH_SHIFT | random_bits(REFRESH_SHIFT);
}

int64_t new_directory_lease_id(const char *marker)
{
    return (int64_t)DIRECTORY_TAG << TAG_SHIFT | (int64_t)depth_of(marker) << DEPTH_SHIFT | random_bits(DEPTH_SHIFT);
}

size_t expiring_length(const etcd_kv *kv)
{
    uint64_t lease = (uint64_t)etcd_kv_lease(kv);
    uint64_t depth = (lease >> DEPTH_SHIFT) & MAX_LEASE_DEPTH;
    uint64_t slashes = 0;
    size_t length = 0;
    const char *key = etcd_kv_key(kv, &length);

    if (lease >> TAG_SHIFT != DIRECTORY_TAG) return 0;
    for (size_t i = 0; i < length; i++) {
        slashes += key[i] == '/';
        if (slashes > depth) return i + 1;
    }
    return 0;
}

int64_t own_lease(const etcd_kv *kv)
{
    size_t length = 0;
    size_t directory_length = expiring_length(kv);

    etcd_kv_key(kv, &length);
    return directory_length > 0 && directory_length < length ? 0 : etcd_kv_lease(kv);
}
