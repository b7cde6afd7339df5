/* watch: prints changes, and can run a program for each. It ends by a signal, or when etcd refuses it. With -i, each line of
 * stdin starts a watch on a thread of its own, or asks all of them for their progress. */
#define _POSIX_C_SOURCE 200809L

#include "../output.h"
#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "kv_options.h"
#include "program.h"
#include "quoting.h"
#include "text.h"
#include "timing.h"
#include "watch_output.h"

#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { NOTIFY_AFTER_SECONDS = 5, PROGRESS_CHECK_MS = 200 };

struct watch {
    struct command_line line;
    struct word key;
    etcd_kv_watcher *watcher;
    /* With -i, `line` points into these. */
    char *text;
    struct word words[MAX_WORDS];
    /* For reports of progress. `goal` has the store's revision while a report waits for the watch to get there. */
    bool notifies;
    unsigned seen_requests;
    double quiet_since;
    int64_t printed_revision;
    struct header goal;
};

static atomic_uint progress_requests;

static char *quoted_variable(const char *name, const etcd_kv *kv, const char *(*part)(const etcd_kv *, size_t *))
{
    size_t length = 0;
    const char *bytes = part(kv, &length);
    char *value = quoted(bytes, length), *variable = text_printf("%s=%s", name, value);
    free(value);
    return variable;
}

static void run_for_event(const struct command_line *line, const etcd_kv_events *events, size_t index)
{
    const etcd_kv *kv = etcd_kv_events_kv(events, index);
    const struct word *program = line->arguments + line->count - line->literal_count;
    char *variables[] = {text_printf("ETCD_WATCH_REVISION=%" PRId64, etcd_kv_mod_revision(kv)),
                         text_printf("ETCD_WATCH_EVENT_TYPE=\"%s\"", event_type_name(events, index)),
                         quoted_variable("ETCD_WATCH_KEY", kv, etcd_kv_key), quoted_variable("ETCD_WATCH_VALUE", kv, etcd_kv_value), NULL};
    int code = run_program(line->literal_count, program, variables);

    if (code != 0) fail(CTL_ERROR, "%s failed with the exit code %d", program->text, code);
}

/* Returns why the line describes no watch, or NULL. The caller frees it. */
static char *create_watcher(struct watch *watch)
{
    struct word variables[] = {{getenv("ETCDCTL_WATCH_KEY"), 0}, {getenv("ETCDCTL_WATCH_RANGE_END"), 0}};
    struct command_line line = watch->line;
    etcd_error *error = NULL;
    size_t end_length = 0;

    line.count -= line.literal_count;
    if (line.count == 0) {
        line.arguments = variables;
        for (; line.count < 2 && variables[line.count].text && *variables[line.count].text; line.count++)
            variables[line.count].length = strlen(variables[line.count].text);
    }
    if (line.count < 1 || line.count > 2) return text_printf("watch takes KEY [RANGE_END] [-- PROGRAM...]");
    if (line.count == 2 && is_on(&line, PREFIX)) return text_printf("RANGE_END and --prefix exclude each other");

    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    const char *end = range_end_of(&line, 1, &end_length);
    etcd_kv_watcher_options_set_range_end(options, end, end_length);
    etcd_kv_watcher_options_set_prev_kv(options, is_on(&line, PREV_KV));
    if (flag_number(&line, REV, 0) > 0) etcd_kv_watcher_options_set_start_revision(options, flag_number(&line, REV, 0));
    watch->key = line.arguments[0];
    watch->notifies = is_on(&line, PROGRESS_NOTIFY);
    watch->seen_requests = progress_requests;
    etcd_status status = etcd_kv_watcher_new(client(), watch->key.text, watch->key.length, options, &watch->watcher, &error);
    char *problem = status == ETCD_OK ? NULL : text_printf("%s", error ? message_of(error) : etcd_status_text(status));
    etcd_error_free(error);
    etcd_kv_watcher_options_free(options);
    return problem;
}

/* A report needs a fresh revision from the cluster, so that it also shows that the watch is alive. */
static void report_progress(struct watch *watch)
{
    unsigned requests = progress_requests;
    bool is_due = requests != watch->seen_requests || (watch->notifies && now_seconds() - watch->quiet_since >= NOTIFY_AFTER_SECONDS);
    etcd_error *error = NULL;

    if (is_due && watch->goal.revision == 0) {
        if (read_header(client(), watch->key.text, watch->key.length, &watch->goal, &error) != ETCD_OK) warn(error);
        watch->seen_requests = requests;
        watch->quiet_since = now_seconds();
    }
    if (watch->goal.revision == 0 || etcd_kv_watcher_revision(watch->watcher) < watch->goal.revision) return;
    if (watch->goal.revision < watch->printed_revision) watch->goal.revision = watch->printed_revision;
    print_progress(watch->goal);
    watch->goal.revision = 0;
}

