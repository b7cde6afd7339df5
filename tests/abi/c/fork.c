/* After fork() the child has the parent's objects, but not its threads and locks: calls are refused, frees are harmless,
 * and a new client works. fork_storm.c does it while other threads of the parent are busy. */
#include "inherited.h"

#include <sys/wait.h>

static etcd_client *client;
static etcd_watcher *watcher;
static etcd_kv_watcher *kv_watcher;
static etcd_kv_scan *scan;
static etcd_kv_stm *stm;
static etcd_context *context;
static etcd_mirror *mirror;
static etcd_future *future;
static etcd_queue *queue;
static etcd_response *response;
static etcd_error *error;

/* In the child: the line of the first thing that is wrong, or 0. */
static int child(void)
{
    MUST(strcmp(etcd_node_value(etcd_response_node(response), NULL), "parent") == 0);
    etcd_response_free(response);
    MUST(refuses_inherited_mirror(mirror));
    etcd_mirror_free(mirror);
    MUST(refuses_inherited_kv_watcher(kv_watcher));
    etcd_kv_watcher_free(kv_watcher);
    MUST(refuses_inherited_kv_scan(scan));
    etcd_kv_scan_free(scan);
    MUST(refuses_inherited_kv_stm(stm));
    etcd_kv_stm_free(stm);
    MUST(refuses_inherited_future(future));
    etcd_future_free(future);
    MUST(refuses_inherited_queue(queue));
    etcd_queue_free(queue);
    return inherited(client, watcher, context);
}

/* Leaves `scan` between its two pages. */
static void start_scan(void)
{
    etcd_kv_get_options *prefix = etcd_kv_get_options_new();
    (void)etcd_kv_get_options_set_prefix(prefix, 1);
    CHECK(kv_round_trip(client, test_key("scan/a"), "a") && kv_round_trip(client, test_key("scan/b"), "b"), "puts in the parent");
    CHECK_STATUS(ETCD_OK, etcd_kv_scan_new(client, test_key("scan/"), ETCD_STRLEN, prefix, 1, &scan, &error), &error, "scan in the parent");
    CHECK_STATUS(ETCD_OK, etcd_kv_scan_next(scan, NULL, NULL, &error), &error, "its first page");
    etcd_kv_get_options_free(prefix);
}

/* Closes the client of the mirror and the future, so that no other thread runs at the fork. */
static void load_mirror_and_future(void)
{
    etcd_client *owner = test_client();
    CHECK_STATUS(ETCD_OK, etcd_mirror_new(owner, test_key(""), ETCD_STRLEN, &mirror, &error), &error, "mirror in the parent");
    CHECK_STATUS(ETCD_OK, etcd_mirror_wait(mirror, context, 0, &error), &error, "its first state");
    future = etcd_client_version_async(owner, context);
    CHECK_STATUS(ETCD_OK, etcd_future_wait(future, -1), NULL, "a future in the parent");
    CHECK_STATUS(ETCD_OK, etcd_client_close(owner, 60000, &error), &error, "close of its client");
    etcd_client_free(owner);
}

static void finish_scan(void)
{
    etcd_kv_response *page = NULL;
    CHECK_STATUS(ETCD_OK, etcd_kv_scan_next(scan, NULL, &page, &error), &error, "the parent continues the scan that the child freed");
    CHECK_TEXT("b", etcd_kv_value(etcd_kv_response_get(page, 0), NULL), "its second page");
    etcd_kv_response_free(page);
    etcd_kv_scan_free(scan);
}

/* The order in which a new client of eight endpoints tries them. */
static void order(char *text, size_t size)
{
    etcd_config *config = etcd_config_new();
    etcd_client *shuffled = NULL;
    etcd_strings *list = NULL;
    char url[64];
    size_t i, length = 0;
    memset(text, 0, size);
    for (i = 1; i <= 8; i++) {
        snprintf(url, sizeof url, "http://127.0.0.1:%d", (int)i);
        if (etcd_config_add_endpoint(config, url) != ETCD_OK) bail_out("an endpoint is refused");
    }
    if (etcd_client_new(config, &shuffled, NULL) != ETCD_OK || etcd_client_endpoints(shuffled, &list, NULL) != ETCD_OK) bail_out("no endpoints");
    for (i = 0; i < etcd_strings_len(list) && length + 1 < size; i++) text[length++] = strrchr(etcd_strings_get(list, i), ':')[1];
    etcd_strings_free(list);
    etcd_client_free(shuffled);
    etcd_config_free(config);
}

