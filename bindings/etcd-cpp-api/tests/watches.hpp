// Watcher and watch().
#pragma once

#include "harness.hpp"

TEST(a_watcher_describes_each_change)
{
    etcd::SyncClient client(endpoints());
    const Responses seen;
    const etcd::Watcher watcher(client, key(""), seen, true);
    const int64_t created = OK(client.put(key("a"), "1")).index();
    OK(client.put(key("a"), "2"));
    OK(client.put(key("b"), "3"));
    OK(client.rmdir(key(""), true));

    const etcd::Response first = OK(seen.take()), second = OK(seen.take());
    CHECK(first.action() == "create" && first.index() == created && first.events().size() == 1 && !first.events()[0].has_prev_kv());
    CHECK(second.action() == "set" && second.value().as_string() == "2" && second.prev_value().as_string() == "1");
    CHECK(first.watch_id() > 0 && first.watch_id() == second.watch_id());
    CHECK(OK(seen.take()).value().key() == key("b"));
    const etcd::Response deleted = OK(seen.take());
    CHECK(deleted.action() == "delete" && deleted.value().key() == key("a") && deleted.events().size() == 2);
    CHECK(deleted.events()[1].event_type() == etcd::Event::EventType::DELETE_ && deleted.events()[1].prev_kv().as_string() == "3");
}

TEST(the_index_of_a_watcher_is_inclusive_and_0_means_now)
{
    etcd::SyncClient client(endpoints());
    OK(client.put(key("a"), "1"));
    const int64_t second = OK(client.put(key("a"), "2")).index();
    OK(client.put(key("a"), "3"));
    const Responses past, now, future;
    const etcd::Watcher from_past(client, key("a"), second, past);
    const etcd::Watcher from_now(endpoints(), key("a"), key("b"), 0, now);
    const etcd::Watcher from_future(client, key("a"), OK(client.head()).index() + 1, future);
    OK(client.put(key("a"), "4"));
    // The history comes from etcd in one message.
    for (const char* value : {"2", "3", "4"}) CHECK(OK(past.take()).value().as_string() == value);
    CHECK(OK(now.take()).value().as_string() == "4");
    CHECK(OK(future.take()).value().as_string() == "4");
}

TEST(a_single_watch_returns_the_next_changes)
{
    etcd::Client client(endpoints());
    client.set_grpc_timeout(std::chrono::seconds(60));
    const pplx::task<etcd::Response> next = client.watch(key("a"));
    CHECK(!next.is_done());
    const int64_t revision = OK(client.put(key("a"), "1").get()).index();
    CHECK(OK(next.get()).action() == "create");
    OK(client.put(key("b"), "2").get());
    CHECK(OK(client.watch(key(""), revision, true).get()).events().size() == 2);

    const etcd::Response early = OK(client.sync_client()->watch(key("a"), revision + 1000000));
    CHECK(early.events().empty() && early.action() == "watch" && early.index() > revision);
}

TEST(a_callback_may_block_and_make_calls)
{
    etcd::SyncClient client(endpoints());
    const Signals go_on;
    const Responses seen;
    const etcd::Watcher slow(client, key("a"), [&](const etcd::Response&) {
        go_on.take();
        OK(client.put(key("b"), "from the callback"));
    });
    const etcd::Watcher other(client, key(""), seen, true);
    OK(client.put(key("a"), "1"));
    OK(client.put(key("c"), "2"));
    CHECK(seen.take().value().key() == key("a") && seen.take().value().key() == key("c"));
    go_on(true);
    CHECK(seen.take().value().key() == key("b"));
}

TEST(a_watcher_outlives_its_client)
{
    const Responses seen;
    const etcd::Watcher watcher(etcd::Client(endpoints()), key("a"), seen);
    OK(etcd::SyncClient(endpoints()).put(key("a"), "1"));
    CHECK(OK(seen.take()).value().as_string() == "1");
}

TEST(cancel_from_many_threads_waits_for_the_callback)
{
    etcd::SyncClient client(endpoints());
    const Signals entered, go_on, ended;
    const int64_t first = OK(client.put(key("a"), "1")).index();
    OK(client.put(key("a"), "2"));
    std::atomic<int> returned{0};
    const auto callback = [&](const etcd::Response&) {
        entered(true);
        go_on.take();
        ++returned;
    };
    etcd::Watcher watcher(client, key("a"), first, callback, ended);
    CHECK(!watcher.Wait([](bool) {}));
    entered.take();
    CHECK(!watcher.Cancelled());

    std::vector<std::thread> threads;
    threads.emplace_back([&] { CHECK(watcher.Wait() && returned == 1); });
    for (int count = 0; count < 8; ++count) threads.emplace_back([&] { CHECK(watcher.Cancel() && returned == 1); });
    wait_until([&] { return watcher.Cancelled(); });
    go_on(true);
    for (std::thread& thread : threads) thread.join();
    CHECK(ended.take() && entered.is_empty());
}

TEST(a_callback_may_cancel_or_destroy_its_watcher)
{
    etcd::SyncClient client(endpoints());
    const Signals stored, ended;
    const auto captured = std::make_shared<std::string>("still here");
    etcd::Watcher cancelled(client, key("a"), [&](const etcd::Response&) { CHECK(cancelled.Cancel() && cancelled.Wait()); });
    std::unique_ptr<etcd::Watcher> destroyed;
    const auto destroy = [&destroyed, stored, captured](const etcd::Response&) {
        stored.take();
        destroyed.reset();
        CHECK(*captured == "still here");
    };
    destroyed.reset(new etcd::Watcher(client, key("a"), destroy, ended));
    stored(true);
    OK(client.put(key("a"), "1"));
    CHECK(cancelled.Wait());
    CHECK(ended.take() && destroyed == nullptr && captured.use_count() == 2);
}