static void handle_events(struct watch *watch, const etcd_kv_events *events)
{
    print_events(events);
    for (size_t i = 0; i < etcd_kv_events_len(events) && watch->line.literal_count > 0; i++) run_for_event(&watch->line, events, i);
    watch->printed_revision = etcd_kv_events_revision(events);
    watch->quiet_since = now_seconds();
}

/* Returns when etcd has ended the watch. */
static void follow(struct watch *watch, bool reports_progress)
{
    for (watch->quiet_since = now_seconds();; report_progress(watch)) {
        etcd_context *limit = reports_progress ? allocated(etcd_context_with_timeout_ms(NULL, PROGRESS_CHECK_MS)) : NULL;
        etcd_kv_events *events = NULL;
        etcd_error *error = NULL;
        etcd_status status = etcd_kv_watcher_next(watch->watcher, limit, &events, &error);

        etcd_context_free(limit);
        if (status == ETCD_OK) {
            handle_events(watch, events);
            etcd_kv_events_free(events);
        } else if (reports_progress && status == ETCD_ERR_DEADLINE_EXCEEDED) {
            etcd_error_free(error);
        } else if (etcd_error_is_transient(error)) {
            warn(error);
        } else {
            print_cancellation(error);
            return;
        }
    }
}

static void free_watch(struct watch *watch)
{
    etcd_kv_watcher_free(watch->watcher);
    free(watch->text);
    free(watch);
}

static void *follow_and_free(void *watch)
{
    follow(watch, true);
    free_watch(watch);
    return NULL;
}

/* Returns why the line is invalid, or NULL. The caller frees it. Creates the watcher if the line asks for one. */
static char *read_command(struct watch *watch)
{
    int count = split_words(watch->text, watch->words);

    if (count < 0 || count > MAX_WORDS) return text_printf("%s", count < 0 ? "a string in quotes is not valid" : "too many words");
    if (count > 0 && strcmp(watch->words[0].text, "progress") == 0) {
        progress_requests++;
        return NULL;
    }
    if (count == 0 || strcmp(watch->words[0].text, "watch") != 0) return text_printf("the commands are watch and progress");
    watch->line = split_command_line(count, watch->words);
    if (has_global_flags(&watch->line)) fail(CTL_BAD_ARGUMENTS, "only the flags of watch can be given here");
    accept_command(find_command(&watch->line), &watch->line);
    return create_watcher(watch);
}

/* Leaves /dev/null in the place of stdin, so that the programs of the watches cannot take the commands. */
static FILE *take_stdin(void)
{
    int copy = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    FILE *input = copy < 0 ? NULL : fdopen(copy, "r");

    if (!input) fail(CTL_INVALID_INPUT, "watch -i cannot read stdin");
    withhold_stdin();
    return input;
}

static _Noreturn void watch_interactively(void)
{
    client(); /* a password comes before the commands */
    FILE *input = take_stdin();

    for (size_t number = 1;; number++) {
        struct watch *watch = allocated(calloc(1, sizeof *watch));
        size_t size = 0;
        pthread_t thread;

        if (getline(&watch->text, &size, input) < 0) {
            free_watch(watch);
            /* No response is cut short. */
            flockfile(stdout);
            fail(CTL_INVALID_INPUT, "error reading watch request line: EOF; the watches end with stdin");
        }
        set_input_line(number, "stdin");
        char *problem = read_command(watch);
        set_input_line(0, NULL);
        if (problem) fprintf(stderr, "Invalid command in line %zu: %s\n", number, problem);
        free(problem);
        if (!watch->watcher) free_watch(watch);
        else if (pthread_create(&thread, NULL, follow_and_free, watch) == 0) pthread_detach(thread);
        else fail(CTL_ERROR, "cannot start a thread");
    }
}

int ctl_watch(const struct command_line *line)
{
    struct watch watch = {.line = *line};

    if (is_on(line, INTERACTIVE)) watch_interactively();
    char *problem = create_watcher(&watch);
    if (problem) fail(CTL_BAD_ARGUMENTS, "%s", problem);
    if (line->literal_count > 0 && !decide_on_program_stdin()) withhold_stdin();
    follow(&watch, watch.notifies);
    etcd_kv_watcher_free(watch.watcher);
    return CTL_INTERRUPTED;
}
