/* cost URL: the tasks of benches/drivers/languages in C. It also does the writing, in two tasks that only it has:
 *   write PREFIX KEYS PER_TXN    puts that many keys
 *   change PREFIX KEYS SECONDS   puts 1000 random ones a second, and answers with how many it has put */
#include "connect.h"

#include <unistd.h>

enum { VALUE_LEN = 100, LOOKUPS = 1000, CHANGES_PER_SECOND = 1000, CHANGES_PER_TXN = 10 };

typedef struct task {
    const char *prefix;
    size_t keys;
    double amount;
} task;

typedef struct key {
    char text[16];
} key;

static etcd_client *client;
static etcd_error *error;
static etcd_mirror *mirror;
static key *mirrored;
static char value[VALUE_LEN];

static void expect(bool is_right)
{
    if (!is_right) must(ETCD_ERR_INVALID_ARGUMENT, "a wrong answer", NULL);
}

static double processor_us(void)
{
    return processor_us_of(getpid());
}

static key key_of(const task *task, size_t number)
{
    key key;
    snprintf(key.text, sizeof key.text, "%s%06u", task->prefix, (unsigned)(number % task->keys));
    return key;
}

/* Successive numbers give keys that lie far apart. */
static key scattered_key(const task *task, size_t number)
{
    return key_of(task, number * 7919);
}

static size_t read_keys(const char *key, const etcd_kv_get_options *options, size_t keys)
{
    etcd_kv_response *response = NULL;
    size_t bytes = 0, length = 0;
    must(etcd_kv_get(client, NULL, key, ETCD_STRLEN, options, &response, &error), "get", &error);
    for (size_t i = 0; i < etcd_kv_response_len(response); i++) {
        etcd_kv_value(etcd_kv_response_get(response, i), &length);
        bytes += length;
    }
    expect(bytes == keys * VALUE_LEN);
    etcd_kv_response_free(response);
    return keys;
}

static size_t get(const task *task)
{
    return read_keys(task->prefix, NULL, 1);
}

static size_t put(const task *task)
{
    must(etcd_kv_put(client, NULL, task->prefix, ETCD_STRLEN, value, VALUE_LEN, NULL, NULL, &error), "put", &error);
    return 1;
}

static size_t range(const task *task)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(options, 1);
    read_keys(task->prefix, options, task->keys);
    etcd_kv_get_options_free(options);
    return task->keys;
}

static size_t lookup(const task *task)
{
    static size_t next;
    char found[VALUE_LEN];
    for (int i = 0; i < LOOKUPS; i++) {
        expect(etcd_mirror_value(mirror, mirrored[next++ % task->keys].text, ETCD_STRLEN, found, VALUE_LEN) == VALUE_LEN);
    }
    return LOOKUPS;
}

static void repeat(size_t (*step)(const task *), const task *task)
{
    uint64_t end = now_ns() + (uint64_t)(task->amount * 1e9);
    size_t units = 0;
    double start = processor_us();
    do units += step(task);
    while (now_ns() < end);
    printf("%f %zu\n", processor_us() - start, units);
}

static void watch(const task *task)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_kv_watcher_options_set_prefix(options, 1);
    must(etcd_kv_watcher_new(client, task->prefix, ETCD_STRLEN, options, &watcher, &error), "watch", &error);
    must(etcd_kv_watcher_ready(watcher, NULL, &error), "watch", &error);
    puts("ready");
    double start = processor_us();
    for (size_t seen = 0; seen < task->keys;) {
        etcd_kv_events *events = NULL;
        must(etcd_kv_watcher_next(watcher, NULL, &events, &error), "watch", &error);
        seen += etcd_kv_events_len(events);
        etcd_kv_events_free(events);
    }
    printf("%f %zu\n", processor_us() - start, task->keys);
    etcd_kv_watcher_free(watcher);
    etcd_kv_watcher_options_free(options);
}

static void open_mirror(const task *task)
{
    etcd_mirror_free(mirror);
    must(etcd_mirror_new(client, task->prefix, ETCD_STRLEN, &mirror, &error), "mirror", &error);
    must(etcd_mirror_wait(mirror, NULL, 0, &error), "mirror", &error);
    free(mirrored);
    mirrored = calloc(task->keys, sizeof *mirrored);
    if (mirrored == NULL) abort();
    for (size_t i = 0; i < task->keys; i++) mirrored[i] = scattered_key(task, i);
    puts("ready");
}

static void commit(const task *task, key (*key_for)(const struct task *, size_t), size_t first, size_t count)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    for (size_t i = first; i < first + count; i++) {
        key key = key_for(task, i);
        etcd_kv_txn_put(txn, key.text, ETCD_STRLEN, value, VALUE_LEN, NULL);
    }
    must(etcd_kv_commit(client, NULL, txn, NULL, &error), "commit", &error);
    etcd_kv_txn_free(txn);
}

static void write_keys(const task *task)
{
    for (size_t done = 0; done < task->keys; done += (size_t)task->amount) commit(task, key_of, done, (size_t)task->amount);
    puts("ready");
}

static void change_keys(const task *task)
{
    uint64_t start = now_ns();
    size_t done = 0;
    for (;;) {
        double elapsed = (double)(now_ns() - start) / 1e9, due = (double)done / CHANGES_PER_SECOND;
        if (elapsed >= task->amount || due >= task->amount) break;
        if (due > elapsed) sleep_seconds(due - elapsed);
        commit(task, scattered_key, done, CHANGES_PER_TXN);
        done += CHANGES_PER_TXN;
    }
    printf("%zu\n", done);
}

int main(int argc, char **argv)
{
    char name[16], prefix[16], keys[16], amount[16];
    if (argc != 2) return EXIT_FAILURE;
    setvbuf(stdout, NULL, _IOLBF, 0);
    memset(value, 'v', VALUE_LEN);
    client = connect_client(argv[1], 0, NULL);
    while (scanf("%15s %15s %15s %15s", name, prefix, keys, amount) == 4) {
        task task = {prefix, strtoul(keys, NULL, 10), strtod(amount, NULL)};
        if (task.keys == 0) return EXIT_FAILURE;
        if (strcmp(name, "get") == 0) repeat(get, &task);
        else if (strcmp(name, "put") == 0) repeat(put, &task);
        else if (strcmp(name, "range") == 0) repeat(range, &task);
        else if (strcmp(name, "lookup") == 0) repeat(lookup, &task);
        else if (strcmp(name, "watch") == 0) watch(&task);
        else if (strcmp(name, "mirror") == 0) open_mirror(&task);
        else if (strcmp(name, "write") == 0) write_keys(&task);
        else if (strcmp(name, "change") == 0) change_keys(&task);
        else return EXIT_FAILURE;
    }
    etcd_mirror_free(mirror);
    free(mirrored);
    etcd_client_free(client);
}
