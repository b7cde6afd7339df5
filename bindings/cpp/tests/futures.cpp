// Asynchronous calls: waited for, taken, cancelled, and with callbacks.
#include "check.hpp"
#include "silent_server.hpp"

#include <memory>
#include <thread>

using namespace std::chrono_literals;

static void a_future_is_awaited_and_taken_once(const etcd::client& client)
{
    const std::string key = check::key("future");
    const auto set = client.set_async(key, "one", etcd::set_options().ttl(1h));
    const auto response = set.await();
    CHECK(response && response->node().value() == "one" && response->node().ttl() == 1h, "await gives the response");
    CHECK(set.is_ready(), "it is ready then");
    CHECK_FAILURE(etcd::status::already_taken, set.take(), "and taken");

    const auto get = client.get_async(key, etcd::get_options().quorum());
    CHECK_SUCCESS(get.wait(), "wait");
    const auto taken = get.take();
    CHECK(taken && taken->node().value() == "one", "take");
    CHECK(client.create_async(key, "two").await().error().api_code() == etcd::api_code::node_exist,
          "its error is that of the call");
    CHECK_SUCCESS(client.update_async(key, "three").await(), "update");
    CHECK_SUCCESS(client.remove_async(key, etcd::delete_options().prev_value("three")).await(), "remove");
    CHECK_SUCCESS(client.create_in_order_async(check::key("queue"), "x", etcd::create_in_order_options().ttl(1h)).await(),
                  "create in order");
}

static void a_future_that_goes_on_is_not_ready()
{
    const silent_server server;
    const auto client = etcd::client::make(server.endpoint());
    if (!CHECK_SUCCESS(client, "a client of a server that never answers")) return;

    const auto future = client->set_async("/a", "b", etcd::set_options().prev_exist(etcd::prev_exist::exist), etcd::context::with_cancel());
    server.wait_for_connection();
    CHECK(!future.is_ready(), "its call goes on");
    CHECK_FAILURE(etcd::status::not_ready, future.take(), "there is nothing to take");
    CHECK_FAILURE(etcd::status::not_ready, future.wait_for(1ms), "nor after a wait");
    CHECK_FAILURE(etcd::status::not_ready, future.wait_for(-1s), "and a negative time does not wait for ever");
    future.cancel();
    const auto ended = future.await();
    CHECK_FAILURE(etcd::status::canceled, ended, "cancel ends it");
    CHECK(ended.error().is_canceled(), "as what it is");

    const auto context = etcd::context::with_cancel();
    const auto limited = client->get_async("/a", {}, context);
    context.cancel();
    CHECK_FAILURE(etcd::status::canceled, limited.await(), "and so does the end of its context");
    CHECK_FAILURE(etcd::status::deadline_exceeded, client->get("/a", {}, etcd::context::with_timeout(10ms)), "a deadline too");
}

static void callbacks_come_in_the_queue(const etcd::client& client)
{
    const etcd::queue queue;
    CHECK_EQUAL(0, queue.poll().value_or(-1), "an empty queue has nothing to run");
    const int many = 100;
    int succeeded = 0;
    for (int i = 0; i < many; i++) {
        // The callable is move-only, and the future is gone at the end of the statement.
        auto number = std::make_unique<int>(i);
        CHECK_SUCCESS(client.set_async(check::key("many/" + std::to_string(i)), std::to_string(i), {}, etcd::context::with_timeout(60s))
                          .on_ready(queue,
                                    [&succeeded, number = std::move(number)](etcd::result<etcd::response> result) {
                                        if (result && result->node().value() == std::to_string(*number)) succeeded++;
                                    }),
                      "a callback is taken");
    }
    int ran = 0;
    while (ran < many) {
        const auto some = queue.poll_for(60s, 7);
        if (!CHECK_SUCCESS(some, "poll") || *some == 0) break;
        if (*some > 7) CHECK(false, "no more are run than wanted");
        ran += *some;
    }
    CHECK_EQUAL(many, succeeded, "each gets what its call brought");
}

static void a_wakeup_ends_the_wait(const etcd::client&)
{
    const etcd::queue queue;
    std::thread waking([&] { queue.wakeup(); });
    CHECK_EQUAL(0, queue.poll_or_wait().value_or(-1), "a poll that waits for ever returns");
    waking.join();
}

static void one_future_has_one_callback(const etcd::client& client)
{
    const etcd::queue queue;
    const auto future = client.get_async(check::key("many"));
    CHECK_SUCCESS(future.on_ready(queue, [](const etcd::result<etcd::response>&) {}), "the first");
    CHECK_FAILURE(etcd::status::busy, future.on_ready([](const etcd::result<etcd::response>&) {}), "the second is refused");
    CHECK_EQUAL(1, queue.poll_for(60s).value_or(-1), "the first is called");
    CHECK_FAILURE(etcd::status::already_taken, future.take(), "and has taken the result");

    bool is_called = false;
    const auto bad = client.set_async("/a", "b", etcd::set_options().ttl(0s));
    CHECK_FAILURE(etcd::status::invalid_argument, bad.on_ready(queue, [&](auto&&) { is_called = true; }),
                  "a call that was not begun says so at once");
    CHECK(bad.is_ready() && bad.wait() && bad.wait_for(0s) && !is_called, "and does not make anybody wait");
}

static void blocking_inside_a_callback_is_refused(const etcd::client& client)
{
    const etcd::queue queue;
    etcd::status inside = etcd::status::ok, polled = etcd::status::ok;
    (void)client.get_async(check::key("many")).on_ready(queue, [&](const auto&) {
        inside = client.get(check::key("many")).error().status();
        polled = queue.poll().error().status();
    });
    (void)queue.poll_for(60s);
    CHECK_EQUAL(etcd::status::would_deadlock, inside, "a blocking call");
    CHECK_EQUAL(etcd::status::would_deadlock, polled, "a poll");
}

int main()
{
    const etcd::client client = check::client();
    a_future_is_awaited_and_taken_once(client);
    a_future_that_goes_on_is_not_ready();
    callbacks_come_in_the_queue(client);
    a_wakeup_ends_the_wait(client);
    one_future_has_one_callback(client);
    blocking_inside_a_callback_is_refused(client);
    (void)client.remove(check::key(""), etcd::delete_options().recursive());
    (void)client.close();
    return check::done();
}
