/* export: prints the keys of a prefix at one revision, as the JSON objects that records.c reads. */
#define _POSIX_C_SOURCE 200809L

#include "../output.h"
#include "../progress.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "text.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

/* Text has no control characters but tabs and line endings, so an export cannot command a terminal. */
static bool is_text(const unsigned char *bytes, size_t length)
{
    for (size_t i = 0, size = 0; i < length; i += size) {
        bool is_control = bytes[i] == 0x7F || (bytes[i] < ' ' && bytes[i] != '\t' && bytes[i] != '\n' && bytes[i] != '\r');
        size = character_length(bytes + i, length - i);
        if (size == 0 || is_control) return false;
    }
    return true;
}

static void print_text(const unsigned char *text, size_t length)
{
    static const char escaped[] = "\"\\\t\n\r", letters[] = "\"\\tnr";

    for (const unsigned char *end = text + length; text < end;) {
        const char *special = strchr(escaped, *text);
        size_t command = command_length(text, (size_t)(end - text));
        if (special) printf("\\%c", letters[special - escaped]);
        else if (command) json_command(stdout, text, command);
        else putchar_unlocked(*text);
        text += command ? command : 1;
    }
}

static void print_field(const char *name, const void *bytes, size_t length)
{
    bool is_readable = is_text(bytes, length);

    printf("\"%s%s\":\"", name, is_readable ? "" : "Base64");
    if (is_readable) print_text(bytes, length);
    else base64(stdout, bytes, length);
    putchar('"');
}

static void print_record(const etcd_kv *kv)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_kv_key(kv, &key_length), *value = etcd_kv_value(kv, &value_length);

    flockfile(stdout);
    putchar('{');
    print_field("key", key, key_length);
    putchar(',');
    print_field("value", value, value_length);
    /* A string, because many JSON tools round a number of 64 bits. */
    if (etcd_kv_lease(kv) != 0) printf(",\"lease\":\"%016" PRIx64 "\"", (uint64_t)etcd_kv_lease(kv));
    puts("}");
    funlockfile(stdout);
}

/* Returns NULL after the last page. */
static etcd_kv_response *next_page(etcd_kv_scan *scan, size_t exported)
{
    etcd_kv_response *page = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_kv_scan_next(scan, NULL, &page, &error);

    if (status != ETCD_OK && exported > 0) {
        report("Error", error);
        fail(CTL_ERROR, "the export is incomplete after %zu key%s; run it again", exported, plural(exported));
    }
    check(status, &error);
    return page;
}

int ctl_export(const struct command_line *line)
{
    int64_t revision = flag_number(line, REV, 0);
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_scan *scan = NULL;
    etcd_error *error = NULL;
    size_t exported = 0;

    etcd_kv_get_options_set_prefix(options, 1);
    if (revision > 0) etcd_kv_get_options_set_revision(options, revision);
    check(etcd_kv_scan_new(client(), line->arguments[0].text, ETCD_STRLEN, options, 0, &scan, &error), &error);
    etcd_kv_get_options_free(options);

    if (!isatty(STDOUT_FILENO)) progress_begin("Exporting", "keys", 0);
    for (etcd_kv_response *page = next_page(scan, 0); page; page = next_page(scan, exported)) {
        for (size_t i = 0; i < etcd_kv_response_len(page); i++) print_record(etcd_kv_response_get(page, i));
        flush_or_fail();
        exported += etcd_kv_response_len(page);
        revision = etcd_kv_response_revision(page);
        progress_set_total((uint64_t)etcd_kv_response_count(page));
        progress_set(exported);
        etcd_kv_response_free(page);
    }
    progress_end();
    etcd_kv_scan_free(scan);

    if (exported == 0) tell_terminal("No key begins with that prefix.");
    else tell_terminal("Exported %zu key%s at revision %" PRId64, exported, plural(exported), revision);
    return CTL_OK;
}
