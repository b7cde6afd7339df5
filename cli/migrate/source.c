#include "source.h"

#include "../ctl/text.h"
#include "../ctl/timing.h"
#include "../failure.h"
#include "inheritance.h"
#include "memory.h"
#include "path.h"
#include "retry.h"

#include <stdlib.h>
#include <string.h>

/* v2 has no pages, so a million keys are one response. */
enum { LISTING_TIMEOUT_MS = 300000 };
/* A refresh since a key was read can have added no more than that age to its TTL. Reading it again costs the source a proposal, and
 * perhaps a check of the password, so it is worth that only if the age is a real part of what is left. */
static const double harmless_age_seconds = 1, harmless_part_of_ttl = 0.1;
/* An event has this in place of each byte that is not UTF-8. A get fails instead. */
enum { UNKNOWN_BYTE = 0xFF };

char *path_of(const etcd_node *node)
{
    return text_printf("%s%s", etcd_node_key(node, NULL), etcd_node_is_dir(node) ? "/" : "");
}

bool was_created_in_order(const etcd_node *node)
{
    return !etcd_node_is_dir(node) && in_order_name(etcd_node_key(node, NULL)) == etcd_node_created_index(node);
}

static uint64_t expiration_of(const etcd_node *node)
{
    int64_t seconds = 0;
    int32_t nanoseconds = 0;

    etcd_node_expiration(node, &seconds, &nanoseconds);
    return (uint64_t)seconds * 1000 + (uint64_t)nanoseconds / 1000000;
}

struct entry entry_of(const struct migration *migration, const etcd_node *node, uint64_t as_of_index, double read_at)
{
    struct entry entry = {.path = path_of(node), .exists = true, .as_of_index = as_of_index, .read_at = read_at};
    const char *value = etcd_node_value(node, &entry.value_length);

    entry.value = copy_of(value, entry.value_length);
    entry.created_index = etcd_node_created_index(node);
    entry.modified_index = etcd_node_modified_index(node);
    entry.is_in_order = was_created_in_order(node);
    entry.expiration = expiration_of(node);
    /* The TTL, unlike the expiration time, does not depend on this machine's clock. */
    if (entry.expiration && (!etcd_node_is_dir(node) || migration->options->directory_ttls))
        entry.expires_at = read_at + (etcd_node_ttl(node) > 0 ? (double)etcd_node_ttl(node) : 0);
    return entry;
}

void free_entry(struct entry *entry)
{
    free(entry->path);
    free(entry->value);
}

bool check_node(struct migration *migration, const etcd_node *node, const char *path)
{
    size_t length = 0;
    size_t value_length = 0;
    const char *key = etcd_node_key(node, &length);
    const char *value = etcd_node_value(node, &value_length);
    const struct options *options = migration->options;
    /* --verify looks for the TTL at the marker. */
    bool handles_directory_ttls = options->directory_ttls || (options->verify && !options->no_markers);

    if (strlen(key) != length || depth_of(path) > MAX_DEPTH) {
        report_finding(&migration->report, strlen(key) != length ? FOUND_NUL : FOUND_TOO_DEEP, path);
        return false;
    }
    if (memchr(key, UNKNOWN_BYTE, length) || memchr(value, UNKNOWN_BYTE, value_length)) {
        report_finding(&migration->report, FOUND_NOT_UTF_8, path);
        return false;
    }
    if (etcd_node_is_dir(node) && expiration_of(node) && !handles_directory_ttls) report_finding(&migration->report, FOUND_DIRECTORY_TTL, path);
    return true;
}

/* The result of a get. A missing key is a success without a response. */
struct reading {
    etcd_status status;
    etcd_response *response;
    etcd_error *error;
    uint64_t index;
};

static void complete(struct migration *migration, struct reading *reading)
{
    int32_t code = etcd_error_api_code(reading->error);

    reading->index = reading->response ? etcd_response_index(reading->response) : etcd_error_api_index(reading->error);
    if (reading->index > migration->source_index) migration->source_index = reading->index;
    if (code != ETCD_API_KEY_NOT_FOUND && code != ETCD_API_NOT_DIR) return;
    etcd_error_free(reading->error);
    *reading = (struct reading){.index = reading->index};
}

static struct reading get_once(struct migration *migration, const char *path, bool is_recursive)
{
    struct reading reading = {0};
    etcd_get_options *how = must_have(etcd_get_options_new());
    etcd_context *context = is_recursive && !migration->options->has_timeout ? etcd_context_with_timeout_ms(NULL, LISTING_TIMEOUT_MS) : NULL;

    must(etcd_get_options_set_recursive(how, is_recursive), "migrate");
    reading.status = etcd_keys_get(migration->source, context, *path ? path : "/", how, &reading.response, &reading.error);
    complete(migration, &reading);
    etcd_context_free(context);
    etcd_get_options_free(how);
    return reading;
}

static struct reading get(struct migration *migration, const char *path, bool is_recursive)
{
    for (int failures = 0;;) {
        struct reading reading = get_once(migration, path, is_recursive);
        if (!must_repeat(migration, AT_SOURCE, reading.status, &reading.error, &failures)) return reading;
    }
}

