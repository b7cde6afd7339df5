/* Memory that runs out at any point of a call is an error, and never ends the process. The optimiser may remove a check for free
 * memory, so `make check-optimised` runs this with the library that users get. */
#include "../c/check.h"

#include <malloc.h>
#include <sys/resource.h>
#include <sys/wait.h>

#define MIB ((size_t)1 << 20)
#define KEYS_PER_COMMIT 125
#define SMALL_KEYS 60000
#define LARGE_KEYS 40
#define LARGE_VALUE 100000
#define ENOUGH 0
#define REFUSED 3

static char value[LARGE_VALUE];

/* From now on the process gets only so many more bytes. */
static void limit_to(size_t bytes)
{
    char line[256] = "";
    struct rlimit limit = {0, RLIM_INFINITY};
    FILE *sizes = fopen("/proc/self/statm", "r");
    if (sizes == NULL || fgets(line, sizeof line, sizes) == NULL || fclose(sizes) != 0) bail_out("no size of this process");
    limit.rlim_cur = strtoul(line, NULL, 10) * (size_t)sysconf(_SC_PAGESIZE) + bytes;
    if (setrlimit(RLIMIT_AS, &limit) != 0) bail_out("no limit");
}

/* Puts the keys from `first` to before `end` in one transaction. */
static etcd_status commit(etcd_client *client, const char *prefix, int first, int end, size_t len)
{
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_status status = txn == NULL ? ETCD_ERR_NO_MEMORY : ETCD_OK;
    for (int number = first; number < end && status == ETCD_OK; number++) {
        char key[128];
        (void)snprintf(key, sizeof key, "%s%07d", prefix, number);
        status = etcd_kv_txn_put(txn, key, ETCD_STRLEN, value, len, NULL);
    }
    if (status == ETCD_OK) status = etcd_kv_commit(client, NULL, txn, NULL, NULL);
    etcd_kv_txn_free(txn);
    return status;
}

static void fill(etcd_client *client, const char *prefix, int keys, int per_commit, size_t len)
{
    for (int first = 0; first < keys; first += per_commit) {
        if (commit(client, prefix, first, first + per_commit, len) != ETCD_OK) bail_out("the store cannot be filled");
    }
}

/* A client whose background thread and connections exist, so that the limit meets the call under test. */
static etcd_client *started_client(void)
{
    etcd_client *client = test_client();
    etcd_mirror *mirror = NULL;
    if (etcd_mirror_new(client, test_key("none/"), ETCD_STRLEN, &mirror, NULL) != ETCD_OK ||
        etcd_mirror_wait(mirror, NULL, -1, NULL) != ETCD_OK || !kv_round_trip(client, test_key("one"), "v")) bail_out("no etcd");
    return client;
}

static etcd_kv_get_options *with_prefix(void)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    if (etcd_kv_get_options_set_prefix(options, 1) != ETCD_OK) bail_out("no options");
    return options;
}

/* Each case runs in a process of its own, which frees nothing. */

static etcd_status mirror_state(const char *prefix, size_t bytes)
{
    etcd_client *client = started_client();
    etcd_mirror *mirror = NULL;
    limit_to(bytes);
    etcd_status status = etcd_mirror_new(client, prefix, ETCD_STRLEN, &mirror, NULL);
    return status == ETCD_OK ? etcd_mirror_wait(mirror, NULL, 0, NULL) : status;
}

/* No batch is large; only their sum is. */
static etcd_status mirror_growth(const char *prefix, size_t bytes)
{
    etcd_client *client = started_client();
    etcd_mirror *mirror = NULL;
    char own[128];
    (void)snprintf(own, sizeof own, "%s%zu/", prefix, bytes);
    etcd_status status = etcd_mirror_new(client, own, ETCD_STRLEN, &mirror, NULL);
    if (status != ETCD_OK || etcd_mirror_wait(mirror, NULL, 0, NULL) != ETCD_OK) bail_out("no mirror");
    limit_to(bytes);
    for (int number = 0; number < 150 && status == ETCD_OK; number++) {
        status = commit(client, own, number, number + 1, 30000);
        if (status == ETCD_OK) status = etcd_mirror_wait(mirror, NULL, -1, NULL);
    }
    return status;
}

