#include "named.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "path.h"
#include "retry.h"
#include "scan.h"

#include <stdlib.h>

/* A scan of the records does not meet these keys, because a record has a slash in place of the colon. */
static char *key_of(const struct migration *migration, const char *path)
{
    return text_printf("%s:named%s", migration->records, path);
}

static void store(const struct migration *migration, const char *path)
{
    char *key = key_of(migration, path);
    etcd_error *error = NULL;

    for (int failures = 0;;) {
        etcd_status status = etcd_kv_put(migration->destination, NULL, key, ETCD_STRLEN, "", 0, NULL, NULL, &error);
        if (!must_repeat(migration, AT_DESTINATION, status, &error, &failures)) break;
    }
    free(key);
}

static bool is_listed_directory(const struct listing *listing, const char *path)
{
    if (!*path) return true;

    char *directory = text_printf("%s/", path);
    bool is_listed = listed_node(listing, directory) != NULL;
    free(directory);
    return is_listed;
}

void store_named_keys(const struct migration *migration, const struct tree *tree, const struct listing *listing)
{
    for (int i = 0; i < migration->options->argument_count; i++) {
        char *path = must_have(clean_path(migration->options->arguments[i]));
        /* A missing path counts too, because a follower may still copy it, or an earlier run may have. */
        if (is_listed_in(tree->path, path) && !is_listed_directory(listing, path)) store(migration, path);
        free(path);
    }
}

void load_named_keys(struct migration *migration, const struct tree *tree)
{
    char *prefix = key_of(migration, "");
    struct path_scan scan = {.migration = migration, .prefix = prefix, .top = tree->path};

    for (const char *path = NULL; (path = next_path(&scan)) != NULL;) path_map_set(&migration->named, path, 1);
    free(prefix);
}
