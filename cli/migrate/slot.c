#include "slot.h"

#include "../ctl/text.h"
#include "memory.h"

#include <stdlib.h>
#include <string.h>

enum { MAX_BATCH_BYTES = 512 * 1024 };

bool needs_name(const struct slot *slot)
{
    return slot->entry.exists && slot->entry.is_in_order && !slot->stored_record;
}

bool has_same_value(const struct slot *slot)
{
    size_t length = 0;
    const char *value = etcd_kv_value(slot->copy, &length);

    return slot->copy && length == slot->entry.value_length && (length == 0 || memcmp(value, slot->entry.value, length) == 0);
}

bool is_untouched(const struct slot *slot)
{
    if (!slot->copy || !slot->stored_record) return false;
    /* Each in-order create puts the marker again, which does not change the directory. */
    int64_t revision = is_directory(slot->entry.path) ? etcd_kv_create_revision(slot->copy) : etcd_kv_mod_revision(slot->copy);
    return revision == etcd_kv_mod_revision(slot->stored_record);
}

char *copy_path(const struct slot *slot)
{
    return slot->record.name ? with_in_order_name(slot->entry.path, slot->record.name) : copy_of(slot->entry.path, strlen(slot->entry.path));
}

char *other_kind_path(const struct slot *slot)
{
    char *path = copy_path(slot), *other = is_directory(path) ? copy_of(path, strlen(path) - 1) : text_printf("%s/", path);

    free(path);
    return other;
}

static struct slot *find_slot(struct batch *batch, const char *path, size_t length)
{
    for (struct slot *slot = batch->slots; slot < batch->slots + batch->count; slot++)
        if (strncmp(slot->entry.path, path, length) == 0 && slot->entry.path[length] == '\0') return slot;
    return NULL;
}

/* Whether the first `length` bytes of the path are a directory that needs a slot. The root has a marker only as a queue. */
static bool is_ancestor(const struct entry *entry, size_t length)
{
    if (!entry->exists || entry->path[length - 1] != '/') return false;
    return length > 1 || (entry->is_in_order && depth_of(entry->path) == 1);
}

/* Whether what is decided for one of the two depends on the other having been written. */
static bool excludes(const struct entry *upper, const struct entry *lower)
{
    size_t length = strlen(upper->path);

    if (is_directory(upper->path) && !upper->exists) return strncmp(upper->path, lower->path, length - 1) == 0;
    return strncmp(upper->path, lower->path, length) == 0 && lower->path[length] == '/';
}

static bool fits(struct batch *batch, const struct entry *entry)
{
    size_t slots = batch->count + 1, bytes = entry->value_length;

    for (size_t i = 0; i < batch->count; i++) {
        const struct entry *other = &batch->slots[i].entry;
        if (excludes(other, entry) || excludes(entry, other)) return false;
        bytes += other->value_length;
    }
    for (size_t length = 1; entry->path[length]; length++) slots += is_ancestor(entry, length) && !find_slot(batch, entry->path, length);
    return slots <= MAX_SLOTS && bytes <= MAX_BATCH_BYTES;
}

static struct slot *slot_for(struct batch *batch, const struct entry *entry, size_t length, struct slot *parent)
{
    struct slot *slot = find_slot(batch, entry->path, length);

    if (!slot) {
        slot = &batch->slots[batch->count++];
        slot->entry = (struct entry){.path = copy_of(entry->path, length), .exists = true};
        slot->is_implied = true;
    }
    if (parent) slot->parent = parent;
    return slot;
}

static void add_entry(struct batch *batch, const struct entry *entry)
{
    struct slot *parent = NULL;

    for (size_t length = 1; entry->path[length]; length++)
        if (is_ancestor(entry, length)) parent = slot_for(batch, entry, length, parent);

    /* Of several changes of one key, only the latest is written. */
    struct slot *slot = slot_for(batch, entry, strlen(entry->path), parent);
    struct entry earlier = slot->entry;
    if (entry->as_of_index >= earlier.as_of_index) slot->entry = *entry;
    slot->entry.path = earlier.path;
    slot->entry.is_in_order = earlier.is_in_order || (entry->exists && entry->is_in_order);
    slot->is_implied = false;
}

size_t fill_batch(struct batch *batch, const struct entry *entries, size_t count)
{
    size_t taken = 0;

    while (taken < count && (taken == 0 || fits(batch, &entries[taken]))) add_entry(batch, &entries[taken++]);
    return taken;
}

void free_batch(struct batch *batch)
{
    for (size_t i = 0; i < batch->count; i++) free(batch->slots[i].entry.path);
    etcd_kv_response_free(batch->state);
}