static etcd_status watcher_state(const char *prefix, size_t bytes)
{
    etcd_client *client = started_client();
    etcd_kv_watcher_options *options = etcd_kv_watcher_options_new();
    etcd_kv_watcher *watcher = NULL;
    etcd_kv_events *events = NULL;
    if (etcd_kv_watcher_options_set_prefix(options, 1) != ETCD_OK || etcd_kv_watcher_options_set_state(options, 1) != ETCD_OK) {
        bail_out("no options");
    }
    limit_to(bytes);
    etcd_status status = etcd_kv_watcher_new(client, prefix, ETCD_STRLEN, options, &watcher, NULL);
    return status == ETCD_OK ? etcd_kv_watcher_next(watcher, NULL, &events, NULL) : status;
}

static etcd_status range(const char *prefix, size_t bytes)
{
    etcd_client *client = started_client();
    etcd_kv_get_options *options = with_prefix();
    etcd_kv_response *response = NULL;
    limit_to(bytes);
    return etcd_kv_get(client, NULL, prefix, ETCD_STRLEN, options, &response, NULL);
}

static etcd_status scan(const char *prefix, size_t bytes)
{
    etcd_client *client = started_client();
    etcd_kv_scan *pages = NULL;
    etcd_kv_response *page = NULL;
    etcd_status status = etcd_kv_scan_new(client, prefix, ETCD_STRLEN, with_prefix(), 0, &pages, NULL);
    limit_to(bytes);
    while (status == ETCD_OK && (status = etcd_kv_scan_next(pages, NULL, &page, NULL)) == ETCD_OK && page != NULL) {
        etcd_kv_response_free(page);
    }
    return status;
}

static etcd_status directory(const char *key, size_t bytes)
{
    etcd_client *client = started_client();
    etcd_response *response = NULL;
    if (etcd_keys_get(client, NULL, "/", NULL, NULL, NULL) != ETCD_OK) bail_out("no keys API");
    limit_to(bytes);
    return etcd_keys_get(client, NULL, key, NULL, &response, NULL);
}

static etcd_status strings(const char *text, size_t bytes)
{
    etcd_strings *list = etcd_strings_new();
    etcd_status status = ETCD_OK;
    limit_to(bytes);
    for (int count = 0; count < 100 && status == ETCD_OK; count++) status = etcd_strings_add(list, text);
    return status;
}

static etcd_status certificates(const char *start, size_t bytes)
{
    static char text[MIB];
    etcd_config *config = etcd_config_new();
    memset(text, 'A', sizeof text);
    memcpy(text, start, strlen(start) + 1);
    text[strlen(start)] = '\n';
    limit_to(bytes);
    etcd_status status = etcd_config_add_ca_pem(config, text, sizeof text);
    return status == ETCD_ERR_INVALID_ARGUMENT ? ETCD_OK : status;
}

/* Returns how the process of a case has ended. */
static int run_alone(etcd_status (*run)(const char *, size_t), const char *argument, size_t bytes)
{
    int ending = 0;
    pid_t child = fork();
    if (child == 0) {
        etcd_status status = run(argument, bytes);
        if (status != ETCD_OK && status != ETCD_ERR_NO_MEMORY) printf("# %s\n", etcd_status_name(status));
        (void)fflush(stdout);
        _exit(status == ETCD_OK ? ENOUGH : status == ETCD_ERR_NO_MEMORY ? REFUSED : 1);
    }
    if (child < 0 || waitpid(child, &ending, 0) != child) bail_out("no process");
    return ending;
}

