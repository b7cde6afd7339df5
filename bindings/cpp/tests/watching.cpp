// Watches: one event after another, by next(), by a callback in an event loop, and by one on the library's thread.
#include "check.hpp"
#include "silent_server.hpp"

#include <poll.h>

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

using namespace std::chrono_literals;

static etcd::watcher watch_after(const etcd::client& client, const std::string& key, std::uint64_t index)
{
    auto watcher = client.watch(key, etcd::watcher_options().after_index(index).recursive().resync().stream().idle_timeout(1h));
    if (!watcher) check::bail_out(watcher.error().message());
    return std::move(watcher).value();
}

// Three changes of the key; gives the index before them.
static std::uint64_t changes(const etcd::client& client, const std::string& key)
{
    const auto before = client.set(key + "/before", "0");
    for (const auto* const value : {"1", "2", "3"}) {
        if (const auto set = client.set(key + "/a", value); !set) check::bail_out(set.error().message());
    }
    return before ? before->index() : 0;
}

static void next_gives_event_after_event(const etcd::client& client)
{
    const std::string key = check::key("next");
    const etcd::watcher watcher = watch_after(client, key, changes(client, key));
    std::string values;
    for (int i = 0; i < 3; i++) {
        const auto event = watcher.next(etcd::context::with_timeout(30s));
        if (!CHECK_SUCCESS(event, "an event")) return;
        values += event->node().value();
    }
    CHECK_EQUAL("123", values, "in their order");
    CHECK_FAILURE(etcd::status::deadline_exceeded, watcher.next(etcd::context::with_timeout(10ms)), "there is no other");
    (void)client.remove(key + "/a");
    const auto removed = watcher.next();
    CHECK(removed && removed->action() == etcd::action::remove && removed->prev_node().value() == "3",
          "a delete has what was there before");
}

static void nothing_is_missed_after_ready(const etcd::client& client)
{
    const std::string key = check::key("ready");
    const etcd::client other = check::client();
    const etcd::watcher watcher = watch_after(other, key, 0);
    CHECK_SUCCESS(watcher.ready(), "etcd has the watch");
    CHECK_SUCCESS(watcher.ready_async().await(), "a future says so too");
    CHECK_SUCCESS(client.set(key, "1"), "a write of another client");
    const auto event = watcher.next(etcd::context::with_timeout(30s));
    CHECK(event && event->node().value() == "1", "is seen");
}

// Returns how many errors a loop over a watcher gives, up to two.
static int errors_in_a_loop(const std::string& endpoint, bool are_transient)
{
    const auto client = etcd::client::make(etcd::config().add_endpoint(endpoint).cluster_id(0xabc123));
    if (!client) check::bail_out(client.error().message());
    const auto watcher = client->kv().watch("a");
    if (!watcher) check::bail_out(watcher.error().message());
    int count = 0;
    for (const auto& batch : *watcher) {
        CHECK(batch.error().is_cluster() && batch.error().is_transient() == are_transient, "the error says whether waiting helps");
        if (++count == 2) break;
    }
    return count;
}

static void a_loop_goes_on_only_if_waiting_helps()
{
    const silent_server down(silent_server::refusing);
    CHECK_EQUAL(2, errors_in_a_loop(down.endpoint(), true), "it outlasts an outage");
    CHECK_EQUAL(1, errors_in_a_loop(check::endpoints(), false), "it ends at another cluster");
}

static void stop_wakes_who_waits(const etcd::client& client)
{
    const etcd::watcher watcher = watch_after(client, check::key("stop"), 0);
    etcd::status ended = etcd::status::ok;
    std::thread waiting([&] { ended = watcher.next().error().status(); });
    // A watcher can be stopped before its next() begins as well as after.
    CHECK_SUCCESS(watcher.stop(), "stop");
    waiting.join();
    CHECK_EQUAL(etcd::status::closed, ended, "ends the waiting call");
    CHECK_SUCCESS(watcher.stop(0s), "stopping twice is fine");
}

