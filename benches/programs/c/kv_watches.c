/* kv_watches watchers|state|mirror KEYS URL changes=N: follows the keys below /watch/ with a watcher for each, with one
 *     watcher that lists them first, or with a mirror. Prints a line when it is ready, and another after N changes.
 * kv_watches write KEYS URL changes=N: makes N changes, spread evenly over the keys. */
#include "connect.h"

#define PREFIX "/watch/"
#define VALUE_BYTES 100
#define PUTS_PER_TRANSACTION 100

static etcd_error *error;
static long listed, changed;

static void require(bool condition, const char *what)
{
    if (condition) return;
    fprintf(stderr, "wrong %s\n", what);
    exit(EXIT_FAILURE);
}

static const char *key_of(long number)
{
    static char key[32];
    snprintf(key, sizeof key, PREFIX "%09ld", number);
    return key;
}

static void report(void)
{
    printf("{\"processor_us\": %.0f, \"peak_kb\": %ld}\n", usage_now().all_us, peak_kb());
    fflush(stdout);
}

static void write_changes(etcd_client *client, long keys, long changes)
{
    etcd_context *unlimited = etcd_context_new(NULL);
    const char value[VALUE_BYTES] = {0};
    long step = keys > changes ? keys / changes : 1;
    for (long done = 0; done < changes;) {
        etcd_kv_txn *txn = etcd_kv_txn_new();
        for (int puts = 0; puts < PUTS_PER_TRANSACTION; puts++)
            etcd_kv_txn_put(txn, key_of(done++ * step % keys), ETCD_STRLEN, value, sizeof value, NULL);
        must(etcd_kv_commit(client, unlimited, txn, NULL, &error), "commit", &error);
        etcd_kv_txn_free(txn);
    }
}

static void count_events(void *unused, const etcd_kv_events *events, const etcd_error *failure)
{
    (void)unused;
    require(failure == NULL, etcd_error_message(failure));
    for (size_t i = 0, len; i < etcd_kv_events_len(events); i++) {
        etcd_kv_value(etcd_kv_events_kv(events, i), &len);
        require(len == VALUE_BYTES, "value");
    }
    *(etcd_kv_events_is_state(events) ? &listed : &changed) += (long)etcd_kv_events_len(events);
}

static etcd_kv_watcher *start_watcher(etcd_client *client, etcd_queue *queue, const char *key, const etcd_kv_watcher_options *options)
{
    etcd_kv_watcher *watcher = NULL;
    must(etcd_kv_watcher_new(client, key, ETCD_STRLEN, options, &watcher, &error), "watcher", &error);
    must(etcd_kv_watcher_start(watcher, queue, count_events, NULL, NULL, &error), "start", &error);
    return watcher;
}

static void follow_with_watchers(etcd_client *client, long keys, long changes, bool with_state)
{
    etcd_queue *queue = etcd_queue_new();
    if (with_state) {
        etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
        etcd_kv_watcher_options_set_prefix(options, 1);
        etcd_kv_watcher_options_set_state(options, 1);
        start_watcher(client, queue, PREFIX, options);
        while (listed == 0) etcd_queue_poll(queue, -1, 0);
        require(listed == keys, "number of keys");
    } else {
        etcd_kv_watcher **watchers = calloc((size_t)keys, sizeof *watchers);
        for (long i = 0; i < keys; i++) watchers[i] = start_watcher(client, queue, key_of(i), NULL);
        for (long i = 0; i < keys; i++) must(etcd_kv_watcher_ready(watchers[i], NULL, &error), "ready", &error);
    }
    report();
    while (changed < changes) etcd_queue_poll(queue, -1, 0);
    require(changed == changes, "number of events");
    report();
}

static void follow_with_mirror(etcd_client *client, long keys, long changes)
{
    etcd_kv_get_options *newer = etcd_kv_get_options_new();
    etcd_kv_response *found = NULL;
    etcd_mirror *mirror = NULL;
    int64_t first = 0;
    must(etcd_mirror_new(client, PREFIX, ETCD_STRLEN, &mirror, &error), "mirror", &error);
    must(etcd_mirror_changed(mirror, NULL, 0, &first, &error), "state", &error);
    report();
    must(etcd_mirror_wait(mirror, NULL, first + changes / PUTS_PER_TRANSACTION, &error), "changes", &error);
    report();
    etcd_kv_get_options_set_prefix(newer, 1);
    etcd_kv_get_options_set_mod_revisions(newer, first + 1, 0);
    must(etcd_mirror_get(mirror, PREFIX, ETCD_STRLEN, newer, &found, &error), "get", &error);
    require(etcd_kv_response_count(found) == keys && (long)etcd_kv_response_len(found) == changes, "number of keys");
}

int main(int argc, char **argv)
{
    require(argc == 5, "arguments; usage: kv_watches watchers|state|mirror|write KEYS URL changes=N");
    etcd_client *client = connect_client(argv[3], argc, argv);
    long keys = atol(argv[2]), changes = (long)number_argument(argc, argv, "changes", 0);
    if (strcmp(argv[1], "write") == 0) write_changes(client, keys, changes);
    else if (strcmp(argv[1], "mirror") == 0) follow_with_mirror(client, keys, changes);
    else follow_with_watchers(client, keys, changes, strcmp(argv[1], "state") == 0);
    return EXIT_SUCCESS;
}
