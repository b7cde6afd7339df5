#include "contents.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "lease_id.h"
#include "memory.h"
#include "path.h"

#include <stdlib.h>
#include <string.h>

typedef void visitor(const struct migration *migration, struct contents *contents, const etcd_kv *kv);

/* It reads the values too, because etcd 3.7 omits the leases without them. */
static etcd_status visit_range(const struct migration *migration, const char *prefix, visitor *visit, struct contents *contents,
                               etcd_error **error)
{
    etcd_kv_get_options *how = must_have(etcd_kv_get_options_new());
    etcd_kv_scan *scan = NULL;
    etcd_status status = ETCD_OK;

    must(etcd_kv_get_options_set_range_end(how, NULL, ETCD_PREFIX), "migrate");
    must(etcd_kv_scan_new(migration->destination, prefix, ETCD_STRLEN, how, 0, &scan, NULL), "migrate");
    for (bool has_more = true; has_more;) {
        etcd_kv_response *page = NULL;
        status = etcd_kv_scan_next(scan, NULL, &page, error);
        has_more = page != NULL;
        for (size_t i = 0; i < etcd_kv_response_len(page); i++) visit(migration, contents, etcd_kv_response_get(page, i));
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

static void add_key(const struct migration *migration, struct contents *contents, const etcd_kv *kv)
{
    size_t length = 0;
    const char *bytes = etcd_kv_key(kv, &length);
    char *key = copy_of(bytes, length);
    bool has_nul = strlen(key) != length;
    uint64_t position = has_nul ? 0 : path_map_get(&contents->positions, key);
    struct member *member = position > 0 ? &contents->members[position - 1] : add_member(contents);

    (void)migration;
    if (position == 0 && !has_nul) path_map_set(&contents->positions, key, contents->count);
    member->key = key;
    member->key_length = length;
    member->lease = etcd_kv_lease(kv);
    member->has_directory_lease = expiring_length(kv) > 0;
    member->is_untouched = member->record_revision == (is_marker(member) ? etcd_kv_create_revision(kv) : etcd_kv_mod_revision(kv));
}

etcd_status read_contents(const struct migration *migration, const struct directory *directory, struct contents *contents, etcd_error **error)
{
    etcd_status status = visit_range(migration, directory->records, add_record, contents, error);

    if (status == ETCD_OK) status = visit_range(migration, directory->marker_key, add_key, contents, error);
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
