// A correct program, in which ThreadSanitizer must find nothing once it has the installed suppressions.
// With the argument "on_ready" it does only what needs no suppression of races, and with "race" it has a race of its own.
#include "../check.hpp"

#include <future>
#include <thread>
#include <vector>

static void threads_share_a_client(const etcd::client& client)
{
    std::atomic<int> succeeded{0};
    const auto work = [&] {
        for (int i = 0; i < 10; i++) {
            if (client.kv().put(check::key("shared"), "a") && client.get_async("/").await()) succeeded++;
        }
    };
    std::vector<std::thread> threads(4);
    for (auto& thread : threads) thread = std::thread(work);
    for (auto& thread : threads) thread.join();
    CHECK_EQUAL(40, succeeded.load(), "threads share a client");
}

static void on_ready_hands_over_its_callback(const etcd::client& client)
{
    // The start of the callback thread would order the first round by itself.
    for (int round = 0; round < 3; round++) {
        std::promise<std::string> promise;
        auto seen = promise.get_future();
        auto receive = [promise = std::move(promise), text = check::key("text")](const etcd::result<etcd::response>&) mutable {
            promise.set_value(text);
        };
        if (!client.get_async("/").on_ready(std::move(receive))) check::bail_out("on_ready has failed");
        CHECK_EQUAL(check::key("text"), seen.get(), "on_ready hands over its callback");
    }
}

static void a_callback_of_the_c_api_gets_its_data(const etcd::client& client)
{
    using promise = std::promise<void>;
    auto* const data = new promise;
    const auto called = data->get_future();
    const etcd_future_fn receive = [](void* kept, etcd_future*) { static_cast<promise*>(kept)->set_value(); };
    const etcd_drop_fn drop = [](void* kept) { delete static_cast<promise*>(kept); };
    const auto future = client.get_async("/");
    if (CHECK_EQUAL(ETCD_OK, etcd_future_on_ready(future.get(), nullptr, receive, data, drop), "a callback of the C API")) called.wait();
}

static void a_watcher_calls_back(const etcd::client& client)
{
    const std::string key = check::key("watched");
    const auto set = client.set(key, "one");
    if (!set) check::bail_out(set.error().message());
    const auto watcher = client.watch(key, etcd::watcher_options().after_index(set->node().modified_index()));
    if (!watcher) check::bail_out(watcher.error().message());
    std::promise<std::string> promise;
    auto seen = promise.get_future();
    auto receive = [promise = std::move(promise)](const etcd::watch_event& event) mutable {
        if (event) promise.set_value(std::string(event->node().value()));
    };
    if (!watcher->start(std::move(receive)) || !client.set(key, "two")) check::bail_out("the watch has failed");
    CHECK_EQUAL("two", seen.get(), "a watcher calls back");
}

static void race()
{
    static volatile int unguarded = 0;
    std::atomic<bool> is_written{false};
    std::thread other([&] {
        unguarded = 1;
        is_written.store(true, std::memory_order_relaxed);
    });
    // The sanitizer can miss accesses at the very same moment, and a relaxed flag orders nothing for it.
    while (!is_written.load(std::memory_order_relaxed)) std::this_thread::yield();
    unguarded = unguarded + 1;
    other.join();
}

int main(int count, char** arguments)
{
    const std::string_view way = count > 1 ? arguments[1] : "all";
    const etcd::client client = check::client();
    on_ready_hands_over_its_callback(client);
    if (way == "race") race();
    if (way == "all") {
        threads_share_a_client(client);
        a_callback_of_the_c_api_gets_its_data(client);
        a_watcher_calls_back(client);
    }
    return check::done();
}
