#define _POSIX_C_SOURCE 200809L

#include "import_writer.h"

#include "../interruption.h"
#include "../progress.h"
#include "client.h"
#include "errors.h"
#include "quoting.h"
#include "text.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* The library divides a batch into requests, so these only limit the memory and the steps of the progress. */
enum { BATCH_KEYS = 1024, BATCH_BYTES = 1024 * 1024 };

/* Static, because the report is made at the program's exit. */
static struct {
    struct buffer bytes; /* the batch: each key, followed by its value */
    size_t key_lengths[BATCH_KEYS], value_lengths[BATCH_KEYS], lines[BATCH_KEYS], count;
    bool may_empty;
    struct interruption interruption;
    pthread_t signal_thread;

    pthread_mutex_t mutex; /* held while a batch is sent; guards the rest */
    size_t written, maybe_written, last_line;
    char *last_key;
    bool has_ended;
} writer = {.mutex = PTHREAD_MUTEX_INITIALIZER};

static void report_extent(void)
{
    if (writer.has_ended) return;
    progress_end();
    if (writer.written > 0)
        fprintf(stderr, "The import wrote %zu key%s, up to %s on line %zu.\n", writer.written, plural(writer.written), writer.last_key,
                writer.last_line);
    if (writer.maybe_written > 0)
        fprintf(stderr, "The %s %zu key%s may have been written.\n", writer.written > 0 ? "next" : "first", writer.maybe_written,
                plural(writer.maybe_written));
    fputs(writer.written + writer.maybe_written > 0 ? "You can repeat the import, which writes those keys again.\n" : "Nothing was written.\n", stderr);
}

/* The main thread cannot do this, because it may be waiting for input. */
static void *exit_at_signal(void *unused)
{
    etcd_context_wait(writer.interruption.context, -1);
    pthread_mutex_lock(&writer.mutex);
    if (!writer.has_ended) {
        progress_end();
        fputs("Error: the import was interrupted\n", stderr);
        report_extent();
        _exit(CTL_INTERRUPTED);
    }
    pthread_mutex_unlock(&writer.mutex);
    return unused;
}

void begin_writing(void)
{
    catch_interruption(&writer.interruption, 0);
    if (atexit(report_extent) != 0 || pthread_create(&writer.signal_thread, NULL, exit_at_signal, NULL) != 0)
        fail(CTL_ERROR, "cannot start a thread");
}

void allow_emptying(void)
{
    writer.may_empty = true;
}

static void refuse_emptying(const char *const *keys)
{
    etcd_kv_response *stored = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_kv_get_many(client(), writer.interruption.context, keys, writer.key_lengths, writer.count, NULL, &stored, &error);

    if (status == ETCD_ERR_CANCELED) fail(CTL_INTERRUPTED, "the import was interrupted");
    check(status, &error);
    for (size_t i = 0; i < writer.count; i++) {
        size_t length = 0;
        etcd_kv_value(etcd_kv_response_get(stored, i), &length);
        if (length > 0)
            fail(CTL_INVALID_INPUT,
                 "line %zu would empty the key %s, and the input has no values, like that of a get with --keys-only; "
                 "use the output of 'export', or delete the key first",
                 writer.lines[i], quoted(keys[i], writer.key_lengths[i]));
    }
    etcd_kv_response_free(stored);
}

static void send_batch(void)
{
    const char *keys[BATCH_KEYS] = {NULL}, *values[BATCH_KEYS] = {NULL}, *next = writer.bytes.bytes;
    etcd_error *error = NULL;

    for (size_t i = 0; i < writer.count; i++) {
        keys[i] = next;
        values[i] = keys[i] + writer.key_lengths[i];
        next = values[i] + writer.value_lengths[i];
    }
    pthread_mutex_lock(&writer.mutex);
    if (!writer.may_empty) refuse_emptying(keys);
    etcd_status status = etcd_kv_put_many(client(), writer.interruption.context, keys, writer.key_lengths, values, writer.value_lengths,
                                          writer.count, NULL, NULL, &error);
    size_t written = status == ETCD_OK ? writer.count : etcd_error_written_count(error);
    if (written > 0) {
        char *last_key = quoted(keys[written - 1], writer.key_lengths[written - 1]);
        free(writer.last_key);
        writer.last_key = last_key;
        writer.last_line = writer.lines[written - 1];
        writer.written += written;
    }
    writer.maybe_written = etcd_error_maybe_written_count(error);
    if (status == ETCD_ERR_CANCELED) fail(CTL_INTERRUPTED, "the import was interrupted");
    if (status != ETCD_OK)
        fail_with(text_printf("Error: the keys of lines %zu to %zu", writer.lines[0], writer.lines[writer.count - 1]), error);
    pthread_mutex_unlock(&writer.mutex);

    progress_add(written);
    writer.count = writer.bytes.length = 0;
}

void write_key(const struct buffer *key, const struct buffer *value, size_t line)
{
    buffer_append(&writer.bytes, key->bytes, key->length);
    buffer_append(&writer.bytes, value->bytes, value->length);
    writer.key_lengths[writer.count] = key->length;
    writer.value_lengths[writer.count] = value->length;
    writer.lines[writer.count++] = line;
    if (writer.count == BATCH_KEYS || writer.bytes.length >= BATCH_BYTES) send_batch();
}

size_t finish_writing(void)
{
    if (writer.count > 0) send_batch();
    pthread_mutex_lock(&writer.mutex);
    writer.has_ended = true;
    pthread_mutex_unlock(&writer.mutex);
    etcd_context_cancel(writer.interruption.context);
    pthread_join(writer.signal_thread, NULL);
    free_interruption(&writer.interruption);
    free(writer.bytes.bytes);
    free(writer.last_key);
    return writer.written;
}
