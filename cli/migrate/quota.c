#include "quota.h"

#include <string.h>

/* etcd stores a revision and some numbers with each key, and leaves a part of each page free. */
enum { BYTES_PER_KEY = 56, RECORD_VALUE_BYTES = 32, BYTES_PER_LEASE = 80, PERCENT_WITH_FREE_SPACE = 125 };

uint64_t quota_bytes(const struct migration *migration, const struct slot *slot)
{
    if (slot->step != STEP_PUT) return 0;

    size_t path_length = strlen(slot->entry.path);
    uint64_t copy = BYTES_PER_KEY + strlen(migration->root) + path_length + slot->entry.value_length;
    uint64_t record = BYTES_PER_KEY + strlen(migration->records) + path_length + RECORD_VALUE_BYTES;
    uint64_t lease = slot->entry.expires_at > 0 ? BYTES_PER_LEASE : 0;
    return (copy + record + lease) * PERCENT_WITH_FREE_SPACE / 100;
}
