#include "removals.h"

#include "../ctl/text.h"
#include "../progress.h"
#include "batch.h"
#include "inheritance.h"
#include "memory.h"
#include "path.h"
#include "scan.h"
#include "source.h"
#include "ttl_record.h"

#include <stdlib.h>
#include <string.h>

/* Only an empty directory is deleted, so the directories wait here, and the inner ones go first. */
struct directories {
    struct entry *entries;
    size_t count;
};

static void add_removal(struct migration *migration, struct directories *directories, struct entry entry)
{
    if (!is_directory(entry.path)) {
        submit_entry(migration, entry);
        return;
    }
    directories->entries = with_room(directories->entries, directories->count, sizeof *directories->entries);
    directories->entries[directories->count++] = entry;
}

static void submit_directories(struct migration *migration, struct directories *directories)
{
    while (directories->count > 0) submit_entry(migration, directories->entries[--directories->count]);
    free(directories->entries);
}

/* Looks for the first `length` bytes of the path, followed by `ending`. */
static const etcd_node *find_part(const struct listing *listing, const char *path, size_t length, const char *ending)
{
    char *part = text_printf("%.*s%s", (int)length, path, ending);
    const etcd_node *node = listed_node(listing, part);

    free(part);
    return node;
}

static struct guard guard_of(const struct migration *migration, const struct tree *tree, const struct listing *listing, const char *path)
{
    const struct guard none = {0};
    const etcd_node *parent = NULL;
    size_t length = strlen(path);

    for (size_t end = *tree->path ? strlen(tree->path) : 1; end < length; end++) {
        if (path[end] != '/') continue;
        parent = find_part(listing, path, end, "/");
        if (parent) continue;
        /* A key has taken the directory's place. Its markers may make room, since only those of empty directories are deleted. */
        if (is_directory(path) && find_part(listing, path, end, "")) return none;
        return (struct guard){.top_length = end + 1, .before_index = UINT64_MAX};
    }
    if (path_map_get(&migration->named, path)) return (struct guard){.top_length = length, .before_index = UINT64_MAX};
    if (!parent) return none;
    /* Any write over v2 makes a deleted directory again, but then it is younger than the keys that went with it. */
    return (struct guard){.top_length = parent_length(path), .before_index = etcd_node_created_index(parent)};
}

void submit_unlisted(struct migration *migration, const struct tree *tree, const struct listing *listing)
{
    struct path_scan scan = {.migration = migration, .prefix = migration->records, .top = tree->path};
    struct directories directories = {0};

    apply_pending(migration);
    for (const char *path = NULL; (path = next_path(&scan)) != NULL;) {
        apply_due_rereads(migration);
        progress_add(1);
        if (listed_node(listing, path)) continue;

        struct guard guard = guard_of(migration, tree, listing, path);
        if (migration->options->verify && guard.top_length == 0) continue;
        add_removal(migration, &directories, (struct entry){.path = text_printf("%s", path), .as_of_index = tree->listed_index, .guard = guard});
    }
    submit_directories(migration, &directories);
}

static bool is_kept(const struct migration *migration, const char *path)
{
    return path_map_get(&migration->kept, path) != 0;
}

static void submit_gone_directory(struct migration *migration, const struct tree *tree, const char *key, uint64_t index, struct guard guard)
{
    struct path_scan scan = {.migration = migration, .prefix = migration->records, .top = is_within(key, tree->path) ? tree->path : key};
    struct directories directories = {0};

    apply_pending(migration);
    for (const char *path = NULL; (path = next_path(&scan)) != NULL;) {
        apply_due_rereads(migration);
        progress_add(1);
        /* The event is not about a kept copy, whose key was already gone. */
        if (is_kept(migration, path)) continue;
        add_removal(migration, &directories, (struct entry){.path = text_printf("%s", path), .as_of_index = index, .guard = guard});
    }
    submit_directories(migration, &directories);
}

static void submit_gone(struct migration *migration, const struct tree *tree, const etcd_node *node, uint64_t index, struct guard guard)
{
    size_t length = 0;
    const char *key = etcd_node_key(node, &length);

    if (strlen(key) != length) return;
    if (etcd_node_is_dir(node))
        submit_gone_directory(migration, tree, key, index, guard);
    else
        submit_entry(migration, (struct entry){.path = text_printf("%s", key), .as_of_index = index});
}

void submit_deleted(struct migration *migration, const struct tree *tree, const etcd_node *node, uint64_t index)
{
    const struct guard none = {0};

    submit_gone(migration, tree, node, index, none);
}

/* With the record alone, a program has removed the copy's TTL. */
static bool outlasts_source(const struct migration *migration, const char *directory)
{
    return has_expiring_marker(migration, directory) || has_ttl_record(migration, directory);
}

void submit_expired(struct migration *migration, const struct tree *tree, const etcd_node *node, uint64_t index)
{
    char *path = path_of(node);
    struct guard guard = {0};

    if (is_directory(path) && outlasts_source(migration, path)) guard = (struct guard){.top_length = strlen(path), .before_index = UINT64_MAX};
    submit_gone(migration, tree, node, index, guard);
    free(path);
}
