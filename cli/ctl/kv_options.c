#include "kv_options.h"

#include "errors.h"

const char *range_end_of(const struct command_line *line, int index, size_t *length)
{
    bool has_end = index < line->count, is_prefix = is_on(line, PREFIX), is_open = is_on(line, FROM_KEY);

    if (has_end + is_prefix + is_open > 1) fail(CTL_BAD_ARGUMENTS, "RANGE_END, --prefix and --from-key exclude each other");
    *length = has_end ? line->arguments[index].length : is_prefix ? ETCD_PREFIX : is_open ? 1 : 0;
    return has_end ? line->arguments[index].text : is_open ? "\0" : NULL;
}

void refuse_empty_key(struct word key)
{
    if (key.length == 0) fail(CTL_ERROR, "etcdserver: key is not provided");
}

etcd_kv_get_options *range_options(const struct command_line *line)
{
    static const char *const consistencies[] = {"l", "s", NULL};
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    size_t end_length = 0;
    const char *end = range_end_of(line, 1, &end_length);

    if (end_length == 0) refuse_empty_key(line->arguments[0]);
    etcd_kv_get_options_set_range_end(options, end, end_length);
    if (flag_number(line, REV, 0) > 0) etcd_kv_get_options_set_revision(options, flag_number(line, REV, 0));
    etcd_kv_get_options_set_serializable(options, flag_choice(line, CONSISTENCY, consistencies));
    return options;
}

/* In the order of etcd_kv_field. */
static const char *const fields[] = {"KEY", "VERSION", "CREATE", "MODIFY", "VALUE", NULL};
static const char *const orders[] = {"ASCEND", "DESCEND", NULL};

bool has_natural_order(const struct command_line *line)
{
    return flag_choice(line, SORT_BY, fields) == 0 && flag_choice(line, ORDER, orders) == 0;
}

etcd_kv_get_options *get_options(const struct command_line *line)
{
    etcd_kv_get_options *options = range_options(line);

    if (is_on(line, KEYS_ONLY) && is_on(line, COUNT_ONLY)) fail(CTL_BAD_ARGUMENTS, "--keys-only and --count-only exclude each other");
    etcd_kv_get_options_set_count_only(options, is_on(line, COUNT_ONLY));
    /* etcd counts the whole range, whatever the other flags say. */
    if (is_on(line, COUNT_ONLY)) return options;

    if (flag_number(line, LIMIT, 0) > 0) etcd_kv_get_options_set_limit(options, flag_number(line, LIMIT, 0));
    /* A scan refuses options with any order, even its own. */
    if (!has_natural_order(line))
        etcd_kv_get_options_set_sort(options, flag_choice(line, SORT_BY, fields), flag_choice(line, ORDER, orders));
    etcd_kv_get_options_set_keys_only(options, is_on(line, KEYS_ONLY));
    etcd_kv_get_options_set_create_revisions(options, flag_number(line, MIN_CREATE_REV, 0), flag_number(line, MAX_CREATE_REV, 0));
    etcd_kv_get_options_set_mod_revisions(options, flag_number(line, MIN_MOD_REV, 0), flag_number(line, MAX_MOD_REV, 0));
    return options;
}

etcd_kv_put_options *put_options(const struct command_line *line)
{
    etcd_kv_put_options *options = etcd_kv_put_options_new();
    int64_t lease = line->flags[LEASE] ? parse_number(line->flags[LEASE], 16, "--lease", CTL_BAD_ARGUMENTS) : 0;

    if (is_on(line, IGNORE_VALUE) && line->count > 1) fail(CTL_BAD_ARGUMENTS, "--ignore-value excludes a VALUE");
    refuse_empty_key(line->arguments[0]);
    if (lease != 0) etcd_kv_put_options_set_lease(options, lease);
    etcd_kv_put_options_set_prev_kv(options, is_on(line, PREV_KV));
    etcd_kv_put_options_set_ignore_value(options, is_on(line, IGNORE_VALUE));
    etcd_kv_put_options_set_ignore_lease(options, is_on(line, IGNORE_LEASE));
    return options;
}

etcd_kv_delete_options *delete_options(const struct command_line *line, struct word *key)
{
    etcd_kv_delete_options *options = etcd_kv_delete_options_new();
    size_t end_length = 0;
    const char *end = range_end_of(line, 1, &end_length);

    if (end_length == 0) refuse_empty_key(line->arguments[0]);
    /* The library refuses to delete everything by an empty key, but in etcdctl that is the usual way. One zero byte is the first key. */
    *key = line->arguments[0];
    if (key->length == 0 && (is_on(line, PREFIX) || is_on(line, FROM_KEY))) {
        key->length = 1;
        etcd_kv_delete_options_set_from_key(options, 1);
    } else {
        etcd_kv_delete_options_set_range_end(options, end, end_length);
    }
    etcd_kv_delete_options_set_prev_kv(options, is_on(line, PREV_KV));
    return options;
}
