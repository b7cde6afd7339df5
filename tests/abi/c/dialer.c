/* A dialer opens every connection, may fail or block, and gets its user data back. The Go package tests it with real TLS. */
#include "check.h"

#include <fcntl.h>
#include <glob.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>

enum { PER_ENDPOINT = 16, PER_CLIENT = 64, CALLS = 20 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    int http1, http2, hanging, abandoned, drops;
    int peers[PER_CLIENT]; /* the other ends of the sockets that come too late */
} seen;
static etcd_context *gate;
static struct addrinfo *etcd_address;
static int pipe_ends[2];

static int add(int *counter, int amount)
{
    pthread_mutex_lock(&lock);
    int sum = *counter += amount;
    pthread_mutex_unlock(&lock);
    return sum;
}

static bool reaches(int *counter, int wanted)
{
    for (int64_t end = now_ms() + PATIENCE_MS; add(counter, 0) < wanted && now_ms() < end;) poll(NULL, 0, 2);
    return add(counter, 0) == wanted;
}

static int socket_to_etcd(void)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (fd < 0 || connect(fd, etcd_address->ai_addr, etcd_address->ai_addrlen) != 0) bail_out("cannot connect to etcd");
    return fd;
}

static int late_socket(const etcd_context *context)
{
    int pair[2];
    int number = add(&seen.hanging, 1);
    if (number > PER_CLIENT) bail_out("too many dials run at once");
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0) bail_out("no socket pair");
    add(&seen.peers[number - 1], pair[1]);
    if (etcd_context_wait(context, -1) == ETCD_OK) add(&seen.abandoned, 1);
    (void)etcd_context_wait(gate, -1);
    return pair[0];
}

/* The host says what it does. */
static int64_t dial(void *user_data, const etcd_context *context, const char *host, int32_t port, bool tls, const char *protocol,
                    bool *did_tls, char *message, size_t message_size)
{
    if (user_data != &seen.drops) bail_out("the dialer got other user data");
    add(&seen.http1, strcmp(protocol, "http/1.1") == 0);
    add(&seen.http2, strcmp(protocol, "h2") == 0);
    *did_tls = tls;
    if (strcmp(host, "etcd.invalid") == 0) return socket_to_etcd();
    if (strcmp(host, "hangs.invalid") == 0) return late_socket(context);
    if (strcmp(host, "pipe.invalid") == 0) return pipe_ends[0];
    if (strcmp(host, "huge.invalid") == 0) return INT64_MAX;
    if (strcmp(host, "unconnected.invalid") == 0) return socket(AF_INET, SOCK_STREAM, 0);
    if (strcmp(host, "datagrams.invalid") == 0) return socket(AF_INET, SOCK_DGRAM, 0);
    if (strcmp(host, "mute.invalid") == 0) return -7;
    if (strcmp(host, "endless.invalid") == 0) memset(message, 'x', message_size);
    else (void)snprintf(message, message_size, "no way to\n%s %d \xff", host, (int)port);
    return -1;
}

static void count_drop(void *drops) { add(drops, 1); }

static etcd_client *dialing_client(const char *endpoints, etcd_protocol protocol, int64_t connect_timeout_ms)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    memset(&seen, 0, sizeof seen);
    gate = etcd_context_new(NULL);
    if (etcd_config_add_endpoint(config, endpoints) != ETCD_OK || etcd_config_set_protocol(config, protocol) != ETCD_OK ||
        etcd_config_set_request_timeout_ms(config, PATIENCE_MS) != ETCD_OK ||
        etcd_config_set_connect_timeout_ms(config, connect_timeout_ms) != ETCD_OK ||
        etcd_config_set_proxy(config, "http://proxy.invalid:3128") != ETCD_OK ||
        etcd_config_set_dialer(config, dial, &seen.drops, count_drop) != ETCD_OK || etcd_client_new(config, &client, NULL) != ETCD_OK)
        bail_out("no client");
    etcd_config_free(config);
    return client;
}

static bool is_closed_unused(int peer)
{
    char byte = 0;
    struct pollfd readable = {peer, POLLIN, 0};
    bool is_closed = poll(&readable, 1, PATIENCE_MS) == 1 && read(peer, &byte, 1) == 0;
    close(peer);
    return is_closed;
}

