/* jobs URL PROTOCOL: the jobs of benches/drivers/breadth in C. Two more, keys-fill and keys-fill-ttl, store the driver's directories. */
#include "connect.h"

#include <unistd.h>

enum { MAX_KEY = 8192, MAX_VALUE = 1 << 20, MINUTE_MS = 60000, HOUR_MS = 3600000 };

/* The current job. */
static char key[MAX_KEY], value[MAX_VALUE];
static size_t value_len, keys;
static int64_t after;

static etcd_client *client;
static etcd_error *error;
static etcd_get_options *recursive;
static etcd_kv_get_options *prefix;

static void check(etcd_status status)
{
    must(status, "a job", &error);
}

static size_t length_of_tree(const etcd_node *node)
{
    size_t length = 0;
    etcd_node_value(node, &length);
    for (size_t i = 0; i < etcd_node_child_count(node); i++) length += length_of_tree(etcd_node_child(node, i));
    return length;
}

static size_t length_of_value(const etcd_kv *kv)
{
    size_t length = 0;
    etcd_kv_value(kv, &length);
    return length;
}

static size_t consume_nodes(etcd_response *response)
{
    size_t length = length_of_tree(etcd_response_node(response));
    etcd_response_free(response);
    return length;
}

static size_t consume_values(etcd_kv_response *response)
{
    size_t length = 0;
    for (size_t i = 0; i < etcd_kv_response_len(response); i++) length += length_of_value(etcd_kv_response_get(response, i));
    etcd_kv_response_free(response);
    return length;
}

/* The result is valid until the next call. */
static const char *numbered_key(const char *separator, size_t number)
{
    static char numbered[MAX_KEY + 32];
    snprintf(numbered, sizeof numbered, "%s%s%06zu", key, separator, number);
    return numbered;
}

static size_t keys_read(const etcd_get_options *options)
{
    etcd_response *response = NULL;
    check(etcd_keys_get(client, NULL, key, options, &response, &error));
    return consume_nodes(response);
}

static size_t keys_get(void)
{
    return keys_read(NULL);
}

static size_t keys_list(void)
{
    return keys_read(recursive);
}

static size_t keys_set(void)
{
    etcd_response *response = NULL;
    check(etcd_keys_set(client, NULL, key, value, value_len, NULL, &response, &error));
    return consume_nodes(response);
}

static size_t keys_queue(void)
{
    etcd_response *response = NULL;
    check(etcd_keys_create_in_order(client, NULL, key, value, value_len, NULL, &response, &error));
    return consume_nodes(response);
}

static size_t keys_watch(void)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    size_t length = 0;
    etcd_watcher_options_set_recursive(options, 1);
    etcd_watcher_options_set_after_index(options, (uint64_t)after);
    check(etcd_watcher_new(client, key, options, &watcher, &error));
    for (size_t i = 0; i < keys; i++) {
        etcd_response *event = NULL;
        check(etcd_watcher_next(watcher, NULL, &event, &error));
        length += consume_nodes(event);
    }
    etcd_watcher_free(watcher);
    etcd_watcher_options_free(options);
    return length;
}

static void fill(const etcd_set_options *options)
{
    for (size_t i = 0; i < keys; i++) check(etcd_keys_set(client, NULL, numbered_key("/", i), value, value_len, options, NULL, &error));
}

static size_t keys_fill(void)
{
    fill(NULL);
    return 0;
}

static size_t keys_fill_ttl(void)
{
    etcd_set_options *options = etcd_set_options_new();
    etcd_set_options_set_ttl_ms(options, HOUR_MS);
    fill(options);
    etcd_set_options_free(options);
    return 0;
}

static size_t kv_read(const etcd_kv_get_options *options)
{
    etcd_kv_response *response = NULL;
    check(etcd_kv_get(client, NULL, key, ETCD_STRLEN, options, &response, &error));
    return consume_values(response);
}

static size_t get(void)
{
    return kv_read(NULL);
}

static size_t range(void)
{
    return kv_read(prefix);
}

static size_t put(void)
{
    check(etcd_kv_put(client, NULL, key, ETCD_STRLEN, value, value_len, NULL, NULL, &error));
    return 0;
}

static etcd_status replace(void *length, const etcd_kv *current, etcd_kv_change *change)
{
    *(size_t *)length = length_of_value(current);
    return etcd_kv_change_put(change, value, value_len);
}

static size_t update(void)
{
    size_t length = 0;
    check(etcd_kv_update(client, NULL, key, ETCD_STRLEN, NULL, replace, &length, NULL, &error));
    return length;
}

