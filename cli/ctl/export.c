/* export: prints the keys of a prefix at one revision, as the JSON objects that records.c reads. */
#define _POSIX_C_SOURCE 200809L

#include "../output.h"
#include "../progress.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "export_output.h"
#include "text.h"

#include <inttypes.h>
#include <stdlib.h>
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

static void print_text(FILE *stream, const unsigned char *text, size_t length)
{
    static const char escaped[] = "\"\\\t\n\r", letters[] = "\"\\tnr";

    for (const unsigned char *end = text + length; text < end;) {
        const char *special = strchr(escaped, *text);
        size_t command = command_length(text, (size_t)(end - text));
        if (special) fprintf(stream, "\\%c", letters[special - escaped]);
        else if (command) json_command(stream, text, command);
        else putc_unlocked(*text, stream);
        text += command ? command : 1;
    }
}

static void print_field(FILE *stream, const char *name, const void *bytes, size_t length)
{
    bool is_readable = is_text(bytes, length);

    fprintf(stream, "\"%s%s\":\"", name, is_readable ? "" : "Base64");
    if (is_readable) print_text(stream, bytes, length);
    else base64(stream, bytes, length);
    fputc('"', stream);
}

static void print_unfinished_record(FILE *stream, const etcd_kv *kv)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_kv_key(kv, &key_length), *value = etcd_kv_value(kv, &value_length);

    fputc('{', stream);
    print_field(stream, "key", key, key_length);
    fputc(',', stream);
    print_field(stream, "value", value, value_length);
    /* A string, because many JSON tools round a number of 64 bits. */
    if (etcd_kv_lease(kv) != 0) fprintf(stream, ",\"lease\":\"%016" PRIx64 "\"", (uint64_t)etcd_kv_lease(kv));
}

static void print_page(const etcd_kv_response *page, size_t exported)
{
    char *text = NULL;
    size_t length = 0;
    FILE *stream = allocated(open_memstream(&text, &length));

    for (size_t i = 0; i < etcd_kv_response_len(page); i++) {
        if (exported + i > 0) fputs(END_OF_OBJECT, stream);
        print_unfinished_record(stream, etcd_kv_response_get(page, i));
    }
    if (ferror(stream) || fclose(stream) != 0) fail(CTL_ERROR, "there is not enough memory");
    write_objects(allocated(text), length);
    free(text);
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
    begin_export();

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
        print_page(page, exported);
        exported += etcd_kv_response_len(page);
        revision = etcd_kv_response_revision(page);
        progress_set_total((uint64_t)etcd_kv_response_count(page));
        progress_set(exported);
        etcd_kv_response_free(page);
    }
    end_export();
    progress_end();
    etcd_kv_scan_free(scan);

    if (exported == 0) tell_terminal("No key begins with that prefix.");
    else tell_terminal("Exported %zu key%s at revision %" PRId64, exported, plural(exported), revision);
    return CTL_OK;
}