static void finish(etcd_client *client)
{
    int closed = 0;
    CHECK_STATUS(ETCD_OK, etcd_client_close(client, PATIENCE_MS, NULL), NULL, "closing waits for no dial");
    etcd_client_free(client);
    if (add(&seen.hanging, 0) > 0) CHECK(add(&seen.drops, 0) == 0, "the user data stays while a dial runs");
    etcd_context_cancel(gate);
    CHECK(reaches(&seen.drops, 1), "the user data is dropped once");
    for (int i = 0; i < seen.hanging; i++) closed += is_closed_unused(seen.peers[i]);
    if (seen.hanging > 0) CHECK(closed == seen.hanging && seen.abandoned == closed, "each context ends, and each late socket is closed");
    etcd_context_free(gate);
}

static etcd_status result_of(etcd_future *future)
{
    (void)etcd_future_wait(future, -1);
    etcd_status status = etcd_future_take(future, NULL);
    etcd_future_free(future);
    return status;
}

static void test_both_apis(const char *endpoint)
{
    etcd_client *client = dialing_client(endpoint, ETCD_PROTOCOL_AUTO, PATIENCE_MS);
    CHECK(kv_round_trip(client, test_key("kv"), "1"), "the v3 API works at %s", endpoint);
    CHECK_STATUS(ETCD_OK, etcd_keys_set(client, NULL, test_key("a"), "1", ETCD_STRLEN, NULL, NULL, NULL), NULL, "so does the keys API");
    CHECK_STATUS(ETCD_OK, result_of(etcd_keys_get_async(client, NULL, test_key("a"), NULL)), NULL, "also in the background");
    CHECK(add(&seen.http1, 0) > 0 && add(&seen.http2, 0) > 0, "the dialer is told each protocol");
    remove_test_keys(client);
    remove_test_kvs(client);
    finish(client);
}

static void test_failure(const char *endpoint, const char *words)
{
    etcd_client *client = dialing_client(endpoint, ETCD_PROTOCOL_V3, PATIENCE_MS);
    etcd_error *error = NULL;
    etcd_status status = etcd_kv_put(client, NULL, "a", ETCD_STRLEN, "1", ETCD_STRLEN, NULL, NULL, &error);
    const etcd_error *cause = etcd_error_list_get(error, 0);
    CHECK(etcd_error_status(cause) == ETCD_ERR_CONNECT && strstr(etcd_error_message(cause), words) != NULL, "the error says: %s", words);
    if (strstr(endpoint, "mute.invalid")) CHECK(etcd_error_system_code(cause) == -7, "the error has the dialer's number");
    CHECK(etcd_error_outcome(error) == ETCD_NOT_APPLIED, "nothing was sent");
    CHECK_STATUS(ETCD_ERR_CLUSTER, status, &error, endpoint);
    finish(client);
}

static void test_deadline(etcd_protocol protocol)
{
    etcd_client *client = dialing_client("http://hangs.invalid:1", protocol, 2000);
    /* On a busy machine, a short deadline can pass before the dial begins. */
    for (int64_t ms = 100; add(&seen.hanging, 0) == 0 && ms < PATIENCE_MS; ms *= 2) {
        etcd_context *context = etcd_context_with_timeout_ms(NULL, ms);
        CHECK_STATUS(ETCD_ERR_DEADLINE_EXCEEDED, etcd_keys_get(client, context, "/a", NULL, NULL, NULL), NULL, "the dialer blocks");
        etcd_context_free(context);
    }
    (void)reaches(&seen.abandoned, 1);
    CHECK(add(&seen.abandoned, 0) > 0, "the dialer's context ends with the connect timeout, although no call runs");
    finish(client);
}

static void start_hanging_calls(etcd_client *client, const etcd_context *context, int port)
{
    char endpoint[64];
    (void)snprintf(endpoint, sizeof endpoint, "http://hangs.invalid:%d", port);
    for (int i = 0; i < CALLS; i++) etcd_future_free(etcd_client_health_async(client, context, endpoint));
}

static bool is_renewed(etcd_client *client, const etcd_session *session)
{
    int64_t before = INT64_MAX;
    for (int64_t end = now_ms() + PATIENCE_MS; now_ms() < end; poll(NULL, 0, 50)) {
        etcd_lease_info *info = NULL;
        if (etcd_lease_get(client, NULL, etcd_session_lease(session), 0, &info, NULL) != ETCD_OK) return false;
        int64_t left = etcd_lease_info_ttl_ms(info);
        etcd_lease_info_free(info);
        if (left > before) return true;
        before = left;
    }
    return false;
}

