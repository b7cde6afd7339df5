// How long callables live, what an exception does that leaves one, and the log.
#include "check.hpp"

#include <sys/wait.h>

#include <functional>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <vector>

using namespace std::chrono_literals;

static void a_callable_lives_until_its_last_call(const etcd::client& client)
{
    std::atomic<int> alive{0};
    {
        const etcd::queue queue;
        const auto future = client.get_async(check::key("a"));
        (void)future.on_ready(queue, [kept = check::counted(alive)](const auto&) { (void)kept; });
        CHECK_EQUAL(1, alive.load(), "one that waits lives");
        (void)queue.poll_for(60s);
        CHECK_EQUAL(0, alive.load(), "it is destroyed after its call");
        CHECK(!future.on_ready(queue, [kept = check::counted(alive)](const auto&) { (void)kept; }), "a second one is refused");
        CHECK_EQUAL(0, alive.load(), "and destroyed at once");

        const auto late = client.get_async(check::key("a"));
        (void)late.on_ready(queue, [kept = check::counted(alive)](const auto&) { (void)kept; });
        (void)late.wait();
    }
    while (alive != 0) std::this_thread::yield();
    CHECK_EQUAL(0, alive.load(), "the queue's end destroys what was not called");

    std::function<void(const etcd::watch_event&)> function = [kept = check::counted(alive)](const etcd::watch_event&) { (void)kept; };
    {
        const auto watcher = client.watch(check::key("a"));
        CHECK_SUCCESS(watcher->start(function), "a std::function is copied");
        CHECK_EQUAL(2, alive.load(), "and both live");
        function = nullptr;
        CHECK_EQUAL(1, alive.load(), "until the watch ends");
    }
    while (alive != 0) std::this_thread::yield();
    CHECK_EQUAL(0, alive.load(), "which destroys it, where callbacks run");
}

static void nothing_to_call_is_refused_where_it_is_given(const etcd::client& client)
{
    const etcd::queue queue;
    const auto future = client.get_async(check::key("a"));
    const std::function<void(const etcd::result<etcd::response>&)> no_result;
    CHECK_FAILURE(etcd::status::invalid_argument, future.on_ready(queue, no_result), "an empty std::function");
    void (*const no_function)(const etcd::result<etcd::response>&) = nullptr;
    CHECK_FAILURE(etcd::status::invalid_argument, future.on_ready(no_function), "a null pointer");
    CHECK_SUCCESS(future.on_ready(queue, std::function([](const etcd::result<etcd::response>&) {})),
                  "the future is as it was, and a std::function that is moved in is not empty");

    const std::function<void(const etcd::watch_event&)> no_event;
    const auto watcher = client.watch(check::key("a"));
    CHECK_FAILURE(etcd::status::invalid_argument, watcher->start(queue, no_event), "an empty one for a watch");
    CHECK_SUCCESS(watcher->start(queue, [](const etcd::watch_event&) {}), "the watch is as it was");

    const std::function<void(etcd::log_level, std::string_view)> no_message;
    CHECK_SUCCESS(etcd::client::make(etcd::config().log(etcd::log_level::debug, no_message)), "an empty log is no log");
}

static void a_callback_may_free_what_calls_it(const etcd::client& client)
{
    auto queue = std::make_optional<etcd::queue>();
    auto future = std::make_optional(client.get_async(check::key("a")));
    auto watcher = std::make_optional(client.watch(check::key("a"), etcd::watcher_options().after_index(1)).value());
    bool is_called = false;
    (void)future->on_ready(*queue, [&](const auto&) {
        is_called = true;
        future.reset();
        watcher.reset();
        queue.reset();
    });
    const auto ran = queue->poll_for(60s);
    CHECK_SUCCESS(ran, "a poll whose callback destroys the queue");
    CHECK(is_called && !queue && !future && !watcher, "with all that belongs to it");
}

static void the_log_goes_to_a_callable(const etcd::client&)
{
    std::atomic<int> alive{0};
    std::mutex mutex;
    std::vector<std::string> lines;
    {
        auto config = etcd::config().add_endpoint(check::endpoints());
        config.log(etcd::log_level::debug, [&, kept = check::counted(alive)](etcd::log_level level, std::string_view message) {
            (void)kept;
            const std::lock_guard lock(mutex);
            if (level == etcd::log_level::debug) lines.emplace_back(message);
        });
        const auto client = etcd::client::make(config);
        if (!CHECK_SUCCESS(client, "a client that logs")) return;
        CHECK_EQUAL(1, alive.load(), "its callable lives");
        (void)client->get(check::key("logged"));
        const std::lock_guard lock(mutex);
        CHECK(!lines.empty() && lines.back().find("logged") != std::string::npos, "and gets what is logged");
    }
    CHECK_EQUAL(0, alive.load(), "it is destroyed with the last that can log");

    etcd::config config;
    config.log(etcd::log_level(77), [kept = check::counted(alive)](etcd::log_level, std::string_view) { (void)kept; });
    CHECK_EQUAL(0, alive.load(), "or at once when it is refused");
    CHECK_FAILURE(etcd::status::invalid_argument, etcd::client::make(config), "which the client's making tells");
    CHECK_SUCCESS(etcd::client::make(etcd::config().no_log()), "no log is fine");
}

