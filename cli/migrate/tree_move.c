#include "tree_move.h"

#include "../failure.h"
#include "contents.h"
#include "lease_id.h"
#include "leases.h"
#include "path.h"
#include "retry.h"
#include "rewrite.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

struct plan {
    const struct migration *migration;
    const struct directory *directory;
    uint64_t created_index; /* of the source's directory */
    struct contents contents;
    bool *is_moved; /* for each member */
};

static bool is_top(const struct plan *plan, const struct member *member)
{
    return member->key_length == strlen(plan->directory->marker_key);
}

static bool shares_lease(const struct plan *plan, const struct member *member)
{
    return member->key && plan->directory->lease && member->lease == plan->directory->lease;
}

/* Begins with the keys that are on the directory's lease. The caller frees the plan, also after a failure. */
static etcd_status read_plan(struct plan *plan, etcd_error **error)
{
    etcd_status status = read_contents(plan->migration, plan->directory, &plan->contents, error);

    plan->is_moved = must_have(calloc(plan->contents.count + 1, sizeof *plan->is_moved));
    for (size_t i = 0; i < plan->contents.count; i++) plan->is_moved[i] = shares_lease(plan, &plan->contents.members[i]);
    return status;
}

static void free_plan(struct plan *plan)
{
    free_contents(&plan->contents);
    free(plan->is_moved);
}

static void put_again(struct rewrite *rewrite, const char *key, size_t key_length, int64_t lease)
{
    etcd_kv_put_options *how = must_have(etcd_kv_put_options_new());

    must(etcd_kv_put_options_set_ignore_value(how, 1), "migrate");
    if (lease) must(etcd_kv_put_options_set_lease(how, lease), "migrate");
    must(etcd_kv_txn_put(next_operation(rewrite), key, key_length, "", 0, how), "migrate");
    etcd_kv_put_options_free(how);
}

/* A file stays untouched only if its record gets the same revision. */
static void move_member(struct rewrite *rewrite, const struct member *member, int64_t lease)
{
    put_again(rewrite, member->key, member->key_length, lease);
    if (!member->is_untouched || is_marker(member)) return;

    struct record record = member->record;
    record.may_share_lease = true;
    char *text = record_text(&record);
    must(etcd_kv_txn_put(next_operation(rewrite), member->record_key, ETCD_STRLEN, text, ETCD_STRLEN, NULL), "migrate");
    free(text);
}

static etcd_status move_all(const struct plan *plan, const struct ttl_record *record, etcd_error **error)
{
    struct rewrite rewrite = begin_rewrite(plan->directory);

    for (size_t i = 0; i < plan->contents.count; i++)
        if (plan->is_moved[i]) move_member(&rewrite, &plan->contents.members[i], record->lease);
    write_ttl_record(next_operation(&rewrite), plan->directory->ttl_record_key, record);
    return finish_rewrite(plan->migration, &rewrite, error);
}

/* Whether the member is a copy whose source has gone with a directory, so that a program may have switched to it: see removals.h. */
static bool is_kept(const struct plan *plan, const struct member *member)
{
    const char *path = member->record_key + strlen(plan->migration->records);
    const char *below = path + strlen(plan->directory->path) - 1;

    if (path_map_get(&plan->migration->kept, path)) return true;
    /* No listing of the directory has dealt with a hidden key, so only its age tells. */
    return !is_listed_in("", below) && !is_marker(member) && member->record.modified_index < plan->created_index;
}

/* Why the key must not expire sooner than it does now, if there is a reason. */
static enum finding objection_of(const struct plan *plan, const struct member *member)
{
    bool may_expire = member->record.may_share_lease || member->record.lasts_until != 0;

    if (member->has_directory_lease && !shares_lease(plan, member)) return FOUND_NESTED_TTL;
    if (!member->is_untouched || !may_expire || is_kept(plan, member)) return FOUND_TTL_LEFT_OUT;
    return is_top(plan, member) || has_parent(&plan->contents, member) ? FOUND_NOTHING : FOUND_TTL_LEFT_OUT;
}

static enum finding objection(const struct plan *plan)
{
    for (size_t i = 0; i < plan->contents.count; i++) {
        const struct member *member = &plan->contents.members[i];
        enum finding finding = member->key ? objection_of(plan, member) : FOUND_NOTHING;
        if (finding != FOUND_NOTHING) return finding;
    }
    return FOUND_NOTHING;
}

