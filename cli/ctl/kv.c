/* get, put, del and compaction. */
#include "../progress.h"
#include "../stdin_value.h"
#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "format.h"
#include "kv_options.h"
#include "kv_output.h"
#include "text.h"
#include "waiting.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int print_and_free(enum operation_kind kind, etcd_kv_response *response)
{
    print_kv_response(kind, response, false);
    etcd_kv_response_free(response);
    return CTL_OK;
}

/* `options` become those of the scan. */
static int get_in_pages(const struct command_line *line, etcd_kv_get_options *options)
{
    const char *key = line->arguments[0].text;
    int64_t limit = flag_number(line, LIMIT, 0), left = limit > 0 && limit < INT64_MAX ? limit : INT64_MAX - 1;
    etcd_kv_get_options *counting = range_options(line);
    etcd_kv_response *counted = NULL, *page = NULL;
    etcd_kv_scan *scan = NULL;
    etcd_error *error = NULL;
    bool has_keys = false;

    /* A scan without keys has no page, and so neither a header nor a count. */
    etcd_kv_get_options_set_count_only(counting, 1);
    check(etcd_kv_get(client(), NULL, key, ETCD_STRLEN, counting, &counted, &error), &error);
    etcd_kv_get_options_free(counting);
    if (flag_number(line, REV, 0) <= 0) etcd_kv_get_options_set_revision(options, etcd_kv_response_revision(counted));
    /* One more key tells whether the limit has left any out. */
    etcd_kv_get_options_set_limit(options, left + 1);
    check(etcd_kv_scan_new(client(), key, ETCD_STRLEN, options, 0, &scan, &error), &error);
    etcd_kv_get_options_free(options);

    int64_t count = etcd_kv_response_count(counted);
    if (!isatty(STDOUT_FILENO)) progress_begin("Reading", "keys", (uint64_t)(left < count ? left : count));
    begin_get(counted);
    while (check(etcd_kv_scan_next(scan, NULL, &page, &error), &error), page != NULL) {
        for (size_t i = 0; i < etcd_kv_response_len(page) && left-- > 0; i++) {
            print_found(etcd_kv_response_get(page, i), !has_keys);
            has_keys = true;
            progress_add(1);
        }
        etcd_kv_response_free(page);
    }
    progress_end();
    end_get(has_keys, left < 0, count);
    etcd_kv_scan_free(scan);
    etcd_kv_response_free(counted);
    return CTL_OK;
}

int ctl_get(const struct command_line *line)
{
    etcd_kv_get_options *options = get_options(line);
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    if (is_on(line, COUNT_ONLY) && output.format == SIMPLE) fail(CTL_BAD_ARGUMENTS, "--count-only needs -w fields or -w json");
    if (output.is_value_only && output.format != SIMPLE) fail(CTL_BAD_ARGUMENTS, "--print-value-only needs -w simple");
    if (is_on(line, STREAM) && !is_on(line, COUNT_ONLY)) {
        if (has_natural_order(line)) return get_in_pages(line, options);
        /* etcdctl gets --sort-by past etcd's check if no --order comes with it. */
        if (refuses_sorted_streams() && line->flags[ORDER] && *line->flags[ORDER])
            fail(CTL_ERROR, "RangeStream does not support custom sort orders; leave out --stream, or --sort-by and --order");
    }
    check(etcd_kv_get(client(), NULL, line->arguments[0].text, ETCD_STRLEN, options, &response, &error), &error);
    etcd_kv_get_options_free(options);
    return print_and_free(GET, response);
}

int ctl_put(const struct command_line *line)
{
    etcd_kv_put_options *options = put_options(line);
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;
    struct word value = line->count > 1 ? line->arguments[1] : (struct word){NULL, 0};
    bool reads_stdin = line->count == 1 && !is_on(line, IGNORE_VALUE);

    if (reads_stdin) {
        value.text = read_stdin("put", &value.length);
        if (!value.text) exit(CTL_IO);
        if (value.length == 0) fail(CTL_BAD_ARGUMENTS, "put needs a VALUE, or one on stdin; an empty one is written \"\"");
    }
    check(etcd_kv_put(client(), NULL, line->arguments[0].text, ETCD_STRLEN, value.text, value.length, options, &response, &error), &error);
    if (reads_stdin) free(value.text);
    etcd_kv_put_options_free(options);
    return print_and_free(PUT, response);
}

int ctl_del(const struct command_line *line)
{
    struct word key;
    etcd_kv_delete_options *options = delete_options(line, &key);
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    /* "del a b" is easily meant as two keys. */
    if (line->count > 1 && !is_on(line, RANGE) && isatty(STDERR_FILENO)) {
        fputs("Warning: in 2 seconds this deletes ALL keys from the first to the second. Ctrl-C cancels; --range skips the pause.\n", stderr);
        sleep(2);
    }
    check(etcd_kv_delete(client(), NULL, key.text, key.length, options, &response, &error), &error);
    etcd_kv_delete_options_free(options);
    return print_and_free(DEL, response);
}

int ctl_compaction(const struct command_line *line)
{
    int64_t revision = parse_number(line->arguments[0].text, 10, "REVISION", CTL_ERROR);
    etcd_error *error = NULL;
    bool is_physical = is_on(line, PHYSICAL);
    etcd_client *cluster = client(); /* this may ask for a password */
    struct waiting waiting;

    begin_waiting(&waiting, text_printf("Compacting"));
    etcd_status status = etcd_kv_compact(cluster, NULL, revision, is_physical, &error);
    end_waiting(&waiting);
    check(status, &error);
    printf("compacted revision %" PRId64 "\n", revision);
    return CTL_OK;
}
