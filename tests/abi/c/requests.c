/* Options and calls whose effect shows only in the requests of v2, or in what a server makes of them. The test itself plays the server. */
#include "awaited.h"
#include "server.h"

static char request[8192];

static void reply(int connection, const char *text)
{
    if (send(connection, text, strlen(text), MSG_NOSIGNAL) < 0) bail_out("cannot send");
}

/* Returns the connection of the next request, whose head is then in `request`. Answers the read before a write. */
static int next_request(test_server *server)
{
    for (;;) {
        server_wait_for_connection(server);
        int connection = accept(server->fd, NULL, NULL);
        if (connection < 0) bail_out("no connection");
        request[0] = '\0';
        for (size_t length = 0; strstr(request, "\r\n\r\n") == NULL;) {
            ssize_t count = recv(connection, request + length, sizeof request - 1 - length, 0);
            if (count <= 0) bail_out("no request");
            length += (size_t)count;
            request[length] = '\0';
        }
        if (!is_read_before_write(request)) return connection;
        reply(connection, quorum_proof);
        close(connection);
    }
}

/* The body lasts until the connection is shut down. */
static const char head[] = "HTTP/1.1 200 OK\r\nConnection: close\r\nX-Etcd-Cluster-Id: 1\r\nX-Etcd-Index: 1\r\n\r\n";

static void send_node(int connection, int index)
{
    char node[128];
    snprintf(node, sizeof node, "{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"value\":\"v\",\"modifiedIndex\":%d,\"createdIndex\":%d}}\n", index, index);
    reply(connection, node);
}

static void test_a_header(test_server *server, etcd_client *client)
{
    FINE(etcd_client_set_header(client, "X-Name", "value", &error));
    etcd_future *future = etcd_keys_get_async(client, NULL, "/k", NULL);
    int connection = next_request(server);
    HARMLESS(strstr(request, "\r\nX-Name: value\r\n") != NULL);
    etcd_future_free(future);
    close(connection);
}

/* The second copy leaves after half of the timeout. */
static void test_a_resent_set(test_server *server, etcd_client *client)
{
    etcd_set_options *options = etcd_set_options_new();
    etcd_response *response = NULL;
    FINE(etcd_set_options_set_resend(options, 1));
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 4000);
    etcd_future *future = etcd_keys_set_async(client, context, "/k", "v", 1, options);
    int unanswered = next_request(server);
    int connection = next_request(server);
    reply(connection, head);
    send_node(connection, 2);
    shutdown(connection, SHUT_WR);
    TAKE(future, etcd_future_take_response, &response);
    HARMLESS(etcd_response_was_resent(response));
    close(unanswered);
    close(connection);
    etcd_response_free(response);
    etcd_context_free(context);
    etcd_set_options_free(options);
}

/* Frees the options. */
static etcd_watcher *watch_after(etcd_client *client, uint64_t index, etcd_watcher_options *options)
{
    etcd_watcher *watcher = NULL;
    FINE(etcd_watcher_options_set_after_index(options, index));
    FINE(etcd_watcher_options_set_idle_timeout_ms(options, 0));
    FINE(etcd_watcher_new(client, "/k", options, &watcher, &error));
    etcd_watcher_options_free(options);
    return watcher;
}

static void test_a_watch_without_a_stream(test_server *server, etcd_client *client)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    FINE(etcd_watcher_options_set_stream(options, 0));
    etcd_watcher *watcher = watch_after(client, 1, options);
    etcd_future *future = etcd_watcher_next_async(watcher, NULL);
    int connection = next_request(server);
    HARMLESS(strstr(request, "wait=true") != NULL && strstr(request, "stream=true") == NULL);
    etcd_future_free(future);
    etcd_watcher_free(watcher);
    close(connection);
}

static etcd_watcher *lingering_watcher(etcd_client *client, uint64_t index)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    FINE(etcd_watcher_options_set_linger_ms(options, PATIENCE_MS));
    return watch_after(client, index, options);
}

/* The first watcher gives two events, because after one its watch would linger by default. */
static void test_a_lingering_watch(test_server *server, etcd_client *client)
{
    etcd_watcher *watcher = lingering_watcher(client, 1);
    etcd_future *future = etcd_watcher_next_async(watcher, NULL);
    int connection = next_request(server);
    HARMLESS(strstr(request, "stream=true") != NULL);
    reply(connection, head);
    send_node(connection, 2);
    send_node(connection, 3);
    DONE(future);
    DONE(etcd_watcher_next_async(watcher, NULL));
    etcd_watcher_free(watcher);

    /* No second connection is answered. */
    watcher = lingering_watcher(client, 3);
    send_node(connection, 4);
    DONE(etcd_watcher_next_async(watcher, NULL));
    etcd_watcher_free(watcher);
    close(connection);
}

static void test_sync(test_server *server, etcd_client *client)
{
    char members[256], answer[512];
    test_server advertised;
    snprintf(answer, sizeof answer, "%s{}", head);
    server_answer(&advertised, answer);
    snprintf(members, sizeof members, "{\"members\":[{\"id\":\"1\",\"name\":\"m\",\"peerURLs\":[],\"clientURLs\":[\"%s\"]}]}", advertised.url);

    etcd_future *future = etcd_client_sync_async(client, NULL);
    int connection = next_request(server);
    reply(connection, head);
    reply(connection, members);
    shutdown(connection, SHUT_WR);
    DONE(future);
    etcd_strings *endpoints = NULL;
    FINE(etcd_client_endpoints(client, &endpoints, &error));
    CHECK_TEXT(advertised.url, etcd_strings_get(endpoints, 0), "the first endpoint");
    etcd_strings_free(endpoints);
    close(connection);
    server_stop(&advertised);
}

static void run(void (*test)(test_server *, etcd_client *))
{
    test_server server;
    server_hang(&server);
    etcd_client *client = client_over_v2(server.url, PATIENCE_MS);
    test(&server, client);
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    server_stop(&server);
}

int main(void)
{
    run(test_a_header);
    run(test_a_resent_set);
    run(test_a_watch_without_a_stream);
    run(test_a_lingering_watch);
    run(test_sync);
    return checks_done();
}
