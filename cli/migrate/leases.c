#define _POSIX_C_SOURCE 200809L

#include "leases.h"

#include "../ctl/timing.h"
#include "../failure.h"

#include <math.h>
#include <time.h>
#include <unistd.h>

/* The keys API knows its leases by the bytes "v2k", and its watchers report no event for one with the refresh bit. */
static const int64_t lease_tag = INT64_C(0x76326b) << 40, refresh_bit = INT64_C(1) << 39;

/* A key can be refreshed in its last moment, so a follower's copy has to last until that has been read. */
static const double grace_seconds = 5;
static const double longest_lease_seconds = 9e9;

/* etcd refuses an id that is in use, and the batch is then tried again. */
static int64_t new_lease_id(bool is_refresh)
{
    static uint64_t count;
    uint64_t seed[] = {count++, (uint64_t)getpid(), (uint64_t)time(NULL)};
    int64_t number = (int64_t)(hash_of((const char *)seed, sizeof seed) % (uint64_t)refresh_bit);

    return lease_tag | (is_refresh ? refresh_bit : 0) | number;
}

etcd_status grant_leases(const struct migration *migration, struct batch *batch, etcd_error **error)
{
    etcd_future *futures[MAX_SLOTS] = {0};
    etcd_status status = ETCD_OK;

    for (size_t i = 0; i < batch->count; i++) {
        struct slot *slot = &batch->slots[i];
        if (slot->step != STEP_PUT) continue;
        slot->record.lasts_until = 0;
        if (slot->entry.expires_at <= 0) continue;

        double left = fmax(1, ceil(slot->entry.expires_at - now_seconds())) + (migration->options->follow ? grace_seconds : 0);
        int64_t seconds = (int64_t)fmin(left, longest_lease_seconds);
        slot->record.lasts_until = (uint64_t)(time(NULL) + seconds);
        futures[i] = must_have(etcd_lease_grant_async(migration->destination, NULL, seconds * 1000, new_lease_id(has_same_value(slot))));
    }
    for (size_t i = 0; i < batch->count; i++) {
        if (!futures[i]) continue;
        must(etcd_future_wait(futures[i], -1), "migrate");
        etcd_status granted = etcd_future_take_lease(futures[i], &batch->slots[i].lease, NULL, status == ETCD_OK ? error : NULL);
        if (status == ETCD_OK) status = granted;
        etcd_future_free(futures[i]);
    }
    return status;
}

void revoke_unused_leases(const struct migration *migration, const struct batch *batch, bool was_written)
{
    etcd_future *futures[MAX_SLOTS] = {0};

    for (size_t i = 0; i < batch->count; i++) {
        const struct slot *slot = &batch->slots[i];
        /* The lease of a deleted key stays, because watchers tell a delete from an expiry by it. */
        int64_t replaced = slot->step == STEP_PUT && is_untouched(slot) ? etcd_kv_lease(slot->copy) : 0;
        int64_t lease = was_written ? replaced : slot->lease;
        if (lease) futures[i] = etcd_lease_revoke_async(migration->destination, NULL, lease);
    }
    /* After a failure the lease expires by itself. */
    for (size_t i = 0; i < batch->count; i++) {
        if (futures[i]) must(etcd_future_wait(futures[i], -1), "migrate");
        etcd_future_free(futures[i]);
    }
}