uint64_t fetch_source_index(struct migration *migration, const struct tree *tree)
{
    /* A missing key costs no listing, but the user may have no right to read it. */
    char *missing = text_printf("%s/_index", tree->path);
    struct reading reading;
    int failures = 0;

    do {
        reading = get_once(migration, missing, false);
        if (etcd_error_api_code(reading.error) != ETCD_API_UNAUTHORIZED) continue;
        etcd_error_free(reading.error);
        reading = get_once(migration, tree->path, false);
    } while (must_repeat(migration, AT_SOURCE, reading.status, &reading.error, &failures));
    etcd_response_free(reading.response);
    free(missing);
    return reading.index;
}

etcd_response *fetch_tree(struct migration *migration, struct tree *tree)
{
    struct reading reading = get(migration, tree->path, true);

    tree->listed_index = reading.index;
    return reading.response;
}

static bool is_in_a_tree(const struct migration *migration, const char *path)
{
    for (size_t i = 0; i < migration->tree_count; i++)
        if (is_listed_in(migration->trees[i].path, path)) return true;
    return false;
}

/* A user who may not read the directory cannot know. */
static bool has_ttl(struct migration *migration, const char *directory)
{
    struct reading reading;
    int failures = 0;

    do {
        reading = get_once(migration, directory, false);
        if (etcd_error_api_code(reading.error) == ETCD_API_UNAUTHORIZED) break;
    } while (must_repeat(migration, AT_SOURCE, reading.status, &reading.error, &failures));

    bool expires = expiration_of(etcd_response_node(reading.response)) != 0;
    etcd_error_free(reading.error);
    etcd_response_free(reading.response);
    return expires;
}

void check_directories_above(struct migration *migration)
{
    struct path_map checked = {0};

    for (size_t i = 0; i < migration->tree_count; i++) {
        const char *path = migration->trees[i].path;
        for (size_t length = parent_length(path); length > 1;) {
            char *above = copy_of(path, length);
            bool is_new = !path_map_get(&checked, above) && !is_in_a_tree(migration, above);
            if (is_new && has_ttl(migration, above) && !has_expiring_marker(migration, above))
                report_finding(&migration->report, FOUND_DIRECTORY_TTL, above);
            path_map_set(&checked, above, 1);
            length = parent_length(above);
            free(above);
        }
    }
    path_map_free(&checked);
}

static void replace_entry(struct migration *migration, struct entry *entry, etcd_future *future)
{
    struct reading reading = {0};
    struct entry old = *entry;

    must(etcd_future_wait(future, -1), "migrate");
    reading.status = etcd_future_take_response(future, &reading.response, &reading.error);
    complete(migration, &reading);
    etcd_error_free(reading.error);
    if (reading.status != ETCD_OK) reading = get(migration, old.path, false);

    const etcd_node *node = etcd_response_node(reading.response);
    if (node && etcd_node_is_dir(node) == is_directory(old.path)) *entry = entry_of(migration, node, reading.index, now_seconds());
    else *entry = (struct entry){.path = text_printf("%s", old.path), .as_of_index = reading.index};
    entry->is_in_order = old.is_in_order;
    entry->key_count = old.key_count;
    free_entry(&old);
    etcd_response_free(reading.response);
}

static bool is_stale(const struct entry *entry)
{
    double now = now_seconds(), age = now - entry->read_at;

    if (entry->is_unread) return true;
    return entry->expires_at > 0 && age > harmless_age_seconds && age > harmless_part_of_ttl * (entry->expires_at - now);
}

void reread_entries(struct migration *migration, struct entry *entries, size_t count)
{
    etcd_future *futures[MAX_PENDING] = {0};

    for (size_t i = 0; i < count; i++)
        if (is_stale(&entries[i]) && !is_directory(entries[i].path))
            futures[i] = must_have(etcd_keys_get_async(migration->source, NULL, entries[i].path, NULL));
    for (size_t i = 0; i < count; i++) {
        if (futures[i]) replace_entry(migration, &entries[i], futures[i]);
        etcd_future_free(futures[i]);
    }
}

void reread_directory(struct migration *migration, struct entry *entry)
{
    if (!is_stale(entry)) return;

    etcd_future *future = must_have(etcd_keys_get_async(migration->source, NULL, entry->path, NULL));
    replace_entry(migration, entry, future);
    etcd_future_free(future);
}

void report_users_and_roles(struct migration *migration)
{
    etcd_strings *users = NULL, *roles = NULL;

    if (etcd_auth_user_list(migration->source, NULL, &users, NULL) != ETCD_OK ||
        etcd_auth_role_list(migration->source, NULL, &roles, NULL) != ETCD_OK)
        report_note(&migration->report, "Users and roles are not copied. They could not be listed, which only root may.");
    for (size_t i = 0; i < etcd_strings_len(users); i++) report_finding(&migration->report, FOUND_USER, etcd_strings_get(users, i));
    for (size_t i = 0; i < etcd_strings_len(roles); i++)
        if (strcmp(etcd_strings_get(roles, i), "root") != 0) report_finding(&migration->report, FOUND_ROLE, etcd_strings_get(roles, i));
    etcd_strings_free(users);
    etcd_strings_free(roles);
}