/* A server that forks its workers: they must not all call the same endpoint first. */
static void test_workers_are_not_alike(void)
{
    enum { WORKERS = 4 };
    char orders[WORKERS][16];
    int number, different = 0;
    order(orders[0], sizeof orders[0]);
    for (number = 0; number < WORKERS; number++) {
        int ends[2];
        pid_t pid;
        if (pipe(ends) != 0) bail_out("no pipe");
        pid = fork();
        if (pid == 0) {
            order(orders[number], sizeof orders[number]);
            if (write(ends[1], orders[number], sizeof orders[number]) < 0) _exit(1);
            execlp("true", "true", (char *)NULL);
            _exit(127);
        }
        if (pid < 0 || read(ends[0], orders[number], sizeof orders[number]) <= 0 || waitpid(pid, NULL, 0) != pid) bail_out("no child");
        close(ends[0]);
        close(ends[1]);
        different += strcmp(orders[0], orders[number]) != 0;
    }
    CHECK(different > 0, "clients that the children of one fork make try their endpoints in orders of their own (%s, %s, %s, %s)", orders[0], orders[1], orders[2], orders[3]);
}

int main(void)
{
    pid_t pid;
    int status = -1;

    client = test_client();
    context = etcd_context_with_timeout_ms(NULL, 60000);
    CHECK_STATUS(ETCD_OK, etcd_watcher_new(client, test_key("child"), NULL, &watcher, &error), &error, "watcher in the parent");
    CHECK_STATUS(ETCD_OK, etcd_keys_set(client, context, test_key("a"), "parent", ETCD_STRLEN, NULL, &response, &error), &error, "set in the parent");
    load_mirror_and_future();
    queue = etcd_queue_new();
    CHECK_STATUS(ETCD_OK, etcd_kv_watcher_new(client, "a", 1, NULL, &kv_watcher, &error), &error, "a native watcher in the parent");
    start_scan();
    CHECK_STATUS(ETCD_OK, etcd_kv_stm_new(client, NULL, &stm, &error), &error, "an STM in the parent");
    CHECK_STATUS(ETCD_OK, etcd_kv_stm_put(stm, test_key("stm"), ETCD_STRLEN, "v", 1, NULL), NULL, "its put");

    pid = fork();
    if (pid == 0) {
        int wrong = child();
        /* An inherited client's memory is not given back, on purpose: exec ends the child before valgrind calls it a leak. */
        if (wrong == 0) execlp("true", "true", (char *)NULL);
        dprintf(1, "# line %d\n", wrong);
        _exit(1);
    }
    if (pid < 0 || waitpid(pid, &status, 0) != pid) bail_out("no child");
    CHECK(WIFEXITED(status) && WEXITSTATUS(status) == 0, "the child's checks (status %d)", status);
    etcd_response_free(response);
    response = NULL;

    CHECK(etcd_context_status(context) == ETCD_OK, "what the child does to a context is not seen in the parent");
    CHECK_STATUS(ETCD_OK, etcd_keys_get(client, context, test_key("child"), NULL, &response, &error), &error, "get in the parent");
    CHECK_TEXT("child", etcd_node_value(etcd_response_node(response), NULL), "what the child wrote");
    etcd_response_free(response);
    etcd_mirror_free(mirror);
    etcd_kv_watcher_free(kv_watcher);
    CHECK_STATUS(ETCD_OK, etcd_future_take(future, &error), &error, "the parent takes the future that the child freed");
    etcd_future_free(future);
    etcd_queue_free(queue);
    finish_scan();
    CHECK_STATUS(ETCD_OK, etcd_kv_stm_commit(stm, context, NULL, &error), &error, "the parent commits the STM that the child freed");
    etcd_kv_stm_free(stm);
    remove_test_keys(client);
    remove_test_kvs(client);
    etcd_context_free(context);
    etcd_watcher_free(watcher);
    close_and_free(client);
    test_workers_are_not_alike();
    return checks_done();
}
