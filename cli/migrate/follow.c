#include "follow.h"

#include "../failure.h"
#include "../progress.h"
#include "backlog.h"
#include "batch.h"
#include "lapse.h"
#include "memory.h"
#include "pass.h"
#include "path.h"
#include "removals.h"
#include "retry.h"
#include "source.h"

#include <stdlib.h>
#include <sys/resource.h>

/* For the standard streams, the other connections, and the library's own descriptors. */
enum { OTHER_FILES = 128, LEAST_OTHER_FILES = 16 };

/* v2 needs a connection for each watch, and no watch of a directory sees its hidden keys. */
static void make_room_for_watches(size_t count)
{
    struct rlimit limit = {0};
    rlim_t needed = count + OTHER_FILES;

    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= needed) return;
    limit.rlim_cur = limit.rlim_max < needed ? limit.rlim_max : needed;
    if (setrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur >= count + LEAST_OTHER_FILES) return;
    refuse_usage("migrate: --follow needs about %llu open files for %zu paths, which is above this process's limit\n"
                 "Raise the limit with ulimit -n, or share the paths among several followers.",
                 (unsigned long long)needed, count);
}

/* A write makes its missing directories again, without a TTL and without an event. It must not inherit the lease of an earlier one. */
static void submit_ended_above(struct migration *migration, const char *path)
{
    for (size_t length = 1; path[length]; length++) {
        if (path[length - 1] != '/') continue;
        char *above = copy_of(path, length);
        if (path_map_get(&migration->ended, above)) submit_entry(migration, (struct entry){.path = above, .is_unread = true});
        else free(above);
    }
}

static void submit_change(struct migration *migration, const struct change *change)
{
    const etcd_node *node = etcd_response_node(change->event), *previous = etcd_response_prev_node(change->event);
    const struct tree *tree = change->tree;
    const char *key = etcd_node_key(node, NULL);
    uint64_t index = etcd_node_modified_index(node);
    etcd_action action = etcd_response_action(change->event);

    if (index <= tree->listed_index) return;
    if (index > migration->source_index) migration->source_index = index;
    /* Events from v2's history include hidden keys. */
    if (!is_listed_in(tree->path, key) && !is_within(key, tree->path)) return;
    if (action == ETCD_ACTION_EXPIRE) {
        submit_expired(migration, tree, previous ? previous : node, index);
        return;
    }
    if (action == ETCD_ACTION_DELETE || action == ETCD_ACTION_COMPARE_AND_DELETE) {
        submit_deleted(migration, tree, previous ? previous : node, index);
        return;
    }
    if (previous && !etcd_node_is_dir(previous) && etcd_node_is_dir(node)) submit_deleted(migration, tree, previous, index);

    struct entry entry = entry_of(migration, node, index, change->received_at);
    if (etcd_node_is_dir(node)) entry.full_ttl = etcd_node_ttl(node);
    submit_ended_above(migration, entry.path);
    if (check_node(migration, node, entry.path) && (!entry.is_in_order || check_queue(migration, entry.path))) submit_entry(migration, entry);
    else free_entry(&entry);
}

/* Returns at a signal, at a gap in the events or in the copy, or with the exit code of a failed watch. */
static int apply_changes(struct migration *migration, struct backlog *backlog)
{
    bool has_caught_up = false;
    uint64_t done = 0;

    progress_begin("following", "changes", 0);
    for (bool is_last = false; !is_last;) {
        /* What has arrived before a signal is still applied, because the last pass would not delete a directory. */
        is_last = is_stopping();
        struct changes changes = take_changes(backlog);
        progress_set_total(changes.count > MAX_PENDING ? done + changes.count : 0);
        for (struct change *change = changes.first; change; change = free_change(change)) {
            submit_change(migration, change);
            apply_due_rereads(migration);
            progress_set(++done);
        }
        apply_pending(migration);
        apply_due_rereads(migration);
        progress_set(done);
        if (changes.has_gap || needs_another_pass(migration) || changes.exit_code != EXIT_OK) return changes.exit_code;
        if (is_last || has_caught_up || changes.count > MAX_PENDING) continue;
        has_caught_up = true;
        migration->source_wins = false;
        report_note(&migration->report, "Following the changes. Switch your programs, then stop this with Ctrl-C.");
    }
    return EXIT_OK;
}

int follow_source(struct migration *migration)
{
    /* The copy of such a directory outlasts its source, and the last pass then no longer sees the TTL. */
    bool had_nested_ttl = false;

    make_room_for_watches(migration->tree_count);
    while (!is_stopping()) {
        if (migration->has_begun) report_note(&migration->report, "Some changes were missed, so all keys are compared again.");
        /* The watch comes first, because a large listing alone can take longer than v2's history reaches back. */
        struct backlog *backlog = open_backlog(migration);
        int code = run_pass(migration);
        if (migration->has_begun) {
            catch_stop();
            code = apply_changes(migration, backlog);
        }
        close_backlog(backlog);
        had_nested_ttl |= migration->report.counts[FOUND_NESTED_TTL] > 0;
        if (code != EXIT_OK) return code;
    }
    /* Only a listing shows the latest refreshes, and that no event is still on its way. */
    report_note(&migration->report, "Stopping after a last comparison of all keys.");

    int code = run_last_pass(migration);
    if (code != EXIT_OK || !had_nested_ttl) return code;
    report_note(&migration->report, "A nested TTL that is named above was not carried over.");
    return EXIT_REFUSED;
}