/* Runs a case with ever more memory, until it has enough. */
static void with_ever_more(const char *what, etcd_status (*run)(const char *, size_t), const char *argument)
{
    int refusals = 0, ending = 0;
    /* Steps that fit no size of anything, so that many allocations are once the one that fails. */
    size_t bytes = MIB + MIB / 4;
    for (; bytes < 100 * MIB; bytes += bytes / 8 + 77777, refusals++) {
        ending = run_alone(run, argument, bytes);
        if (!WIFEXITED(ending) || WEXITSTATUS(ending) != REFUSED) break;
    }
    CHECK(ending == 0 && refusals > 0, "%s: refused %d times, and then with %zu bytes %s", what, refusals, bytes,
          ending == 0 ? "given" : WIFSIGNALED(ending) ? "the end of the process" : "another error");
}

/* Whether frames pile up before the call takes them depends on who runs first, so this needs many tries. */
static void with_many_limits(const char *what, etcd_status (*run)(const char *, size_t), const char *argument)
{
    int failures = 0;
    for (size_t bytes = 4 * MIB; bytes < 7 * MIB; bytes += 7777) {
        int ending = run_alone(run, argument, bytes);
        if (!WIFEXITED(ending) || (WEXITSTATUS(ending) != ENOUGH && WEXITSTATUS(ending) != REFUSED)) failures++;
    }
    CHECK(failures == 0, "%s: %d limits gave neither a result nor the error for memory", what, failures);
}

/* In a process of its own, so that the cases inherit no freed memory. */
static void in_a_child(void (*act)(etcd_client *))
{
    int ending = 0;
    pid_t child = fork();
    if (child == 0) {
        act(test_client());
        _exit(0);
    }
    if (child < 0 || waitpid(child, &ending, 0) != child || ending != 0) bail_out("the store cannot be changed");
}

static void write_keys(etcd_client *client)
{
    fill(client, test_key("small/"), SMALL_KEYS, KEYS_PER_COMMIT, 10);
    fill(client, test_key("large/"), LARGE_KEYS, 1, LARGE_VALUE);
    for (int number = 0; number < LARGE_KEYS; number++) {
        char key[128];
        (void)snprintf(key, sizeof key, "%s/%d", test_key("directory"), number);
        if (etcd_keys_set(client, NULL, key, value, LARGE_VALUE, NULL, NULL, NULL) != ETCD_OK) bail_out("no keys API");
    }
}

static void remove_keys(etcd_client *client)
{
    remove_test_keys(client);
    remove_test_kvs(client);
}

int main(void)
{
    /* Each further arena takes 64 MiB of addresses, which the limit counts. What is large and freed goes back at once. */
    if (mallopt(M_ARENA_MAX, 1) != 1 || mallopt(M_MMAP_THRESHOLD, 128 << 10) != 1) bail_out("this is not glibc's allocator");
    /* A value with escapes, as JSON has it. */
    memset(value, '\n', sizeof value - 1);
    /* The first key fixes the directory for all processes. */
    (void)test_key("");
    in_a_child(write_keys);
    with_ever_more("a mirror of many keys", mirror_state, test_key("small/"));
    with_ever_more("a mirror of large values", mirror_state, test_key("large/"));
    with_many_limits("frames that wait for a mirror", mirror_state, test_key("large/"));
    with_ever_more("a mirror that grows", mirror_growth, test_key("growing/"));
    with_ever_more("the state of a watcher", watcher_state, test_key("small/"));
    with_ever_more("a range", range, test_key("small/"));
    with_ever_more("a directory", directory, test_key("directory"));
    with_ever_more("a list of strings", strings, &value[LARGE_VALUE / 2]);
    with_ever_more("certificates", certificates, "-----BEGIN CERTIFICATE-----");
    CHECK(run_alone(scan, test_key("large/"), 2 * MIB) == 0, "a scan takes smaller pages if it has little memory");
    in_a_child(remove_keys);
    return checks_done();
}
