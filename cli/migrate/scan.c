#include "scan.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "memory.h"
#include "path.h"
#include "retry.h"

#include <stdlib.h>
#include <string.h>

static void open_scan(struct path_scan *scan)
{
    etcd_kv_get_options *how = must_have(etcd_kv_get_options_new());
    char *first = text_printf("%s%s", scan->prefix, *scan->top ? scan->top : "/"), *end = text_printf("%s%s0", scan->prefix, scan->top);

    must(etcd_kv_get_options_set_range_end(how, end, ETCD_STRLEN), "migrate");
    must(etcd_kv_get_options_set_keys_only(how, 1), "migrate");
    if (scan->key) must(etcd_kv_get_options_set_after_key(how, scan->key, scan->key_length), "migrate");
    etcd_kv_scan_free(scan->scan);
    must(etcd_kv_scan_new(scan->migration->destination, first, ETCD_STRLEN, how, 0, &scan->scan, NULL), "migrate");
    etcd_kv_get_options_free(how);
    free(first);
    free(end);
}

static bool fetch_page(struct path_scan *scan)
{
    if (!scan->scan) open_scan(scan);
    etcd_kv_response_free(scan->page);
    scan->position = 0;
    for (int failures = 0;;) {
        etcd_error *error = NULL;
        etcd_status status = etcd_kv_scan_next(scan->scan, NULL, &scan->page, &error);
        if (etcd_error_api_code(error) == ETCD_API_COMPACTED) {
            etcd_error_free(error);
            open_scan(scan);
        } else if (!must_repeat(scan->migration, AT_DESTINATION, status, &error, &failures)) {
            return scan->page != NULL;
        }
    }
}

/* The keys API shows only clean paths, and not the marker of the root. */
static bool is_node(const char *path)
{
    char *clean = clean_path(path);
    bool is_clean = clean && *clean && strlen(clean) == strlen(path) - is_directory(path);

    free(clean);
    return is_clean;
}

static void end_scan(struct path_scan *scan)
{
    etcd_kv_response_free(scan->page);
    etcd_kv_scan_free(scan->scan);
    free(scan->key);
}

const char *next_path(struct path_scan *scan)
{
    while (scan->position < etcd_kv_response_len(scan->page) || fetch_page(scan)) {
        const char *key = etcd_kv_key(etcd_kv_response_get(scan->page, scan->position++), &scan->key_length);
        free(scan->key);
        scan->key = copy_of(key, scan->key_length);
        if (strlen(scan->key) != scan->key_length || !starts_with(scan->key, scan->prefix)) continue;

        const char *path = scan->key + strlen(scan->prefix);
        bool is_shown = scan->shows_hidden ? is_within(scan->top, path) : is_listed_in(scan->top, path);
        if (is_shown && is_node(path)) return path;
    }
    end_scan(scan);
    return NULL;
}

bool has_paths(struct migration *migration, const char *prefix, const char *top)
{
    struct path_scan scan = {.migration = migration, .prefix = prefix, .top = top};

    if (!next_path(&scan)) return false;
    end_scan(&scan);
    return true;
}
