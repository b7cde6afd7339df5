/* import: writes the keys that export or `get -w json` has printed. A file is read twice, so that a mistake in it changes nothing. */
#define _POSIX_C_SOURCE 200809L

#include "../progress.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "import_writer.h"
#include "message.h"
#include "prefix_change.h"
#include "records.h"
#include "text.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct tally {
    size_t chosen, outside_prefix, leased;
};

struct import {
    FILE *stream;
    const char *name;
    struct prefix_change change;
    bool skips_leased, keeps_leased;
    /* These belong to one pass over the input. */
    struct text_input input;
    struct tally tally;
    struct buffer key;
};

/* Returns whether the record is to be written, as `import->key`. */
static bool choose_record(struct import *import, const struct record *record)
{
    if (record->has_value) allow_emptying();
    if (!change_prefix(import->change, record->key.bytes, record->key.length, &import->key)) {
        import->tally.outside_prefix++;
        return false;
    }
    if (record->has_lease && import->skips_leased) {
        import->tally.leased++;
        return false;
    }
    if (record->has_lease && !import->keeps_leased)
        refuse_text(&import->input, record->place,
                    "this key had a lease, and would never expire; leave such keys out with --skip-leased, or give --keep-leased");
    if (import->key.length == 0)
        refuse_text(&import->input, record->place, "--no-dest-prefix leaves nothing of this key; remove the key, or use --dest-prefix");
    import->tally.chosen++;
    return true;
}

static void check_record(void *user_data, const struct record *record)
{
    struct import *import = user_data;

    choose_record(import, record);
    progress_set((uint64_t)ftello(import->stream));
}

static void write_record(void *user_data, const struct record *record)
{
    struct import *import = user_data;

    if (choose_record(import, record)) write_key(&import->key, &record->value, record->place.line);
}

static struct omissions read_input(struct import *import, record_function *take)
{
    import->input = begin_text(import->stream, import->name);
    import->tally = (struct tally){0};
    return read_records(&import->input, take, import);
}

static void seek(const struct import *import, off_t offset, int origin)
{
    if (fseeko(import->stream, offset, origin) != 0) fail(CTL_IO, "cannot read %s: %s", import->name, strerror(errno));
}

static void check_file(struct import *import)
{
    off_t start = ftello(import->stream);

    seek(import, 0, SEEK_END);
    progress_begin_bytes("Checking", (uint64_t)ftello(import->stream));
    seek(import, start, SEEK_SET);
    read_input(import, check_record);
    seek(import, start, SEEK_SET);
}

static void print_warnings(struct omissions omissions)
{
    if (omissions.of_keys) fputs("Warning: the input lacks keys, because its get was cut short by --limit\n", stderr);
    if (omissions.of_values) fputs("Warning: all values are empty, as in the output of a get with --keys-only\n", stderr);
}

static void print_result(const struct import *import, size_t written)
{
    size_t outside = import->tally.outside_prefix, leased = import->tally.leased;

    if (output.format == SIMPLE) {
        printf("Imported %zu key%s\n", written, plural(written));
        if (outside > 0) printf("Skipped %zu key%s without the prefix\n", outside, plural(outside));
        if (leased > 0) printf("Skipped %zu key%s with a lease\n", leased, plural(leased));
        return;
    }
    begin_response(NULL, current_header());
    if (prints_messages()) {
        message_unsigned("imported", 2, written);
        message_unsigned("skipped", 3, outside + leased);
    } else {
        field("Imported", "%zu", written);
        field("Skipped", "%zu", outside + leased);
    }
    end_response();
}

/* An unset variable must not choose all keys, or put them back over their originals. */
static void refuse_empty(const struct command_line *line, enum flag flag)
{
    if (line->flags[flag] && *line->flags[flag] == '\0')
        fail(CTL_BAD_ARGUMENTS, "%s is empty; give a prefix, or leave the flag out", flag_source(line, flag));
}

int ctl_import(const struct command_line *line)
{
    struct import import = {
        .stream = stdin,
        .name = "stdin",
        .change = prefix_change_of(line),
        .skips_leased = is_on(line, SKIP_LEASED),
        .keeps_leased = is_on(line, KEEP_LEASED),
    };

    refuse_empty(line, SOURCE_PREFIX);
    refuse_empty(line, DEST_PREFIX);
    if (import.skips_leased && import.keeps_leased) fail(CTL_BAD_ARGUMENTS, "--skip-leased and --keep-leased exclude each other");
    if (line->count > 0 && strcmp(line->arguments[0].text, "-") != 0) {
        import.name = line->arguments[0].text;
        import.stream = fopen(import.name, "rb");
        if (!import.stream) fail(CTL_IO, "cannot open %s: %s", import.name, strerror(errno));
    }
    client(); /* a password comes before the keys */
    if (isatty(fileno(import.stream))) tell_terminal("Type lines such as {\"key\":\"a\",\"value\":\"b\"}, and then Ctrl-D.");

    begin_writing();
    if (is_regular_file(import.stream)) check_file(&import);
    progress_begin("Importing", "keys", import.tally.chosen);
    struct omissions omissions = read_input(&import, write_record);
    size_t written = finish_writing();
    progress_end();

    print_warnings(omissions);
    print_result(&import, written);
    if (import.stream != stdin) fclose(import.stream);
    free(import.key.bytes);
    return CTL_OK;
}
