#include "inheritance.h"

#include "../ctl/text.h"
#include "directory.h"
#include "lease_id.h"
#include "leases.h"
#include "memory.h"
#include "retry.h"

#include <stdlib.h>
#include <string.h>

int64_t carried_above(const struct migration *migration, const char *path)
{
    char *above = copy_of(path, strlen(path));
    uint64_t seconds = 0;

    for (size_t length = parent_length(above); length > 0 && seconds == 0; length = parent_length(above)) {
        above[length] = '\0';
        seconds = path_map_get(&migration->carried, above);
    }
    free(above);
    return (int64_t)seconds;
}

static const etcd_kv *nearest_marker(const struct slot *slot)
{
    const struct slot *above = is_directory(slot->entry.path) ? slot : slot->parent;

    while (above && !above->copy) above = above->parent;
    return above ? above->copy : NULL;
}

/* One request serves all slots of a directory. */
static etcd_status read_lease(const struct migration *migration, struct batch *batch, int64_t lease, etcd_error **error)
{
    etcd_lease_info *info = NULL;
    etcd_status status = etcd_lease_get(migration->destination, NULL, lease, 0, &info, error);

    for (struct slot *slot = batch->slots; slot < batch->slots + batch->count; slot++) {
        if (slot->inheritance.lease != lease) continue;
        slot->inheritance.granted_seconds = etcd_lease_info_granted_ttl_ms(info) / 1000;
        slot->inheritance.seconds_left = etcd_lease_info_ttl_ms(info) / 1000;
    }
    etcd_lease_info_free(info);
    return status;
}

etcd_status read_inheritance(const struct migration *migration, struct batch *batch, etcd_error **error)
{
    struct slot *end = batch->slots + batch->count;
    size_t root_length = strlen(migration->root);
    etcd_status status = ETCD_OK;

    for (struct slot *slot = batch->slots; slot < end; slot++) {
        const etcd_kv *marker = nearest_marker(slot);
        size_t length = expiring_length(marker);
        if (length > root_length) slot->inheritance = (struct inheritance){.lease = etcd_kv_lease(marker), .path_length = length - root_length};
        /* A dry run has not given the directory its lease. */
        if (migration->options->dry_run) slot->inheritance.granted_seconds = carried_above(migration, slot->entry.path);
    }
    for (struct slot *slot = batch->slots; slot < end && status == ETCD_OK; slot++) {
        bool is_unknown = slot->inheritance.lease && slot->inheritance.granted_seconds == 0;
        bool has_ttl = slot->entry.expires_at > 0 && !is_directory(slot->entry.path);
        if (is_unknown && has_ttl && !migration->options->verify) status = read_lease(migration, batch, slot->inheritance.lease, error);
    }
    return status;
}

bool gets_own_lease(const struct migration *migration, const struct slot *slot)
{
    if (slot->entry.expires_at <= 0 || is_directory(slot->entry.path)) return false;
    if (slot->inheritance.granted_seconds == 0) return true;
    return fits_into(migration, lease_seconds(migration, &slot->entry), slot->inheritance.granted_seconds);
}

bool would_expire(const struct migration *migration, const struct slot *slot)
{
    int64_t lease = slot->inheritance.lease;

    if (!lease || migration->source_wins || etcd_kv_lease(slot->copy) == lease) return false;
    return carried_above(migration, slot->entry.path) == 0;
}

static bool would_end_first(const struct migration *migration, const struct slot *slot)
{
    return slot->lease && slot->inheritance.lease && lease_seconds(migration, &slot->entry) >= slot->inheritance.seconds_left;
}

static etcd_status renew(const struct migration *migration, const struct slot *slot, etcd_error **error)
{
    char *path = copy_of(slot->entry.path, slot->inheritance.path_length);
    struct directory directory;
    etcd_status status = read_directory(migration, path, &directory, error);

    if (status == ETCD_OK && directory.lease != slot->inheritance.lease) status = ETCD_ERR_CONDITION;
    if (status == ETCD_OK) status = renew_directory(migration, &directory, error);
    free_directory(&directory);
    free(path);
    return status;
}

etcd_status outlast_files(const struct migration *migration, const struct batch *batch, etcd_error **error)
{
    etcd_status status = ETCD_OK;
    int64_t renewed = 0;

    for (const struct slot *slot = batch->slots; slot < batch->slots + batch->count && status == ETCD_OK; slot++) {
        if (slot->inheritance.lease == renewed || !would_end_first(migration, slot)) continue;
        renewed = slot->inheritance.lease;
        status = renew(migration, slot, error);
    }
    return status;
}

bool has_expiring_marker(const struct migration *migration, const char *directory)
{
    char *marker = text_printf("%s%s", migration->root, directory);
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;
    for (int failures = 0;;) {
        etcd_status status = etcd_kv_get(migration->destination, NULL, marker, ETCD_STRLEN, NULL, &response, &error);
        /* A user who is limited to a directory below the root may not read the root's marker. Each copy needs all others above it. */
        if (etcd_error_api_code(error) == ETCD_API_PERMISSION_DENIED) break;
        if (!must_repeat(migration, AT_DESTINATION, status, &error, &failures)) break;
    }

    bool is_expiring = expiring_length(etcd_kv_response_get(response, 0)) > 0;
    etcd_error_free(error);
    etcd_kv_response_free(response);
    free(marker);
    return is_expiring;
}

bool has_expiring_root(const struct migration *migration)
{
    return *migration->root && has_expiring_marker(migration, "/");
}
