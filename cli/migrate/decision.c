#include "decision.h"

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
    return (slot->entry.expires_at > 0) == (etcd_kv_lease(slot->copy) != 0);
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

static void decide_directory(const struct migration *migration, struct slot *slot)
{
    if (is_blocked(migration, slot)) choose(slot, STEP_NONE, FOUND_CONFLICT);
    else if (slot->copy && !slot->obstacle) choose(slot, STEP_NONE, FOUND_SAME);
    else if (slot->stored_record && !migration->source_wins) choose(slot, STEP_NONE, FOUND_NEWER);
    else choose(slot, STEP_PUT, FOUND_COPIED);
}

static void decide_file(const struct migration *migration, struct slot *slot)
{
    const struct entry *entry = &slot->entry;
    bool has_new_value = !slot->stored_record || slot->record.value_hash != hash_of(entry->value, entry->value_length);
    bool was_written = has_new_value || slot->record.modified_index != entry->modified_index;
    /* --force also replaces an equal key of somebody else, because only a copy follows the source's later changes. */
    bool is_same = has_same_value(slot) && (is_untouched(slot) ? !was_written : agrees_on_ttl(slot) && !migration->source_wins);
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
    else if (migration->options->dry_run && entry->value_length > USUAL_MAX_VALUE_BYTES) choose(slot, STEP_NONE, FOUND_TOO_LARGE);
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
        if (slot->entry.exists && is_directory(slot->entry.path)) decide_directory(migration, slot);
    for (struct slot *slot = batch->slots; slot < end; slot++) {
        slot->is_outdated = is_outdated(migration, slot);
        if (slot->is_outdated) continue;
        if (!slot->entry.exists) decide_removal(migration, slot);
        else if (!is_directory(slot->entry.path)) decide_file(migration, slot);
    }
    for (struct slot *slot = batch->slots; slot < end; slot++) {
        if (slot->step != STEP_PUT) continue;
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

static enum finding difference(struct migration *migration, const struct slot *slot)
{
    if (!slot->copy) return FOUND_ONLY_V2;
    if (is_directory(slot->entry.path)) return FOUND_SAME;
    if (!has_same_value(slot)) return FOUND_OTHER_VALUE;
    if (!agrees_on_ttl(slot)) return FOUND_OTHER_TTL;
    return keeps_order(migration, slot) ? FOUND_SAME : FOUND_OTHER_ORDER;
}

void verify_batch(struct migration *migration, struct batch *batch)
{
    for (struct slot *slot = batch->slots; slot < batch->slots + batch->count; slot++) {
        if (is_guarded(slot)) slot->finding = FOUND_KEPT;
        /* The listing lacks such a path, so its copy is not expected. */
        if (slot->entry.guard.top_length > 0) continue;
        /* Any other entry that does not exist has expired since the listing, and its copy may last a moment longer. */
        if (slot->entry.exists) slot->finding = difference(migration, slot);
        if (!slot->copy) continue;

        char *path = copy_path(slot);
        path_map_set(&migration->expected, path, 1);
        free(path);
    }
}
