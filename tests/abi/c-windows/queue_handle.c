/* The handle of a queue: signalled exactly while callbacks wait, and what WaitForSingleObject needs to be woken by them. */
#include "../c/server.h"

static const char ANSWER[] = "HTTP/1.1 200 OK\r\nX-Etcd-Index: 1\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
                             "{\"action\":\"get\",\"node\":{\"key\":\"/a\",\"value\":\"one\",\"modifiedIndex\":1,\"createdIndex\":1}}";

static int called;

static void count(void *user_data, etcd_future *future)
{
    (void)user_data;
    if (etcd_future_take(future, NULL) == ETCD_OK) called++;
}

static int is_signalled(etcd_queue *queue)
{
    return WaitForSingleObject(etcd_queue_handle(queue), 0) == WAIT_OBJECT_0;
}

/* The callback of a call that has ended waits in the queue. */
static void add_callback(etcd_queue *queue, etcd_client *client)
{
    etcd_future *future = etcd_keys_get_async(client, NULL, "/a", NULL);
    if (etcd_future_wait(future, 30000) != ETCD_OK) bail_out("no answer");
    if (etcd_future_on_ready(future, queue, count, NULL, NULL) != ETCD_OK) bail_out("no callback");
    etcd_future_free(future);
}

static void signalled_while_callbacks_wait(etcd_client *client)
{
    etcd_queue *queue = etcd_queue_new(), *late = etcd_queue_new();
    HANDLE handle = etcd_queue_handle(queue);
    DWORD flags = HANDLE_FLAG_INHERIT;

    CHECK(handle != NULL && etcd_queue_handle(queue) == handle, "a queue has one handle");
    CHECK(GetHandleInformation(handle, &flags) && (flags & HANDLE_FLAG_INHERIT) == 0, "child processes do not inherit it");
    CHECK(etcd_queue_fd(queue) == -1, "and no descriptor");
    CHECK(!is_signalled(queue), "nothing waits");
    add_callback(queue, client);
    add_callback(queue, client);
    CHECK(is_signalled(queue) && is_signalled(queue), "two callbacks wait; to ask changes nothing");
    CHECK(etcd_queue_poll(queue, 0, 1) == 1 && is_signalled(queue), "one is left");
    CHECK(etcd_queue_poll(queue, 0, 1) == 1 && !is_signalled(queue), "none is left");
    etcd_queue_wakeup(queue);
    CHECK(is_signalled(queue), "woken");
    CHECK(etcd_queue_poll(queue, -1, 0) == 0 && !is_signalled(queue), "the poll that was woken has come back");
    add_callback(late, client);
    CHECK(is_signalled(late), "asked for when something waits already");
    etcd_queue_free(late);
    etcd_queue_free(queue);
}

static DWORD WINAPI wait_and_run(void *queue)
{
    return WaitForSingleObject(etcd_queue_handle(queue), 30000) == WAIT_OBJECT_0 ? (DWORD)etcd_queue_poll(queue, 0, 0) : 100;
}

/* The answer comes from another thread, in which the event is set. */
static void wakes_who_waits(etcd_client *client)
{
    etcd_queue *queue = etcd_queue_new();
    HANDLE thread = CreateThread(NULL, 0, wait_and_run, queue, 0, NULL);
    etcd_future *future = etcd_keys_get_async(client, NULL, "/a", NULL);
    DWORD ran = 0;

    if (etcd_future_on_ready(future, queue, count, NULL, NULL) != ETCD_OK) bail_out("no callback");
    if (WaitForSingleObject(thread, 60000) != WAIT_OBJECT_0 || !GetExitCodeThread(thread, &ran)) bail_out("no thread");
    CHECK(ran == 1, "who waited ran one callback (%d)", (int)ran);
    CloseHandle(thread);
    etcd_future_free(future);
    etcd_queue_free(queue);
}

int main(void)
{
    test_server server;
    etcd_client *client;
    server_answer(&server, ANSWER);
    client = client_over_v2(server.url, 30000);
    signalled_while_callbacks_wait(client);
    wakes_who_waits(client);
    CHECK(called == 3, "three callbacks in all (%d): the fourth was freed with its queue", called);
    CHECK_STATUS(ETCD_OK, etcd_client_close(client, 30000, NULL), NULL, "close");
    etcd_client_free(client);
    server_stop(&server);
    return checks_done();
}
