// What the tests share: their list, checks, and ways to wait.
#pragma once

#include <etcd/Client.hpp>
#include <etcd/KeepAlive.hpp>
#include <etcd/Watcher.hpp>

#include <deque>

#include <unistd.h>

namespace harness {

using Test = void (*)();

inline std::map<std::string, Test>& tests()
{
    static std::map<std::string, Test> all;
    return all;
}

inline bool add_test(const char* name, Test test) noexcept { return tests().emplace(name, test).second; }

inline void check(bool holds, const std::string& what, const char* file, int line)
{
    if (holds) return;
    std::cerr << file << ':' << line << ": FAILED: " << what << '\n';
    _exit(1);
}

inline etcd::Response expect_code(etcd::Response response, int code, const char* file, int line)
{
    const std::string found = std::to_string(response.error_code()) + " (" + response.error_message() + ")";
    check(response.error_code() == code, "expected the code " + std::to_string(code) + ", not " + found, file, line);
    return response;
}

/// The cluster that all tests share.
inline std::string endpoints()
{
    std::string found = etcdv3::detail::resolve_etcd_endpoints("");
    check(!found.empty(), "ETCD_ENDPOINTS is not set", __FILE__, __LINE__);
    return found;
}

/// A key of this test alone, which has a process of its own.
inline std::string key(const std::string& name)
{
    static const std::string prefix =
        "/etcd-cpp-api/" + std::to_string(getpid()) + "-" + std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
    return prefix + "/" + name;
}

/// The alarm of the test's process ends a wait that is in vain.
inline void wait_until(const std::function<bool()>& condition)
{
    while (!condition()) std::this_thread::sleep_for(std::chrono::milliseconds(10));
}

inline void wait_for_entries(etcd::SyncClient& client, const std::string& name, size_t count)
{
    wait_until([&] { return client.ls(name + "/").keys().size() == count; });
}

/// Carries what callbacks get to the test's thread. Copies share the items.
template <class Item>
class Inbox {
public:
    void operator()(Item item) const
    {
        const std::lock_guard<std::mutex> lock(shared_->mutex);
        shared_->items.push_back(std::move(item));
    }

    bool is_empty() const
    {
        const std::lock_guard<std::mutex> lock(shared_->mutex);
        return shared_->items.empty();
    }

    Item take() const
    {
        wait_until([this] { return !is_empty(); });
        const std::lock_guard<std::mutex> lock(shared_->mutex);
        Item item = std::move(shared_->items.front());
        shared_->items.pop_front();
        return item;
    }

private:
    struct Shared {
        std::mutex mutex;
        std::deque<Item> items;
    };

    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

using Responses = Inbox<etcd::Response>;
using Signals = Inbox<bool>;
using Exceptions = Inbox<std::exception_ptr>;

template <class Exception>
bool throws(const std::function<void()>& function)
{
    try {
        function();
    } catch (const Exception&) {
        return true;
    }
    return false;
}

template <class Exception>
bool holds(const std::exception_ptr& exception)
{
    return throws<Exception>([&] { std::rethrow_exception(exception); });
}

inline bool contains(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

} // namespace harness

using namespace harness;

#define TEST(name)                                          \
    static void name();                                     \
    static const bool name##_added = add_test(#name, name); \
    static void name()

#define CHECK(...) check(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__, __FILE__, __LINE__)
#define CODE(code, response) expect_code(response, code, __FILE__, __LINE__)
#define OK(response) CODE(0, response)