/* Adds the plain keys, and the files whose own TTL is too long for the directory. */
static etcd_status add_other_keys(struct plan *plan, int64_t seconds, etcd_error **error)
{
    etcd_status status = ETCD_OK;

    for (size_t i = 0; i < plan->contents.count && status == ETCD_OK; i++) {
        const struct member *member = &plan->contents.members[i];
        etcd_lease_info *info = NULL;
        if (!member->key || plan->is_moved[i]) continue;
        if (member->lease) status = etcd_lease_get(plan->migration->destination, NULL, member->lease, 0, &info, error);
        plan->is_moved[i] = !member->lease || !fits_into(plan->migration, etcd_lease_info_granted_ttl_ms(info) / 1000, seconds);
        etcd_lease_info_free(info);
    }
    return status;
}

static void report_lost_ttls(struct migration *migration, const struct plan *plan)
{
    for (size_t i = 0; i < plan->contents.count; i++) {
        const struct member *member = &plan->contents.members[i];
        if (plan->is_moved[i] && member->lease && !member->has_directory_lease)
            report_finding(&migration->report, FOUND_LONGER_TTL, member->record_key + strlen(migration->records));
    }
}

static etcd_status move_to_new_lease(const struct plan *plan, int64_t seconds, etcd_error **error)
{
    etcd_client *destination = plan->migration->destination;
    struct ttl_record record = plan->directory->record;
    int64_t id = new_directory_lease_id(plan->directory->marker_key);
    int64_t granted_ms = 0;
    time_t started_at = time(NULL);
    etcd_status status = etcd_lease_grant(destination, NULL, seconds * 1000, id, &record.lease, &granted_ms, error);

    if (status != ETCD_OK) return status;
    record.lasts_until = (uint64_t)(started_at + granted_ms / 1000);
    status = move_all(plan, &record, error);
    /* Only a lease that has certainly got no key may be revoked. */
    if (status != ETCD_OK && etcd_error_outcome(*error) == ETCD_NOT_APPLIED) etcd_lease_revoke(destination, NULL, record.lease, NULL);
    return status;
}

/* Frees the error if it says so. */
static bool was_too_large(etcd_error **error)
{
    if (exceeded_limit(*error) == FOUND_NOTHING) return false;
    etcd_error_free(*error);
    *error = NULL;
    return true;
}

etcd_status give_ttl(struct migration *migration, struct directory *directory, const struct entry *entry, int64_t seconds,
                     enum finding *refusal, etcd_error **error)
{
    struct plan plan = {.migration = migration, .directory = directory, .created_index = entry->created_index};
    /* A longer TTL harms no key, whoever has written it. */
    bool is_longer = directory->lease && seconds >= directory->granted_seconds;
    etcd_status status = read_plan(&plan, error);

    if (status == ETCD_OK && !is_longer) *refusal = objection(&plan);
    if (status == ETCD_OK && *refusal == FOUND_NOTHING) {
        if (!is_longer) status = add_other_keys(&plan, seconds, error);
        if (status == ETCD_OK && !migration->options->dry_run) status = move_to_new_lease(&plan, seconds, error);
        if (status == ETCD_OK) report_lost_ttls(migration, &plan);
    }
    free_plan(&plan);
    if (!was_too_large(error)) return status;
    *refusal = FOUND_TOO_MANY_KEYS;
    return ETCD_OK;
}

static size_t count_below_top(const struct plan *plan)
{
    size_t count = 0;

    for (size_t i = 0; i < plan->contents.count; i++) count += plan->is_moved[i] && !is_top(plan, &plan->contents.members[i]);
    return count;
}

static etcd_status move_part(const struct plan *plan, size_t count, etcd_error **error)
{
    struct rewrite rewrite = begin_rewrite(plan->directory);

    for (size_t i = plan->contents.count; i-- > 0 && count > 0;) {
        if (!plan->is_moved[i] || is_top(plan, &plan->contents.members[i])) continue;
        move_member(&rewrite, &plan->contents.members[i], 0);
        count--;
    }
    return finish_rewrite(plan->migration, &rewrite, error);
}

etcd_status remove_ttl(const struct migration *migration, const struct directory *directory, bool *is_done, etcd_error **error)
{
    const struct ttl_record none = {0};
    struct plan plan = {.migration = migration, .directory = directory};
    etcd_status status = read_plan(&plan, error);
    size_t count = count_below_top(&plan);

    for (size_t limit = MAX_MOVED_KEYS; status == ETCD_OK; limit /= 2) {
        bool is_last = count <= limit;
        status = is_last ? move_all(&plan, &none, error) : move_part(&plan, limit, error);
        *is_done = is_last && status == ETCD_OK;
        if (limit == 1 || !was_too_large(error)) break;
        status = ETCD_OK;
    }
    free_plan(&plan);
    return status;
}
