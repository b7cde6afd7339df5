#include "contents.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "lease_id.h"
#include "memory.h"
#include "path.h"

#include <stdlib.h>
#include <string.h>

/* etcd holds the values of so many keys in memory when it is asked for their leases. */
#define KEYS_PER_PAGE 1024

typedef etcd_status page_reader(const struct migration *migration, struct contents *contents, const etcd_kv_response *page,
                                etcd_error **error);

static etcd_status read_range(const struct migration *migration, const char *prefix, bool keys_only, page_reader *read_page,
                              struct contents *contents, etcd_error **error)
{
    etcd_kv_get_options *how = must_have(etcd_kv_get_options_new());
    etcd_kv_scan *scan = NULL;
    etcd_status status = ETCD_OK;

    must(etcd_kv_get_options_set_range_end(how, NULL, ETCD_PREFIX), "migrate");
    must(etcd_kv_get_options_set_keys_only(how, keys_only), "migrate");
    must(etcd_kv_scan_new(migration->destination, prefix, ETCD_STRLEN, how, keys_only ? KEYS_PER_PAGE : 0, &scan, NULL), "migrate");
    for (bool has_more = true; has_more && status == ETCD_OK;) {
        etcd_kv_response *page = NULL;
        status = etcd_kv_scan_next(scan, NULL, &page, error);
        has_more = page != NULL;
        if (etcd_kv_response_len(page) > 0) status = read_page(migration, contents, page, error);
        etcd_kv_response_free(page);
    }
    etcd_kv_scan_free(scan);
    etcd_kv_get_options_free(how);
    return status;
}

static struct member *add_member(struct contents *contents)
{
    contents->members = with_room(contents->members, contents->count, sizeof *contents->members);
    contents->members[contents->count] = (struct member){0};
    return &contents->members[contents->count++];
}

static void add_record(const struct migration *migration, struct contents *contents, const etcd_kv *kv)
{
    struct member *member = add_member(contents);
    struct record record = parse_record(kv);
    size_t length = 0;
    const char *key = etcd_kv_key(kv, &length);

    member->record_key = copy_of(key, length);
    member->record_revision = etcd_kv_mod_revision(kv);
    member->record = record;

    const char *source_path = member->record_key + strlen(migration->records);
    char *renumbered = record.name ? with_in_order_name(source_path, record.name) : NULL;
    char *copy_key = text_printf("%s%s", migration->root, renumbered ? renumbered : source_path);
    path_map_set(&contents->positions, copy_key, contents->count);
    free(copy_key);
    free(renumbered);
}

static etcd_status add_records(const struct migration *migration, struct contents *contents, const etcd_kv_response *page,
                               etcd_error **error)
{
    (void)error;
    for (size_t i = 0; i < etcd_kv_response_len(page); i++) add_record(migration, contents, etcd_kv_response_get(page, i));
    return ETCD_OK;
}

static void add_key(struct contents *contents, const etcd_kv *kv)
{
    size_t length = 0;
    const char *bytes = etcd_kv_key(kv, &length);
    char *key = copy_of(bytes, length);
    bool has_nul = strlen(key) != length;
    uint64_t position = has_nul ? 0 : path_map_get(&contents->positions, key);
    struct member *member = position > 0 ? &contents->members[position - 1] : add_member(contents);

    if (position == 0 && !has_nul) path_map_set(&contents->positions, key, contents->count);
    member->key = key;
    member->key_length = length;
    member->lease = etcd_kv_lease(kv);
    member->has_directory_lease = expiring_length(kv) > 0;
    member->is_untouched = member->record_revision == (is_marker(member) ? etcd_kv_create_revision(kv) : etcd_kv_mod_revision(kv));
}

static int by_key(const void *left, const void *right)
{
    size_t left_length = 0;
    size_t right_length = 0;
    const char *left_key = etcd_kv_key(*(const etcd_kv *const *)left, &left_length);
    const char *right_key = etcd_kv_key(*(const etcd_kv *const *)right, &right_length);
    int order = memcmp(left_key, right_key, left_length < right_length ? left_length : right_length);

    return order != 0 ? order : (left_length > right_length) - (left_length < right_length);
}

/* etcd 3.7 leaves out the leases with the values, unless it has to sort by value. Such a range loses keys if it has a limit, so
   this reads the span of a page again. */
static etcd_status add_keys(const struct migration *migration, struct contents *contents, const etcd_kv_response *page, etcd_error **error)
{
    size_t first_length = 0;
    size_t last_length = 0;
    const char *first = etcd_kv_key(etcd_kv_response_get(page, 0), &first_length);
    const char *last = etcd_kv_key(etcd_kv_response_get(page, etcd_kv_response_len(page) - 1), &last_length);
    char *after_last = copy_of(last, last_length);
    etcd_kv_get_options *how = must_have(etcd_kv_get_options_new());
    etcd_kv_response *span = NULL;
    const etcd_kv *keys[KEYS_PER_PAGE];

    must(etcd_kv_get_options_set_range_end(how, after_last, last_length + 1), "migrate");
    must(etcd_kv_get_options_set_revision(how, etcd_kv_response_revision(page)), "migrate");
    must(etcd_kv_get_options_set_keys_only(how, 1), "migrate");
    must(etcd_kv_get_options_set_sort(how, ETCD_KV_VALUE, 0), "migrate");
    etcd_status status = etcd_kv_get(migration->destination, NULL, first, first_length, how, &span, error);
    size_t count = etcd_kv_response_len(span);

    /* Only another cluster has other keys at that revision. */
    if (status == ETCD_OK && count != etcd_kv_response_len(page)) status = ETCD_ERR_CONDITION;
    if (status == ETCD_OK) {
        for (size_t i = 0; i < count; i++) keys[i] = etcd_kv_response_get(span, i);
        qsort((void *)keys, count, sizeof(const etcd_kv *), by_key);
        for (size_t i = 0; i < count; i++) add_key(contents, keys[i]);
    }
    etcd_kv_response_free(span);
    etcd_kv_get_options_free(how);
    free(after_last);
    return status;
}

etcd_status read_contents(const struct migration *migration, const struct directory *directory, struct contents *contents, etcd_error **error)
{
    etcd_status status = read_range(migration, directory->records, false, add_records, contents, error);

    if (status == ETCD_OK) status = read_range(migration, directory->marker_key, true, add_keys, contents, error);
    if (etcd_error_api_code(*error) != ETCD_API_COMPACTED) return status;
    etcd_error_free(*error);
    *error = NULL;
    return ETCD_ERR_CONDITION;
}

void free_contents(struct contents *contents)
{
    for (size_t i = 0; i < contents->count; i++) {
        free(contents->members[i].key);
        free(contents->members[i].record_key);
    }
    free(contents->members);
    path_map_free(&contents->positions);
}

bool is_marker(const struct member *member)
{
    return member->key[member->key_length - 1] == '/';
}

bool has_parent(const struct contents *contents, const struct member *member)
{
    char *parent = copy_of(member->key, parent_length(member->key));
    uint64_t position = path_map_get(&contents->positions, parent);

    free(parent);
    return position > 0 && contents->members[position - 1].key;
}