static void callbacks_come_in_the_event_loop(const etcd::client& client)
{
    const std::string key = check::key("loop");
    const etcd::watcher watcher = watch_after(client, key, changes(client, key));
    const etcd::queue queue;
    std::string values;
    std::vector<etcd::response> kept;
    const auto loop_thread = std::this_thread::get_id();
    bool is_here = true;
    CHECK_SUCCESS(watcher.start(queue,
                                [&](const etcd::watch_event& event) {
                                    is_here = is_here && std::this_thread::get_id() == loop_thread;
                                    if (!event) return;
                                    values += event->node().value();
                                    kept.push_back(event->clone());
                                }),
                  "a watch with a callback begins");
    CHECK_FAILURE(etcd::status::busy, watcher.next(), "nothing else may read it");
    CHECK_FAILURE(etcd::status::busy, watcher.start(queue, [](const etcd::watch_event&) {}), "nor have a second callback");

    pollfd readable{queue.fd(), POLLIN, 0};
    CHECK(readable.fd >= 0, "the queue has a descriptor");
    while (values.size() < 3 && poll(&readable, 1, 30000) > 0) {
        if (!queue.poll()) break;
    }
    CHECK_EQUAL("123", values, "each event comes once, in order");
    CHECK(is_here, "on the thread of the loop");
    CHECK(kept.size() == 3 && kept[1].node().value() == "2", "what was cloned lives on");
    CHECK_SUCCESS(watcher.stop(30s), "stop");
}

static void callbacks_come_on_the_thread_of_the_library(const etcd::client& client)
{
    const std::string key = check::key("thread");
    const etcd::watcher watcher = watch_after(client, key, changes(client, key));
    std::mutex mutex;
    std::condition_variable changed;
    std::string values;
    CHECK_SUCCESS(watcher.start([&](const etcd::watch_event& event) {
        const std::lock_guard lock(mutex);
        values += event ? std::string(event->node().value()) : "error: " + std::string(event.error().message());
        changed.notify_all();
    }),
                  "a watch with a callback on the library's thread begins");
    std::unique_lock lock(mutex);
    CHECK(changed.wait_for(lock, 30s, [&] { return values.size() >= 3; }), "the events come");
    CHECK_EQUAL("123", values, "in order");
    lock.unlock();
    CHECK_SUCCESS(watcher.stop(), "after stop there is none");
}

static void an_error_is_told_and_the_end_too(const etcd::client& working)
{
    const etcd::client client = check::client();
    const etcd::watcher watcher = watch_after(client, check::key("closed"), 0);
    const etcd::queue queue;
    etcd::status told = etcd::status::ok;
    std::string text;
    CHECK_SUCCESS(watcher.start(queue,
                                [&](const etcd::watch_event& event) {
                                    told = event.error().status();
                                    text = event.error().message();
                                    const bool is_empty = !event.response().node() && event->action_name().empty();
                                    if (!is_empty) text = "a response beside the error";
                                }),
                  "a watch");
    CHECK_SUCCESS(client.close(30s), "its client is closed");
    while (told == etcd::status::ok) {
        const auto ran = queue.poll_for(30s);
        if (!ran || *ran == 0) break;
    }
    CHECK_EQUAL(etcd::status::closed, told, "which is the last callback");
    CHECK(!text.empty() && text.find("beside") == std::string::npos, "with a text, and without an event");
    CHECK_FAILURE(etcd::status::closed, client.get("/a"), "the client takes no more calls");
    CHECK_SUCCESS(working.set(check::key("a"), "b"), "others do");
}

int main()
{
    const etcd::client client = check::client();
    next_gives_event_after_event(client);
    nothing_is_missed_after_ready(client);
    a_loop_goes_on_only_if_waiting_helps();
    stop_wakes_who_waits(client);
    callbacks_come_in_the_event_loop(client);
    callbacks_come_on_the_thread_of_the_library(client);
    an_error_is_told_and_the_end_too(client);
    (void)client.remove(check::key(""), etcd::delete_options().recursive());
    (void)client.close();
    return check::done();
}
