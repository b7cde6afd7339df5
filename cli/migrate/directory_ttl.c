#include "directory_ttl.h"

#include "inheritance.h"
#include "lapse.h"
#include "lease_id.h"
#include "leases.h"
#include "retry.h"
#include "rewrite.h"
#include "tree_move.h"

/* The source rounds what is left up, and the destination rounds it down. */
enum { ROUNDING_SECONDS = 3 };

/* Programs that write over v3 this often have switched. */
enum { MAX_LOST_TRIES = 32 };

struct outcome {
    enum finding finding;
    int64_t carried_seconds; /* not 0 if the copy has a TTL that follows the source */
    bool is_done;
};

/* v2 shows the full TTL only in an event, and otherwise what is left. A renewal in place spares watchers an event for each key, so a
 * refreshed directory keeps a lease that is up to twice as long as it needs. */
static bool is_too_long(const struct directory *directory, const struct entry *entry, int64_t seconds)
{
    if (directory->granted_seconds <= seconds || was_renewed_by_others(directory)) return false;
    return entry->full_ttl > 0 || entry->expiration < directory->record.expiration || directory->granted_seconds > 2 * seconds;
}

static etcd_status keep_lease(const struct migration *migration, struct directory *directory, int64_t seconds, etcd_error **error)
{
    if (migration->options->dry_run) return ETCD_OK;
    if (directory->seconds_left < seconds) return renew_directory(migration, directory, error);
    return save_ttl_record(migration, directory, error);
}

static etcd_status drop_ttl(const struct migration *migration, const struct directory *directory, struct outcome *outcome, etcd_error **error)
{
    if (!directory->lease) return ETCD_OK;
    if (!migration->options->dry_run) return remove_ttl(migration, directory, &outcome->is_done, error);
    outcome->carried_seconds = INT64_MAX;
    return ETCD_OK;
}

static etcd_status set_ttl(struct migration *migration, struct directory *directory, const struct entry *entry, struct outcome *outcome,
                           etcd_error **error)
{
    int64_t seconds = lease_seconds(migration, entry);
    bool has_changed = entry->expiration != directory->record.expiration || has_foreign_ttl(directory);
    bool is_long_enough = directory->lease && directory->granted_seconds >= seconds;
    bool must_move = !is_long_enough || (has_changed && is_too_long(directory, entry, seconds));

    outcome->carried_seconds = directory->granted_seconds;
    if (directory->lease && !has_changed && directory->seconds_left + ROUNDING_SECONDS >= seconds) return ETCD_OK;
    directory->record.lease = directory->lease;
    directory->record.expiration = entry->expiration;
    if (!must_move) return keep_lease(migration, directory, seconds, error);

    etcd_status status = give_ttl(migration, directory, entry, seconds, &outcome->finding, error);
    if (status != ETCD_OK) return status;
    if (outcome->finding == FOUND_NOTHING) {
        outcome->carried_seconds = seconds;
        return ETCD_OK;
    }
    if (is_long_enough) return keep_lease(migration, directory, seconds, error);
    outcome->carried_seconds = 0;
    return drop_ttl(migration, directory, outcome, error);
}

static etcd_status settle_missing_copy(struct migration *migration, struct directory *directory, const struct entry *entry, etcd_error **error)
{
    /* It has expired a moment ago. Only the record as it is shows that to the next pass. */
    if (has_lapsed(directory, entry)) {
        report_finding(&migration->report, FOUND_LAPSED, entry->path);
        return ETCD_OK;
    }
    /* It has been deleted over v3. Unless a refresh before that is recorded, the delete would later look like an expiry. */
    if (!directory->record.lease || directory->record.expiration == entry->expiration) return ETCD_OK;
    directory->record.expiration = entry->expiration;
    return save_ttl_record(migration, directory, error);
}

static bool is_inside_another(const struct migration *migration, const struct directory *directory)
{
    if (migration->options->dry_run && carried_above(migration, directory->path) > 0) return true;
    return expiring_length(directory->marker) > 0 && !directory->lease;
}

/* --force takes over a TTL of the keys API, but not the lease of a v3 program. */
static bool belongs_to_others(const struct migration *migration, const struct directory *directory)
{
    return has_foreign_ttl(directory) && (!migration->source_wins || own_lease(directory->marker) != directory->lease);
}

static etcd_status carry_once(struct migration *migration, struct directory *directory, const struct entry *entry, struct outcome *outcome,
                              etcd_error **error)
{
    if (!directory->marker && !migration->options->dry_run) return settle_missing_copy(migration, directory, entry, error);
    if (belongs_to_others(migration, directory)) {
        outcome->finding = FOUND_NEWER;
        return ETCD_OK;
    }
    if (!entry->expiration) return drop_ttl(migration, directory, outcome, error);
    if (is_inside_another(migration, directory)) {
        outcome->finding = FOUND_NESTED_TTL;
        return ETCD_OK;
    }
    /* The keys API could not give such a directory another TTL, so its program could not keep it alive. */
    if (entry->key_count > MAX_MOVED_KEYS || directory->key_count > MAX_MOVED_KEYS) {
        outcome->finding = FOUND_TOO_MANY_KEYS;
        return drop_ttl(migration, directory, outcome, error);
    }
    return set_ttl(migration, directory, entry, outcome, error);
}

/* The copy may have less time left than the source, so it is renewed, and a follower tries again at once. */
static struct outcome postpone(struct migration *migration, const char *path)
{
    const uint64_t at_once = 1;
    struct outcome outcome = {.finding = FOUND_BUSY};
    struct directory directory;
    etcd_error *error = NULL;
    etcd_status status = read_directory(migration, path, &directory, &error);

    if (status == ETCD_OK && directory.lease && !has_foreign_ttl(&directory)) {
        status = renew_directory(migration, &directory, &error);
        if (status == ETCD_OK && migration->options->follow) outcome.carried_seconds = directory.granted_seconds;
    }
    if (migration->options->follow) path_map_set(&migration->rereads, path, at_once);
    etcd_error_free(error);
    free_directory(&directory);
    return outcome;
}

void carry_ttl(struct migration *migration, const struct entry *entry)
{
    struct outcome outcome = {0};
    int failures = 0;
    int lost_tries = 0;

    path_map_set(&migration->expiring, entry->path, 1);
    while (!outcome.is_done && lost_tries < MAX_LOST_TRIES) {
        struct directory directory;
        etcd_error *error = NULL;
        etcd_status status = read_directory(migration, entry->path, &directory, &error);

        outcome = (struct outcome){.is_done = true};
        if (status == ETCD_OK) status = carry_once(migration, &directory, entry, &outcome, &error);
        free_directory(&directory);
        lost_tries += status == ETCD_ERR_CONDITION;
        if (status == ETCD_ERR_CONDITION || must_repeat(migration, AT_DESTINATION, status, &error, &failures)) outcome.is_done = false;
    }
    if (!outcome.is_done) outcome = postpone(migration, entry->path);
    path_map_set(&migration->carried, entry->path, (uint64_t)outcome.carried_seconds);
    report_finding(&migration->report, outcome.finding, entry->path);
}
