/* Calls and watches that do not block, from C: run by a queue in the program's own loop, or by the library's thread. */
#include "server.h"

static etcd_error *error;

typedef struct {
    etcd_client *client;
    etcd_queue *queue;
    etcd_watcher *watcher;
    int called, dropped, failed, events;
    uint64_t last_index;
} host;

static void count_drop(void *user_data)
{
    ((host *)user_data)->dropped++;
}

static void get_is_ready(void *user_data, etcd_future *future)
{
    host *self = user_data;
    etcd_response *response = NULL;
    if (etcd_future_take_response(future, &response, NULL) != ETCD_OK) self->failed++;
    etcd_response_free(response);
    self->called++;
}

/* The next call begins in the callback of the one before. */
static void set_is_ready(void *user_data, etcd_future *future)
{
    host *self = user_data;
    etcd_future *next;
    etcd_error *failure = NULL;
    if (etcd_future_take(future, &failure) != ETCD_OK && self->failed++ == 0) printf("# %s\n", etcd_error_message(failure));
    etcd_error_free(failure);
    if (etcd_keys_get(self->client, NULL, "/a", NULL, NULL, NULL) != ETCD_ERR_WOULD_DEADLOCK) self->failed++;
    next = etcd_keys_get_async(self->client, NULL, test_key("many"), NULL);
    if (etcd_future_on_ready(next, self->queue, get_is_ready, self, count_drop) != ETCD_OK) self->failed++;
    etcd_future_free(next);
    self->called++;
}

static int has_news(etcd_queue *queue)
{
#ifdef _WIN32
    return WaitForSingleObject(etcd_queue_handle(queue), 1000) == WAIT_OBJECT_0;
#else
    struct pollfd polled = {etcd_queue_fd(queue), POLLIN, 0};
    return poll(&polled, 1, 1000) > 0;
#endif
}

static void run_until(host *self, const int *counter, int target)
{
    int64_t until = now_ms() + 60000;
    while (*counter < target && now_ms() < until)
        if (has_news(self->queue)) (void)etcd_queue_poll(self->queue, 0, 0);
}

static void a_loop_of_ones_own(etcd_client *client)
{
    host self = {NULL, NULL, NULL, 0, 0, 0, 0, 0};
    int number;

    self.client = client;
    self.queue = etcd_queue_new();
    for (number = 0; number < 100; number++) {
        etcd_future *future = etcd_keys_set_async(client, NULL, test_key("many"), "v", ETCD_STRLEN, NULL);
        if (etcd_future_on_ready(future, self.queue, set_is_ready, &self, count_drop) != ETCD_OK) bail_out("no callback");
        etcd_future_free(future);
    }
    run_until(&self, &self.dropped, 200);
    CHECK(self.called == 200 && self.dropped == 200 && self.failed == 0, "200 callbacks (%d), 200 drops (%d), no failure (%d)", self.called,
          self.dropped, self.failed);
    etcd_queue_free(self.queue);
}

static void event(void *user_data, const etcd_response *response, const etcd_error *failure)
{
    host *self = user_data;
    uint64_t index;
    if (failure != NULL) {
        self->failed++;
        return;
    }
    index = etcd_node_modified_index(etcd_response_node(response));
    if (index <= self->last_index) self->failed++;
    self->last_index = index;
    /* Borrowed: this does nothing. */
    etcd_response_free((etcd_response *)(uintptr_t)response);
    if (++self->events == 50 && etcd_watcher_stop(self->watcher, 0) != ETCD_OK) self->failed++;
}

