#include "decision.h"

#include "inheritance.h"
#include "lease_id.h"
#include "rewrite.h"

#include <stdlib.h>
#include <time.h>

/* etcd does not tell its --max-request-bytes, so a dry run assumes the default, less the rest of the request. */
enum { USUAL_MAX_VALUE_BYTES = 1536 * 1024 - 512 };

static void choose(struct slot *slot, enum step step, enum finding finding)
{
    slot->step = step;
    slot->finding = finding;
}

static bool agrees_on_ttl(const struct slot *slot)
{
    return (slot->entry.expires_at > 0) == (own_lease(slot->copy) != 0);
}

static bool is_blocked(const struct migration *migration, const struct slot *slot)
{
    if (migration->source_wins) return false;
    if (slot->parent && slot->parent->finding == FOUND_CONFLICT) return true;
    if (!slot->obstacle) return false;

    char *other = other_kind_path(slot);
    bool would_be_gone = path_map_get(&migration->removed, other) != 0;
    free(other);
    return !would_be_gone;
}

static bool is_guarded(const struct slot *slot)
{
    return slot->copy && slot->stored_record && slot->record.modified_index < slot->entry.guard.before_index;
}

static void decide_removal(const struct migration *migration, struct slot *slot)
{
    /* Watchers would take the delete of a marker for that of all keys in the directory. A dry run has not emptied it. */
    bool has_contents = is_directory(slot->entry.path) && slot->obstacle && !migration->options->dry_run;

    if (is_guarded(slot) && !migration->source_wins) choose(slot, STEP_NONE, FOUND_KEPT);
    else if (!slot->stored_record || has_contents) choose(slot, STEP_NONE, FOUND_NOTHING);
    else if (!slot->copy) choose(slot, STEP_DELETE_RECORD, FOUND_NOTHING);
    else if (is_untouched(slot) || migration->source_wins) choose(slot, STEP_DELETE, FOUND_DELETED);
    else choose(slot, STEP_NONE, FOUND_NEWER);
}

/* --no-markers also removes those of earlier runs, except above its paths, where they serve other programs too. */
static void decide_without_marker(struct slot *slot)
{
    if (slot->is_implied || !slot->stored_record) return;
    if (!slot->copy) choose(slot, STEP_DELETE_RECORD, FOUND_NOTHING);
    else if (slot->inheritance.lease) choose(slot, STEP_NONE, FOUND_WOULD_EXPIRE);
    else if (is_untouched(slot)) choose(slot, STEP_DELETE, FOUND_DELETED);
    else choose(slot, STEP_NONE, FOUND_NEWER);
}

/* An earlier run has given the copy a TTL, and this one would not renew it. */
static bool is_left_to_expire(const struct migration *migration, const struct slot *slot)
{
    if (migration->options->directory_ttls || migration->source_wins) return false;
    return own_lease(slot->copy) && path_map_get(&migration->expiring, slot->entry.path);
}

static void decide_directory(const struct migration *migration, struct slot *slot)
{
    if (is_blocked(migration, slot)) choose(slot, STEP_NONE, FOUND_CONFLICT);
    else if (migration->options->no_markers) decide_without_marker(slot);
    else if (is_left_to_expire(migration, slot)) choose(slot, STEP_NONE, FOUND_WOULD_EXPIRE);
    else if (slot->copy && !slot->obstacle) choose(slot, STEP_NONE, FOUND_SAME);
    else if (slot->stored_record && !migration->source_wins) choose(slot, STEP_NONE, FOUND_NEWER);
    else choose(slot, STEP_PUT, FOUND_COPIED);

    if (slot->step == STEP_PUT && would_expire(migration, slot)) choose(slot, STEP_NONE, FOUND_WOULD_EXPIRE);
}

static void decide_file(const struct migration *migration, struct slot *slot)
{
    const struct entry *entry = &slot->entry;
    bool has_new_value = !slot->stored_record || slot->record.value_hash != hash_of(entry->value, entry->value_length);
    bool was_written = has_new_value || slot->record.modified_index != entry->modified_index;
    /* A copy that had to share its directory's TTL gets its own as soon as it can. */
    bool is_current = !was_written && (own_lease(slot->copy) || !gets_own_lease(migration, slot));
    /* --force also replaces an equal key of somebody else, because only a copy follows the source's later changes. */
    bool is_same = has_same_value(slot) && (is_untouched(slot) ? is_current : agrees_on_ttl(slot) && !migration->source_wins);
    bool is_free = !slot->copy && !slot->stored_record;
    bool has_expired = !slot->copy && was_written && slot->record.lasts_until != 0 && (uint64_t)time(NULL) >= slot->record.lasts_until;
    /* A program may refresh its key, switch, and delete it. Unless that refresh is recorded, the delete would later look like an expiry. */
    enum step leave = slot->stored_record && was_written ? STEP_PUT_RECORD : STEP_NONE;

    if (is_same) choose(slot, leave, FOUND_SAME);
    else if (is_free || is_untouched(slot) || has_expired || migration->source_wins) choose(slot, STEP_PUT, FOUND_COPIED);
    else if (has_new_value) choose(slot, STEP_NONE, FOUND_CONFLICT);
    else choose(slot, leave, FOUND_NEWER);

    if (slot->step != STEP_PUT) return;
    if (is_blocked(migration, slot)) choose(slot, STEP_NONE, FOUND_CONFLICT);
    else if (would_expire(migration, slot)) choose(slot, STEP_NONE, FOUND_WOULD_EXPIRE);
    else if (migration->options->dry_run && entry->value_length > USUAL_MAX_VALUE_BYTES) choose(slot, STEP_NONE, FOUND_TOO_LARGE);
}

