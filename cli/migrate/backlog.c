#define _POSIX_C_SOURCE 200809L

#include "backlog.h"

#include "../ctl/timing.h"
#include "../failure.h"
#include "../progress.h"
#include "retry.h"
#include "source.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

/* While the destination is down, events beyond this size are dropped, and a new pass makes up for them. */
enum { MAX_BACKLOG_BYTES = 512 * 1024 * 1024, EVENT_OVERHEAD_BYTES = 1024 };
enum { WAIT_NS = 100000000, SECOND_NS = 1000000000 };

struct watch {
    struct backlog *backlog;
    const struct tree *tree;
    etcd_watcher *watcher;
};

struct backlog {
    const struct options *options;
    pthread_mutex_t lock;
    pthread_cond_t arrival;
    struct changes changes;
    struct change **end;
    size_t bytes;
    bool has_warned;
    size_t watch_count;
    struct watch watches[];
};

static size_t size_of(const etcd_node *node)
{
    size_t key_length = 0, value_length = 0;

    etcd_node_key(node, &key_length);
    etcd_node_value(node, &value_length);
    return key_length + value_length;
}

static void add_event(struct backlog *backlog, const struct tree *tree, const etcd_response *event)
{
    struct change *change = must_have(malloc(sizeof *change));

    *change = (struct change){.tree = tree, .event = must_have(etcd_response_clone(event)), .received_at = now_seconds()};
    *backlog->end = change;
    backlog->end = &change->next;
    backlog->changes.count++;
    backlog->bytes += EVENT_OVERHEAD_BYTES + size_of(etcd_response_node(event)) + size_of(etcd_response_prev_node(event));
    backlog->changes.has_gap = backlog->bytes > MAX_BACKLOG_BYTES;
    backlog->has_warned = false;
}

static void add_error(struct backlog *backlog, const etcd_error *error)
{
    bool will_pass = etcd_error_is_transient(error);

    if (etcd_error_api_code(error) == ETCD_API_EVENT_INDEX_CLEARED) {
        backlog->changes.has_gap = true;
    } else if (!will_pass || !backlog->has_warned) {
        progress_clear();
        print_failure(backlog->options, AT_SOURCE, etcd_error_status(error), error);
        if (!will_pass) backlog->changes.exit_code = exit_code_of(etcd_error_status(error), error);
        else if (!backlog->options->json) fputs("  The migration tries again by itself.\n", stderr);
        backlog->has_warned = true;
    }
}

static void receive(void *user_data, const etcd_response *event, const etcd_error *error)
{
    const struct watch *watch = user_data;
    struct backlog *backlog = watch->backlog;

    pthread_mutex_lock(&backlog->lock);
    if (!backlog->changes.has_gap && backlog->changes.exit_code == EXIT_OK) {
        if (event) add_event(backlog, watch->tree, event);
        else add_error(backlog, error);
    }
    pthread_cond_signal(&backlog->arrival);
    pthread_mutex_unlock(&backlog->lock);
}

static void start_watch(struct migration *migration, struct watch *watch)
{
    etcd_watcher_options *how = must_have(etcd_watcher_options_new());

    must(etcd_watcher_options_set_recursive(how, 1), "--follow");
    must(etcd_watcher_options_set_after_index(how, fetch_source_index(migration, watch->tree)), "--follow");
    must(etcd_watcher_new(migration->source, *watch->tree->path ? watch->tree->path : "/", how, &watch->watcher, NULL), "--follow");
    must(etcd_watcher_start(watch->watcher, NULL, receive, watch, NULL, NULL), "--follow");
    etcd_watcher_options_free(how);
}

struct backlog *open_backlog(struct migration *migration)
{
    struct backlog *backlog = must_have(calloc(1, sizeof *backlog + migration->tree_count * sizeof(struct watch)));

    if (pthread_mutex_init(&backlog->lock, NULL) != 0 || pthread_cond_init(&backlog->arrival, NULL) != 0) must(ETCD_ERR_NO_MEMORY, "--follow");
    backlog->options = migration->options;
    backlog->end = &backlog->changes.first;
    backlog->watch_count = migration->tree_count;
    for (size_t i = 0; i < backlog->watch_count; i++) {
        backlog->watches[i] = (struct watch){.backlog = backlog, .tree = &migration->trees[i]};
        start_watch(migration, &backlog->watches[i]);
    }
    return backlog;
}

struct changes take_changes(struct backlog *backlog)
{
    struct timespec until;
    int waited = 0;

    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += (until.tv_nsec + WAIT_NS) / SECOND_NS;
    until.tv_nsec = (until.tv_nsec + WAIT_NS) % SECOND_NS;
    pthread_mutex_lock(&backlog->lock);
    while (!backlog->changes.first && waited == 0) waited = pthread_cond_timedwait(&backlog->arrival, &backlog->lock, &until);

    struct changes changes = backlog->changes;
    backlog->changes.first = NULL;
    backlog->changes.count = 0;
    backlog->end = &backlog->changes.first;
    backlog->bytes = 0;
    pthread_mutex_unlock(&backlog->lock);
    return changes;
}

struct change *free_change(struct change *change)
{
    struct change *next = change->next;

    etcd_response_free(change->event);
    free(change);
    return next;
}

void close_backlog(struct backlog *backlog)
{
    for (size_t i = 0; i < backlog->watch_count; i++) {
        must(etcd_watcher_stop(backlog->watches[i].watcher, 0), "--follow");
        etcd_watcher_free(backlog->watches[i].watcher);
    }
    for (struct change *change = backlog->changes.first; change;) change = free_change(change);
    pthread_cond_destroy(&backlog->arrival);
    pthread_mutex_destroy(&backlog->lock);
    free(backlog);
}
