#include "leases.h"

#include "../ctl/timing.h"
#include "../failure.h"
#include "inheritance.h"
#include "lease_id.h"

#include <math.h>
#include <time.h>

/* A key can be refreshed in its last moment, so a follower's copy has to last until that has been read. */
static const int64_t grace_seconds = 5;
static const double longest_lease_seconds = 9e9;

static int64_t grace_of(const struct migration *migration)
{
    return migration->options->follow ? grace_seconds : 0;
}

int64_t lease_seconds(const struct migration *migration, const struct entry *entry)
{
    double left = entry->full_ttl > 0 ? (double)entry->full_ttl : fmax(1, ceil(entry->expires_at - now_seconds()));

    return (int64_t)fmin(left + (double)grace_of(migration), longest_lease_seconds);
}

/* A program that has switched refreshes the directory without the grace, and the keys API refuses that if a file's lease is longer. */
bool fits_into(const struct migration *migration, int64_t file_seconds, int64_t directory_seconds)
{
    return file_seconds <= directory_seconds - grace_of(migration);
}

etcd_status grant_leases(const struct migration *migration, struct batch *batch, etcd_error **error)
{
    etcd_future *futures[MAX_SLOTS] = {0};
    etcd_status status = ETCD_OK;

    for (size_t i = 0; i < batch->count; i++) {
        struct slot *slot = &batch->slots[i];
        if (slot->step != STEP_PUT) continue;
        slot->record.lasts_until = 0;
        slot->record.may_share_lease = migration->options->directory_ttls || slot->inheritance.lease;
        if (!gets_own_lease(migration, slot)) continue;

        int64_t seconds = lease_seconds(migration, &slot->entry);
        slot->record.lasts_until = (uint64_t)(time(NULL) + seconds);
        futures[i] = must_have(etcd_lease_grant_async(migration->destination, NULL, seconds * 1000, new_file_lease_id(has_same_value(slot))));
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
        bool is_replaced = slot->step == STEP_PUT && is_untouched(slot) && !is_directory(slot->entry.path);
        int64_t replaced = is_replaced ? own_lease(slot->copy) : 0;
        int64_t lease = was_written ? replaced : slot->lease;
        if (lease) futures[i] = etcd_lease_revoke_async(migration->destination, NULL, lease);
    }
    /* After a failure the lease expires by itself. */
    for (size_t i = 0; i < batch->count; i++) {
        if (futures[i]) must(etcd_future_wait(futures[i], -1), "migrate");
        etcd_future_free(futures[i]);
    }
}
