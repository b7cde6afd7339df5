#include "batch.h"

#include "../ctl/text.h"
#include "../ctl/timing.h"
#include "decision.h"
#include "memory.h"
#include "quota.h"
#include "retry.h"
#include "source.h"
#include "transaction.h"

#include <math.h>
#include <stdlib.h>

enum { MAX_PENDING_BYTES = 4 * 1024 * 1024, GRPC_RESOURCE_EXHAUSTED = 8 };
static const double reread_lead_seconds = 3, reread_interval_seconds = 1;

static void report_kept(struct migration *migration, const struct entry *entry)
{
    char *top = copy_of(entry->path, entry->guard.top_length);

    report_finding(&migration->report, FOUND_KEPT, top);
    free(top);
}

static void finish_slot(struct migration *migration, const struct slot *slot)
{
    const struct entry *entry = &slot->entry;

    if (migration->options->follow) path_map_set(&migration->kept, entry->path, slot->finding == FOUND_KEPT);
    if (migration->options->dry_run) migration->report.bytes += quota_bytes(migration, slot);
    if (slot->is_implied) return;
    if (slot->finding == FOUND_KEPT) report_kept(migration, entry);
    else report_finding(&migration->report, slot->finding, entry->path);
    if (migration->options->dry_run && slot->step == STEP_DELETE) path_map_set(&migration->removed, entry->path, 1);
    /* A queue's entry without a copy gets its place from the next pass, which knows the order. */
    if (!migration->options->follow || slot->is_outdated || (needs_name(slot) && slot->step != STEP_PUT)) return;
    double due = entry->expires_at > 0 ? fmax(1, entry->expires_at - reread_lead_seconds) : 0;
    path_map_set(&migration->rereads, entry->path, (uint64_t)(due * 1000));
}

static etcd_status apply_batch(struct migration *migration, struct batch *batch, etcd_error **error)
{
    etcd_status status = read_batch(migration, batch, error);

    if (status != ETCD_OK) return status;
    if (migration->options->verify) verify_batch(migration, batch);
    else decide_batch(migration, batch);
    if (!migration->options->dry_run) status = write_batch(migration, batch, error);
    for (size_t i = 0; status == ETCD_OK && i < batch->count; i++) finish_slot(migration, &batch->slots[i]);
    return status;
}

static enum finding exceeded_limit(const etcd_error *error)
{
    switch (etcd_error_api_code(error)) {
    case ETCD_API_TOO_MANY_OPS: return FOUND_TOO_DEEP;
    case ETCD_API_REQUEST_TOO_LARGE: return FOUND_TOO_LARGE;
    case ETCD_API_NO_SPACE:
    case ETCD_API_TOO_MANY_REQUESTS: return FOUND_NOTHING;
    /* Far above etcd's limit, gRPC itself refuses the request. */
    default: return etcd_error_grpc_code(error) == GRPC_RESOURCE_EXHAUSTED ? FOUND_TOO_LARGE : FOUND_NOTHING;
    }
}

/* Deals with one or more of the first entries, and returns their number. */
static size_t apply_some(struct migration *migration, struct entry *entries, size_t count)
{
    for (int failures = 0;;) {
        struct batch batch = {0};
        etcd_error *error = NULL;

        if (!migration->options->dry_run) reread_entries(migration, entries, count);
        size_t taken = fill_batch(&batch, entries, count);
        etcd_status status = apply_batch(migration, &batch, &error);
        free_batch(&batch);

        enum finding limit = exceeded_limit(error);
        if (limit == FOUND_NOTHING && status != ETCD_ERR_CONDITION) {
            if (must_repeat(migration, AT_DESTINATION, status, &error, &failures)) continue;
            return taken;
        }
        etcd_error_free(error);
        if (limit != FOUND_NOTHING && taken == 1) {
            report_finding(&migration->report, limit, entries->path);
            return 1;
        }
        /* A smaller batch is also less likely to meet another writer. */
        count = (taken + 1) / 2;
    }
}

void apply_pending(struct migration *migration)
{
    for (size_t done = 0; done < migration->pending_count;) {
        size_t left = migration->pending_count - done;
        done += apply_some(migration, migration->pending + done, left < MAX_SLOTS ? left : MAX_SLOTS);
    }
    for (size_t i = 0; i < migration->pending_count; i++) free_entry(&migration->pending[i]);
    migration->pending_count = migration->pending_bytes = 0;
}

void submit_entry(struct migration *migration, struct entry entry)
{
    migration->pending[migration->pending_count++] = entry;
    migration->pending_bytes += entry.value_length;
    if (migration->pending_count == MAX_PENDING || migration->pending_bytes > MAX_PENDING_BYTES) apply_pending(migration);
}

void apply_due_rereads(struct migration *migration)
{
    const struct path_map *rereads = &migration->rereads;
    double now = now_seconds();
    struct entry *due = NULL;
    size_t count = 0;

    if (now < migration->next_reread_at) return;
    /* They are collected first, because applying them changes the map. */
    for (size_t i = 0; i < rereads->bucket_count; i++) {
        for (const struct path_item *item = rereads->buckets[i].first; item; item = item->next) {
            if ((double)item->number > now * 1000) continue;
            due = with_room(due, count, sizeof *due);
            due[count++] = (struct entry){.path = text_printf("%s", item->path), .is_unread = true};
        }
    }
    for (size_t i = 0; i < count; i++) submit_entry(migration, due[i]);
    free(due);
    apply_pending(migration);
    migration->next_reread_at = now_seconds() + reread_interval_seconds;
}