static void a_watch_that_stops_itself(etcd_client *client)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_response *response = NULL;
    host self = {NULL, NULL, NULL, 0, 0, 0, 0, 0};
    int number;

    self.queue = etcd_queue_new();
    CHECK_STATUS(ETCD_OK, etcd_keys_set(client, NULL, test_key("watched"), "v", ETCD_STRLEN, NULL, &response, &error), &error, "set");
    self.last_index = etcd_response_index(response);
    if (etcd_watcher_options_set_after_index(options, self.last_index) != ETCD_OK) bail_out("an option is refused");
    CHECK_STATUS(ETCD_OK, etcd_watcher_new(client, test_key("watched"), options, &self.watcher, &error), &error, "a watcher");
    etcd_watcher_options_free(options);
    etcd_response_free(response);
    CHECK_STATUS(ETCD_OK, etcd_watcher_start(self.watcher, self.queue, event, &self, count_drop, &error), &error, "start");
    for (number = 0; number < 60; number++) etcd_future_free(etcd_keys_set_async(client, NULL, test_key("watched"), "w", 1, NULL));
    run_until(&self, &self.dropped, 1);
    CHECK(self.events == 50 && self.failed == 0, "50 events (%d), the last of which stopped the watch; %d failures", self.events, self.failed);
    etcd_watcher_free(self.watcher);
    etcd_queue_free(self.queue);
}

/* Frees everything with calls in flight: no callback runs, and nothing leaks or is freed twice. */
static void frees_in_any_order(void)
{
    int order;
    for (order = 0; order < 6; order++) {
        host self = {NULL, NULL, NULL, 0, 0, 0, 0, 0};
        etcd_future *future;
        test_server server;
        server_hang(&server);
        self.client = client_of(server.url);
        self.queue = etcd_queue_new();
        future = etcd_keys_get_async(self.client, NULL, "/a", NULL);
        if (etcd_future_on_ready(future, self.queue, get_is_ready, &self, count_drop) != ETCD_OK) bail_out("no callback");
        server_wait_for_connection(&server);
        if (order % 2 == 0) etcd_future_cancel(future);
        /* A close waits for the user data to be freed, wherever the queue is by then. */
        if (order / 2 == 0) etcd_queue_free(self.queue);
        if (order / 2 == 1) etcd_future_free(future);
        CHECK_STATUS(ETCD_OK, etcd_client_close(self.client, 20000, &error), &error, "close");
        etcd_client_free(self.client);
        if (order / 2 != 0) etcd_queue_free(self.queue);
        if (order / 2 != 1) etcd_future_free(future);
        CHECK(self.called == 0 && self.dropped == 1, "order %d: nobody is called, and one drop (%d)", order, self.dropped);
        server_stop(&server);
    }
}

static void no_queue_at_all(etcd_client *client)
{
    host self = {NULL, NULL, NULL, 0, 0, 0, 0, 0};
    int number;
    for (number = 0; number < 50; number++) {
        etcd_future *future = etcd_keys_get_async(client, NULL, test_key("many"), NULL);
        if (etcd_future_on_ready(future, NULL, get_is_ready, &self, count_drop) != ETCD_OK) bail_out("no callback");
        etcd_future_free(future);
    }
    CHECK_STATUS(ETCD_OK, etcd_client_close(client, 60000, &error), &error, "close");
    CHECK(self.called == 50 && self.dropped == 50, "all are told before close returns (%d, %d)", self.called, self.dropped);
}

/* There are more of them than places in any queue of calls. */
static void calls_to_a_member_that_hangs_keep_no_others_waiting(etcd_client *client)
{
    enum { COUNT = 300 };
    etcd_future *hanging[COUNT];
    etcd_future *healthy;
    test_server member;
    int index;
    server_hang(&member);
    for (index = 0; index < COUNT; index++) hanging[index] = etcd_maintenance_status_async(client, NULL, member.url);
    healthy = etcd_maintenance_status_async(client, NULL, NULL);
    if (etcd_future_wait(healthy, -1) != ETCD_OK) bail_out("cannot wait");
    CHECK_STATUS(ETCD_OK, etcd_future_take_member_status(healthy, NULL, &error), &error, "another member answers");
    CHECK(!etcd_future_is_ready(hanging[0]), "before the first call has given up");
    etcd_future_free(healthy);
    for (index = 0; index < COUNT; index++) {
        etcd_future_cancel(hanging[index]);
        etcd_future_free(hanging[index]);
    }
    server_stop(&member);
}

int main(void)
{
    etcd_client *client = test_client();
    a_loop_of_ones_own(client);
    a_watch_that_stops_itself(client);
    frees_in_any_order();
    calls_to_a_member_that_hangs_keep_no_others_waiting(client);
    remove_test_keys(client);
    no_queue_at_all(client);
    close_and_free(client);
    return checks_done();
}