static size_t txn(void)
{
    etcd_kv_txn *puts = etcd_kv_txn_new();
    etcd_kv_txn_if(puts, key, ETCD_STRLEN, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    for (size_t i = 0; i < keys; i++) etcd_kv_txn_put(puts, numbered_key("", i), ETCD_STRLEN, value, value_len, NULL);
    check(etcd_kv_commit(client, NULL, puts, NULL, &error));
    etcd_kv_txn_free(puts);
    return 0;
}

static size_t scan(void)
{
    etcd_kv_scan *pages = NULL;
    size_t length = 0;
    check(etcd_kv_scan_new(client, key, ETCD_STRLEN, prefix, 0, &pages, &error));
    for (;;) {
        etcd_kv_response *page = NULL;
        check(etcd_kv_scan_next(pages, NULL, &page, &error));
        if (page == NULL) break;
        length += consume_values(page);
    }
    etcd_kv_scan_free(pages);
    return length;
}

static size_t watch(void)
{
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    size_t length = 0;
    etcd_kv_watcher_options_set_prefix(options, 1);
    etcd_kv_watcher_options_set_after_revision(options, after);
    check(etcd_kv_watcher_new(client, key, ETCD_STRLEN, options, &watcher, &error));
    for (size_t seen = 0; seen < keys;) {
        etcd_kv_events *events = NULL;
        check(etcd_kv_watcher_next(watcher, NULL, &events, &error));
        for (size_t i = 0; i < etcd_kv_events_len(events); i++) length += length_of_value(etcd_kv_events_kv(events, i));
        seen += etcd_kv_events_len(events);
        etcd_kv_events_free(events);
    }
    etcd_kv_watcher_free(watcher);
    etcd_kv_watcher_options_free(options);
    return length;
}

static etcd_mirror *load_mirror(void)
{
    etcd_mirror *loaded = NULL;
    check(etcd_mirror_new(client, key, ETCD_STRLEN, &loaded, &error));
    check(etcd_mirror_wait(loaded, NULL, 0, &error));
    return loaded;
}

static size_t mirror(void)
{
    etcd_mirror *loaded = load_mirror();
    etcd_kv_response *response = NULL;
    check(etcd_mirror_get(loaded, key, ETCD_STRLEN, prefix, &response, &error));
    etcd_mirror_free(loaded);
    return consume_values(response);
}

/* The first job on a prefix loads its mirror. The driver does not count that one. */
static size_t lookup(void)
{
    static char mirrored[MAX_KEY], found[MAX_VALUE];
    static etcd_mirror *loaded;
    static char(*scattered)[32];
    if (strcmp(mirrored, key) != 0) {
        memcpy(mirrored, key, sizeof key);
        etcd_mirror_free(loaded);
        loaded = load_mirror();
        free(scattered);
        scattered = calloc(keys, sizeof *scattered);
        if (scattered == NULL) abort();
        for (size_t i = 0; i < keys; i++) snprintf(scattered[i], sizeof *scattered, "%.31s", numbered_key("", i * 7919 % keys));
    }
    size_t length = 0;
    for (size_t i = 0; i < keys; i++) length += (size_t)etcd_mirror_value(loaded, scattered[i], ETCD_STRLEN, found, sizeof found);
    return length;
}

static size_t lease(void)
{
    int64_t id = 0;
    check(etcd_lease_grant(client, NULL, MINUTE_MS, 0, &id, NULL, &error));
    check(etcd_lease_keep_alive(client, NULL, id, NULL, &error));
    check(etcd_lease_revoke(client, NULL, id, &error));
    return 0;
}

static size_t lock(void)
{
    static etcd_session *session;
    etcd_lock *held = NULL;
    if (session == NULL) check(etcd_session_new(client, NULL, MINUTE_MS, &session, &error));
    check(etcd_lock_acquire(session, NULL, key, ETCD_STRLEN, NULL, 0, &held, &error));
    check(etcd_lock_release(held, NULL, &error));
    etcd_lock_free(held);
    return 0;
}

typedef size_t (*operation)(void);

static operation operation_named(const char *name)
{
    static const struct {
        const char *name;
        operation run;
    } all[] = {
        {"keys-get", keys_get}, {"keys-list", keys_list}, {"keys-set", keys_set}, {"keys-queue", keys_queue}, {"keys-watch", keys_watch},
        {"keys-fill", keys_fill}, {"keys-fill-ttl", keys_fill_ttl}, {"get", get}, {"range", range}, {"put", put}, {"update", update},
        {"txn", txn}, {"scan", scan}, {"watch", watch}, {"mirror", mirror}, {"lookup", lookup}, {"lease", lease}, {"lock", lock},
    };
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        if (strcmp(all[i].name, name) == 0) return all[i].run;
    fprintf(stderr, "There is no operation %s.\n", name);
    exit(EXIT_FAILURE);
}

static void read_value(const char *path)
{
    FILE *file = fopen(path, "rb");
    if (file == NULL) abort();
    value_len = fread(value, 1, sizeof value, file);
    fclose(file);
}

static void connect_to(const char *url, const char *protocol)
{
    etcd_config *config = etcd_config_new();
    must(etcd_config_add_endpoint(config, url), url, NULL);
    must(etcd_config_set_protocol(config, (etcd_protocol)strtol(protocol, NULL, 10)), protocol, NULL);
    must(etcd_config_set_request_timeout_ms(config, MINUTE_MS), "timeout", NULL);
    check(etcd_client_new(config, &client, &error));
    etcd_config_free(config);
}

int main(int argc, char **argv)
{
    char name[32], file[32], numbers[3][32];
    if (argc != 3) return EXIT_FAILURE;
    setvbuf(stdout, NULL, _IOLBF, 0);
    connect_to(argv[1], argv[2]);
    recursive = etcd_get_options_new();
    etcd_get_options_set_recursive(recursive, 1);
    prefix = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(prefix, 1);
    while (scanf("%31s %8191s %31s %31s %31s %31s", name, key, file, numbers[0], numbers[1], numbers[2]) == 6) {
        operation run = operation_named(name);
        read_value(file);
        keys = strtoul(numbers[0], NULL, 10);
        after = strtoll(numbers[1], NULL, 10);
        size_t length = 0;
        double start = processor_us_of(getpid());
        for (long left = strtol(numbers[2], NULL, 10); left > 0; left--) length += run();
        printf("%f %zu\n", processor_us_of(getpid()) - start, length);
    }
}
