/* migrate: copies trees from the v2 store to the keys API over v3. migration.h has an overview. */
#include "../commands.h"
#include "../connection.h"
#include "../failure.h"
#include "../progress.h"
#include "follow.h"
#include "lease_id.h"
#include "pass.h"
#include "path.h"

#include <stdlib.h>
#include <string.h>

static char *path_argument(const char *text)
{
    char *path = clean_path(text);

    if (!path) refuse_usage("migrate: '%s' leads above the root", text);
    return path;
}

static int compare_trees(const void *left, const void *right)
{
    return strcmp(((const struct tree *)left)->path, ((const struct tree *)right)->path);
}

static void choose_trees(struct migration *migration)
{
    const struct options *options = migration->options;
    size_t count = options->argument_count > 0 ? (size_t)options->argument_count : 1;
    struct tree *trees = must_have(calloc(count, sizeof *trees));
    size_t chosen = 0;

    for (size_t i = 0; i < count; i++) trees[i].path = path_argument(options->argument_count > 0 ? options->arguments[i] : "/");
    qsort(trees, count, sizeof *trees, compare_trees);
    for (size_t i = 0; i < count; i++) {
        bool is_included = false;
        path_map_set(&migration->named, trees[i].path, 1);
        for (size_t k = 0; k < chosen; k++) is_included = is_included || is_listed_in(trees[k].path, trees[i].path);
        if (is_included) free(trees[i].path);
        else trees[chosen++] = trees[i];
    }
    migration->tree_count = chosen;
    migration->trees = trees;
}

static void free_migration(struct migration *migration)
{
    end_client(migration->destination);
    for (size_t i = 0; i < migration->tree_count; i++) free(migration->trees[i].path);
    free(migration->trees);
    free(migration->root);
    free(migration->records);
    report_reset(&migration->report);
    path_map_free(&migration->rereads);
    path_map_free(&migration->named);
    path_map_free(&migration->expiring);
    path_map_free(&migration->carried);
    path_map_free(&migration->ended);
    path_map_free(&migration->vanished);
    path_map_free(&migration->kept);
    path_map_free(&migration->removed);
    path_map_free(&migration->expected);
    path_map_free(&migration->last_names);
}

int command_migrate(const struct options *options, etcd_client *client)
{
    struct migration migration = {.options = options, .source = client, .source_wins = options->force, .report = {.options = options}};

    if (options->dry_run + options->follow + options->verify > 1) refuse_usage("migrate: give only one of --dry-run, --follow and --verify");
    choose_trees(&migration);
    migration.destination = connect_to_destination(options);
    migration.root = destination_root();
    if (options->directory_ttls && depth_of(migration.root) + MAX_DEPTH > MAX_LEASE_DEPTH)
        refuse_usage("--directory-ttls: the root of the copies may have at most %d levels", MAX_LEASE_DEPTH - MAX_DEPTH);

    int code = options->follow ? follow_source(&migration) : run_last_pass(&migration);
    progress_end();
    free_migration(&migration);
    return code;
}