#if defined(__cpp_exceptions)

static void an_exception_of_a_callback_comes_out_of_poll(const etcd::client& client)
{
    std::atomic<int> alive{0};
    const etcd::queue queue;
    int called = 0;
    std::vector<etcd::future<etcd::response>> futures;
    for (int i = 0; i < 3; i++) {
        futures.push_back(client.get_async(check::key("a")));
        (void)futures[static_cast<std::size_t>(i)].on_ready(queue, [&, kept = check::counted(alive)](const auto&) {
            (void)kept;
            if (++called == 2) throw std::logic_error("the second one");
        });
    }
    for (const auto& future : futures) (void)future.wait();

    std::string caught;
    try {
        while (called < 3 && queue.poll_for(60s)) {
        }
    } catch (const std::logic_error& exception) {
        caught = exception.what();
    }
    CHECK_EQUAL("the second one", caught, "it is the callback's own exception");
    CHECK_EQUAL(2, called, "the one behind it was not called");
    CHECK_EQUAL(1, alive.load(), "the callable that threw is destroyed");
    while (called < 3 && queue.poll_for(60s)) {
    }
    CHECK_EQUAL(3, called, "it is called by the next poll");
    CHECK_EQUAL(0, alive.load(), "and all are destroyed");

    const auto before = client.set(check::key("throws"), "x").value().index() - 1;
    const auto watcher = client.watch(check::key("throws"), etcd::watcher_options().after_index(before));
    CHECK_SUCCESS(watcher->start(queue, [](const etcd::watch_event&) { throw 42; }), "a watch whose callback throws an int");
    int number = 0;
    try {
        (void)queue.poll_for(60s);
    } catch (int thrown) {
        number = thrown;
    }
    CHECK_EQUAL(42, number, "which comes out as it is");
}

// How a child ends in which `function` runs; before any client is made, since a child can use none of its parent.
template <class Function>
static int signal_of(Function&& function)
{
    std::cout.flush();
    const pid_t child = fork();
    if (child == 0) {
        std::set_terminate([] { std::_Exit(66); });
        function();
        std::_Exit(0);
    }
    int status = 0;
    if (child < 0 || waitpid(child, &status, 0) != child) check::bail_out("no child");
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}

static void an_exception_where_nobody_can_catch_it_ends_the_program()
{
    CHECK_EQUAL(66, signal_of([] {
                    const auto client = check::client();
                    (void)client.get_async(check::key("a")).on_ready([](const auto&) { throw 42; });
                    for (;;) std::this_thread::sleep_for(1s);
                }),
                "a callback that throws on the library's thread calls std::terminate");
    CHECK_EQUAL(66, signal_of([] {
                    auto config = etcd::config().add_endpoint(check::endpoints());
                    config.log(etcd::log_level::debug, [](etcd::log_level, std::string_view) { throw 42; });
                    const auto client = etcd::client::make(config);
                    (void)client->get(check::key("a"));
                }),
                "and so does a log that throws");
}

#else

static void an_exception_of_a_callback_comes_out_of_poll(const etcd::client&) {}

static void an_exception_where_nobody_can_catch_it_ends_the_program()
{
    std::cout.flush();
    const pid_t child = fork();
    if (child == 0) {
        std::set_terminate([] { std::_Exit(66); });
        (void)etcd::client::make("nonsense").value();
        std::_Exit(0);
    }
    int status = 0;
    CHECK(waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) == 66,
          "without exceptions value() of an error calls std::terminate");
}

#endif

int main()
{
    an_exception_where_nobody_can_catch_it_ends_the_program();
    const etcd::client client = check::client();
    a_callable_lives_until_its_last_call(client);
    nothing_to_call_is_refused_where_it_is_given(client);
    a_callback_may_free_what_calls_it(client);
    the_log_goes_to_a_callable(client);
    an_exception_of_a_callback_comes_out_of_poll(client);
    (void)client.remove(check::key(""), etcd::delete_options().recursive());
    (void)client.close();
    return check::done();
}