static bool has_vanished(const struct migration *migration, const struct slot *slot)
{
    for (const struct slot *above = slot->parent; above; above = above->parent)
        if (path_map_get(&migration->vanished, above->entry.path) > slot->entry.as_of_index) return true;
    return false;
}

/* Reading a TTL again can overtake events. An index that the source has not reached is from before it was restored. */
static bool is_outdated(const struct migration *migration, const struct slot *slot)
{
    return slot->entry.as_of_index < slot->record.modified_index && slot->record.modified_index <= migration->source_index;
}

void decide_batch(struct migration *migration, struct batch *batch)
{
    struct slot *end = batch->slots + batch->count;

    for (struct slot *slot = batch->slots; slot < end; slot++)
        if (slot->entry.exists && is_directory(slot->entry.path) && !has_vanished(migration, slot)) decide_directory(migration, slot);
    for (struct slot *slot = batch->slots; slot < end; slot++) {
        slot->is_outdated = is_outdated(migration, slot) || has_vanished(migration, slot);
        if (slot->is_outdated) continue;
        if (!slot->entry.exists) decide_removal(migration, slot);
        else if (!is_directory(slot->entry.path)) decide_file(migration, slot);
    }
    for (struct slot *slot = batch->slots; slot < end; slot++) {
        if (slot->step != STEP_PUT || migration->options->no_markers) continue;
        if (slot->parent && needs_name(slot)) slot->parent->new_names++;
        for (struct slot *above = slot->parent; above; above = above->parent)
            if (!above->copy) choose(above, STEP_PUT, FOUND_COPIED);
    }
}

static bool keeps_order(struct migration *migration, const struct slot *slot)
{
    if (!slot->record.name || !slot->parent) return true;

    uint64_t last = path_map_get(&migration->last_names, slot->parent->entry.path);
    path_map_set(&migration->last_names, slot->parent->entry.path, slot->record.name);
    return last < slot->record.name;
}

static enum finding directory_difference(const struct slot *slot)
{
    bool has_ttl = expiring_length(slot->copy) > 0 && own_lease(slot->copy);

    if (!slot->entry.expiration) return has_ttl ? FOUND_OTHER_TTL : FOUND_SAME;
    if (has_ttl) return FOUND_SAME;
    if (slot->inheritance.lease) return FOUND_NESTED_TTL;
    return slot->entry.key_count > MAX_MOVED_KEYS ? FOUND_TOO_MANY_KEYS : FOUND_OTHER_TTL;
}

static enum finding ttl_difference(const struct slot *slot)
{
    int64_t lease = etcd_kv_lease(slot->copy);

    if (slot->inheritance.lease && !lease) return FOUND_OTHER_TTL;
    if (agrees_on_ttl(slot)) return FOUND_NOTHING;
    return lease && lease == slot->inheritance.lease ? FOUND_LONGER_TTL : FOUND_OTHER_TTL;
}

static enum finding difference(struct migration *migration, const struct slot *slot)
{
    if (!slot->copy) return FOUND_ONLY_V2;
    if (is_directory(slot->entry.path)) return directory_difference(slot);
    if (!has_same_value(slot)) return FOUND_OTHER_VALUE;

    enum finding of_ttl = ttl_difference(slot);
    if (of_ttl == FOUND_OTHER_TTL) return of_ttl;
    if (!keeps_order(migration, slot)) return FOUND_OTHER_ORDER;
    return of_ttl == FOUND_NOTHING ? FOUND_SAME : of_ttl;
}

void verify_batch(struct migration *migration, struct batch *batch)
{
    for (struct slot *slot = batch->slots; slot < batch->slots + batch->count; slot++) {
        if (is_guarded(slot)) slot->finding = FOUND_KEPT;
        /* The listing lacks such a path, so its copy is not expected. */
        if (slot->entry.guard.top_length > 0) continue;
        if (migration->options->no_markers && is_directory(slot->entry.path)) continue;
        /* Any other entry that does not exist has expired since the listing, and its copy may last a moment longer. */
        if (slot->entry.exists && !has_vanished(migration, slot)) slot->finding = difference(migration, slot);
        if (!slot->copy) continue;

        char *path = copy_path(slot);
        path_map_set(&migration->expected, path, 1);
        free(path);
    }
}
