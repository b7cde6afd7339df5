#include "pass.h"

#include "../failure.h"
#include "../progress.h"
#include "batch.h"
#include "inheritance.h"
#include "lapse.h"
#include "named.h"
#include "path.h"
#include "record.h"
#include "removals.h"
#include "retry.h"
#include "scan.h"
#include "source.h"
#include "ttl_record.h"

#include <stdlib.h>

static void submit_listing(struct migration *migration, const struct tree *tree, const struct listing *listing)
{
    for (size_t i = 0; i < listing->count; i++) {
        if (listing->items[i].is_refused) continue;
        struct entry entry = entry_of(migration, listing->items[i].node, tree->listed_index, listing->read_at);
        entry.is_in_order = listing->items[i].is_in_order;
        entry.is_listed = true;
        entry.key_count = count_below(listing, i);
        submit_entry(migration, entry);
        apply_due_rereads(migration);
        progress_add(1);
    }
    apply_pending(migration);
}

static void report_unexpected(struct migration *migration, const struct tree *tree)
{
    struct path_scan scan = {.migration = migration, .prefix = migration->root, .top = tree->path};

    for (const char *path = NULL; (path = next_path(&scan)) != NULL; progress_add(1))
        if (!path_map_get(&migration->expected, path)) report_finding(&migration->report, FOUND_ONLY_V3, path);
}

/* A mistyped path must not pass for one that is equal on both sides. */
static void report_unknown_arguments(struct migration *migration, const struct tree *tree, const struct listing *listing)
{
    for (int i = 0; i < migration->options->argument_count; i++) {
        char *path = must_have(clean_path(migration->options->arguments[i]));
        bool lacks_source = *path && is_listed_in(tree->path, path) && !is_listed(listing, path);
        if (lacks_source && !has_paths(migration, migration->root, path)) report_finding(&migration->report, FOUND_NOWHERE, path);
        free(path);
    }
}

static int refuse(const struct migration *migration, int code, const char *why)
{
    report_advice(&migration->report);
    report_note(&migration->report, why);
    return code;
}

/* Whether a listing of the tree has once shown something that was copied. */
static bool has_records(struct migration *migration, const struct tree *tree)
{
    return has_paths(migration, migration->records, tree->path);
}

/* The checks and preparations before the first copy. */
static int begin(struct migration *migration, const struct listing *listings)
{
    const struct options *options = migration->options;
    bool is_store_empty = false;

    for (size_t i = 0; i < migration->tree_count && !migration->records; i++) {
        if (!listings[i].response) continue;
        migration->records = record_prefix(migration->root, etcd_response_cluster_id(listings[i].response));
        is_store_empty = !*migration->trees[i].path && listings[i].count == 0;
    }
    if (!migration->records) return refuse(migration, EXIT_NO_SUCH_KEY, "Nothing was changed.");
    /* A later run could not give a TTL to copies that were made without it. */
    bool lacks_option = migration->report.counts[FOUND_QUEUE] > 0 || migration->report.counts[FOUND_DIRECTORY_TTL] > 0;
    if (lacks_option && !options->dry_run && !options->verify) return refuse(migration, EXIT_REFUSED, "Nothing was changed.");
    /* A job that is started again after the v2 keys were deleted for the upgrade must not delete the only ones left. */
    if (has_records(migration, &migration->trees[0]) && is_store_empty && !options->force && !options->verify)
        return refuse(migration, EXIT_NO_SUCH_KEY, "The v2 store is empty, so nothing was changed. --force deletes the copies too.");
    if (!options->verify && has_expiring_root(migration))
        return refuse(migration, EXIT_REFUSED, "Nothing was changed, because the copies would expire with their root. Remove its TTL over v3.");
    if (!options->verify) report_users_and_roles(migration);
    migration->has_begun = true;
    if (options->verify || options->dry_run) return EXIT_OK;
    /* This comes before the copies, so that a kill leaves none of them unguarded. */
    for (size_t i = 0; i < migration->tree_count; i++) store_named_keys(migration, &migration->trees[i], &listings[i]);
    return EXIT_OK;
}

static int reconcile(struct migration *migration, const struct listing *listings)
{
    const struct options *options = migration->options;
    const struct tree *trees = migration->trees;
    size_t count = migration->tree_count, total = 0;

    for (size_t i = 0; i < count; i++) total += listings[i].count;
    progress_begin("checking earlier copies", "keys", total);
    for (size_t i = 0; i < count; i++) load_named_keys(migration, &trees[i]);
    load_expiring_directories(migration);
    for (size_t i = count; i-- > 0;) submit_unlisted(migration, &trees[i], &listings[i]);
    progress_begin(options->verify || options->dry_run ? "comparing" : "copying", "keys", total);
    for (size_t i = 0; i < count; i++) submit_listing(migration, &trees[i], &listings[i]);
    if (options->verify) {
        progress_begin("looking for other keys", "keys", total);
        for (size_t i = 0; i < count; i++) report_unexpected(migration, &trees[i]);
        for (size_t i = 0; i < count; i++) report_unknown_arguments(migration, &trees[i], &listings[i]);
    }
    return report_summary(&migration->report);
}

int run_pass(struct migration *migration)
{
    size_t count = migration->tree_count;
    struct listing *listings = must_have(calloc(count, sizeof *listings));
    bool is_first = !migration->has_begun;

    progress_end();
    report_reset(&migration->report);
    path_map_free(&migration->vanished);
    for (size_t i = 0; i < count; i++) listings[i] = list_tree(migration, &migration->trees[i]);
    check_directories_above(migration);
    int code = is_first ? begin(migration, listings) : EXIT_OK;
    if (code == EXIT_OK) code = reconcile(migration, listings);
    for (size_t i = 0; i < count; i++) free_listing(&listings[i]);
    free(listings);

    if (is_first && migration->has_begun) {
        report_note(&migration->report, "v2 lists no names that begin with '_'. Give each hidden path as an argument.");
        if (!migration->options->verify)
            report_note(&migration->report, "v3 keeps every old value. Run etcd with --auto-compaction-retention.");
    }
    return code;
}

int run_last_pass(struct migration *migration)
{
    int code = run_pass(migration);

    if (!needs_another_pass(migration)) return code;
    report_note(&migration->report, "The copy of a directory has expired too soon, so all keys are compared again.");
    return run_pass(migration);
}