static void test_limits(void)
{
    etcd_client *client = dialing_client("http://etcd.invalid:1", ETCD_PROTOCOL_V2, PATIENCE_MS);
    etcd_session *session = NULL;
    start_hanging_calls(client, NULL, 1);
    CHECK(reaches(&seen.hanging, PER_ENDPOINT), "the dials to one endpoint hang");
    CHECK(kv_round_trip(client, test_key("kv"), "1"), "another endpoint gets a new connection");
    CHECK_STATUS(ETCD_OK, etcd_session_new(client, NULL, 9000, &session, NULL), NULL, "a session begins");
    CHECK(is_renewed(client, session), "and is renewed");
    CHECK(add(&seen.hanging, 0) == PER_ENDPOINT, "further dials to that endpoint wait");
    for (int port = 2; port <= PER_CLIENT / PER_ENDPOINT; port++) {
        etcd_context *context = etcd_context_new(NULL);
        start_hanging_calls(client, context, port);
        CHECK(reaches(&seen.hanging, port * PER_ENDPOINT), "the dials to %d endpoints hang", port);
        /* Only the dials stay, or the limit on concurrent calls would hide that on threads. */
        etcd_context_cancel(context);
        etcd_context_free(context);
    }
    start_hanging_calls(client, NULL, 9);
    CHECK(is_renewed(client, session), "calls and the session go on while all threads are taken");
    CHECK(add(&seen.hanging, 0) == PER_CLIENT, "further dials wait");
    remove_test_kvs(client);
    etcd_session_free(session);
    finish(client);
}

static void test_removal(const char *endpoints)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    memset(&seen, 0, sizeof seen);
    (void)etcd_config_add_endpoint(config, endpoints);
    (void)etcd_config_set_request_timeout_ms(config, PATIENCE_MS);
    (void)etcd_config_set_dialer(config, dial, &seen.drops, count_drop);
    CHECK(etcd_config_set_dialer(config, NULL, &seen.drops, count_drop) == ETCD_OK && seen.drops == 2, "NULL removes the dialer");
    CHECK(etcd_client_new(config, &client, NULL) == ETCD_OK && kv_round_trip(client, test_key("kv"), "1"), "the library connects");
    remove_test_kvs(client);
    (void)etcd_client_close(client, PATIENCE_MS, NULL);
    etcd_client_free(client);
    etcd_config_free(config);
}

static bool has_dialer_thread(void)
{
    glob_t threads;
    bool found = false;
    if (glob("/proc/self/task/*/comm", 0, NULL, &threads) != 0) return false;
    for (size_t i = 0; i < threads.gl_pathc; i++) {
        char name[32] = "";
        int fd = open(threads.gl_pathv[i], O_RDONLY);
        if (fd < 0) continue;
        found = found || (read(fd, name, sizeof name - 1) > 0 && strcmp(name, "etcd-dialer\n") == 0);
        close(fd);
    }
    globfree(&threads);
    return found;
}

int main(void)
{
    const char *endpoints = getenv("ETCD_ENDPOINTS");
    const struct addrinfo hints = {.ai_family = AF_INET};
    char host[256];
    char port[8];
    if (endpoints == NULL || sscanf(endpoints, "http://%255[^:]:%7[0-9]", host, port) != 2 ||
        getaddrinfo(host, port, &hints, &etcd_address) != 0)
        bail_out("ETCD_ENDPOINTS does not begin with http://host:port");
    if (pipe(pipe_ends) != 0) bail_out("no pipe");

    test_both_apis("http://etcd.invalid:1");
    test_both_apis("https://etcd.invalid:1");
    test_failure("http://far.invalid:7", "cannot connect to http://far.invalid:7: the dialer failed: no way to far.invalid 7");
    test_failure("unix:///no/etcd.sock", "no way to /no/etcd.sock -1");
    test_failure("http://mute.invalid:1", "the dialer failed without a message");
    test_failure("http://endless.invalid:1", "the dialer failed: xxx");
    test_failure("http://unconnected.invalid:1", "it must be a connected stream socket");
    test_failure("http://datagrams.invalid:1", "it has another type");
    test_failure("http://huge.invalid:1", "which is not a socket");
    test_failure("http://pipe.invalid:1", "which is not a socket");
    CHECK(close(pipe_ends[0]) == 0 && close(pipe_ends[1]) == 0, "what is not a socket stays open");
    test_deadline(ETCD_PROTOCOL_V2);
    test_deadline(ETCD_PROTOCOL_V3);
    test_limits();
    test_removal(endpoints);

    for (int64_t end = now_ms() + PATIENCE_MS; has_dialer_thread() && now_ms() < end;) poll(NULL, 0, 2);
    CHECK(!has_dialer_thread(), "the dialer's threads end");
    freeaddrinfo(etcd_address);
    return checks_done();
}
