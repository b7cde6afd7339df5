#include "batch.h"

#include "../ctl/text.h"
#include "../ctl/timing.h"
#include "decision.h"
#include "directory_ttl.h"
#include "inheritance.h"
#include "lapse.h"
#include "lease_id.h"
#include "memory.h"
#include "quota.h"
#include "retry.h"
#include "source.h"
#include "transaction.h"

#include <math.h>
#include <stdlib.h>

enum { MAX_PENDING_BYTES = 4 * 1024 * 1024 };
static const double reread_lead_seconds = 3, reread_interval_seconds = 1;

static void report_kept(struct migration *migration, const struct entry *entry)
{
    char *top = copy_of(entry->path, entry->guard.top_length);

    report_finding(&migration->report, FOUND_KEPT, top);
    free(top);
}

/* Whether the copy of a file with a TTL has only that of its directory. */
static bool lacks_own_ttl(const struct migration *migration, const struct slot *slot)
{
    if (slot->entry.expires_at <= 0 || is_directory(slot->entry.path) || migration->options->verify) return false;
    if (slot->step == STEP_PUT) return migration->options->dry_run ? !gets_own_lease(migration, slot) : !slot->lease;
    return slot->finding == FOUND_SAME && !own_lease(slot->copy);
}

static void finish_slot(struct migration *migration, const struct slot *slot)
{
    const struct entry *entry = &slot->entry;

    path_map_set(&migration->kept, entry->path, slot->finding == FOUND_KEPT);
    if (migration->options->dry_run) migration->report.bytes += quota_bytes(migration, slot);
    if (slot->is_implied) return;
    if (!entry->exists && is_directory(entry->path)) path_map_set(&migration->carried, entry->path, 0);
    if (slot->finding == FOUND_KEPT) report_kept(migration, entry);
    else report_finding(&migration->report, slot->finding, entry->path);
    if (lacks_own_ttl(migration, slot)) report_finding(&migration->report, FOUND_LONGER_TTL, entry->path);
    if (migration->options->dry_run && slot->step == STEP_DELETE) path_map_set(&migration->removed, entry->path, 1);
    /* A queue's entry without a copy gets its place from the next pass, which knows the order. */
    if (!migration->options->follow || slot->is_outdated || (needs_name(slot) && slot->step != STEP_PUT)) return;
    double due = entry->expires_at > 0 ? fmax(1, entry->expires_at - reread_lead_seconds) : 0;
    path_map_set(&migration->rereads, entry->path, (uint64_t)(due * 1000));
}

/* Returns false if the directory has gone. Its keys may still be waiting, and must not make it again, because it would then never expire. */
static bool is_still_there(struct migration *migration, struct entry *directory)
{
    reread_directory(migration, directory);
    if (directory->exists) return true;
    path_map_set(&migration->vanished, directory->path, directory->as_of_index);
    path_map_set(&migration->rereads, directory->path, 0);
    return false;
}

/* The copy of a directory that had a TTL is gone, and a key would make it again, or would pass for deleted with it.
 * Returns whether the batch has to be decided anew. */
static bool settle_expired_directory(struct migration *migration, const struct batch *batch)
{
    for (const struct slot *slot = batch->slots; slot < batch->slots + batch->count; slot++) {
        bool is_needed = slot->step == STEP_PUT || (slot->is_implied && slot->finding == FOUND_NEWER);
        if (!is_needed || slot->copy || !slot->stored_record || !path_map_get(&migration->expiring, slot->entry.path)) continue;

        struct entry directory = {.path = text_printf("%s", slot->entry.path), .is_unread = true};
        path_map_set(&migration->expiring, directory.path, 0);
        if (is_still_there(migration, &directory) && forget_lapsed(migration, &directory))
            report_finding(&migration->report, FOUND_LAPSED, directory.path);
        free_entry(&directory);
        return true;
    }
    return false;
}

static etcd_status apply_batch(struct migration *migration, struct batch *batch, etcd_error **error)
{
    etcd_status status = read_batch(migration, batch, error);

    if (status == ETCD_OK) status = read_inheritance(migration, batch, error);
    if (status != ETCD_OK) return status;
    if (migration->options->verify) verify_batch(migration, batch);
    else decide_batch(migration, batch);
    if (!migration->options->dry_run && settle_expired_directory(migration, batch)) return ETCD_ERR_CONDITION;
    if (!migration->options->dry_run) status = write_batch(migration, batch, error);
    for (size_t i = 0; status == ETCD_OK && i < batch->count; i++) finish_slot(migration, &batch->slots[i]);
    return status;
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

static void add_pending(struct migration *migration, struct entry entry)
{
    migration->pending[migration->pending_count++] = entry;
    migration->pending_bytes += entry.value_length;
    if (migration->pending_count == MAX_PENDING || migration->pending_bytes > MAX_PENDING_BYTES) apply_pending(migration);
}

static bool is_expiring_directory(const struct migration *migration, const struct entry *entry)
{
    if (!is_directory(entry->path)) return false;
    return entry->is_unread || entry->expires_at > 0 || (entry->exists && path_map_get(&migration->expiring, entry->path));
}

/* It is applied at once, because the keys that follow inherit its lease. */
static void apply_expiring_directory(struct migration *migration, struct entry entry)
{
    const struct options *options = migration->options;
    /* A listing goes on with the directory's keys, and those of a directory that has been made again come as events. */
    bool do_keys_follow = entry.is_listed || path_map_get(&migration->ended, entry.path);

    apply_pending(migration);
    if (is_still_there(migration, &entry)) {
        struct entry marker = entry;
        bool may_have_lapsed = path_map_get(&migration->expiring, entry.path) && !options->dry_run && !options->verify;
        if (may_have_lapsed && forget_lapsed(migration, &entry) && !do_keys_follow) report_finding(&migration->report, FOUND_LAPSED, entry.path);
        path_map_set(&migration->ended, entry.path, 0);
        marker.path = text_printf("%s", entry.path);
        marker.value = NULL;
        add_pending(migration, marker);
        apply_pending(migration);
        if (options->directory_ttls && !options->verify) carry_ttl(migration, &entry);
    }
    free_entry(&entry);
}

static bool ends_carried_ttl(const struct migration *migration, const struct entry *entry)
{
    if (!migration->options->follow || !migration->options->directory_ttls) return false;
    return !entry->exists && !entry->is_unread && path_map_get(&migration->expiring, entry->path);
}

void submit_entry(struct migration *migration, struct entry entry)
{
    if (ends_carried_ttl(migration, &entry)) path_map_set(&migration->ended, entry.path, 1);
    if (is_expiring_directory(migration, &entry)) apply_expiring_directory(migration, entry);
    else add_pending(migration, entry);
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
