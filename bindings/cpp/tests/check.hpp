// What every C++ test uses: checks that print TAP lines, a client, and a key of its own for each run.
#ifndef CHECK_HPP
#define CHECK_HPP

#include <etcd_client.hpp>

#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <string>

namespace check {

inline int made = 0;
inline int failed = 0;

// Only the main thread may call these: the counters have no lock.
inline bool line(bool ok, const std::string& what, const char* file, int number)
{
    std::cout << (ok ? "ok " : "not ok ") << ++made << " - " << what << std::endl;
    if (!ok) {
        failed++;
        std::cout << "# at " << file << ":" << number << std::endl;
    }
    return ok;
}

template <class Expected, class Actual>
bool equal(const Expected& expected, const Actual& actual, const std::string& what, const char* file, int number)
{
    const bool ok = line(expected == actual, what, file, number);
    if constexpr (std::is_enum_v<Actual>) {
        if (!ok) std::cout << "# got " << static_cast<long>(actual) << std::endl;
    } else {
        if (!ok) std::cout << "# got " << actual << std::endl;
    }
    return ok;
}

// A result that must have a value.
template <class Result>
bool success(const Result& result, const std::string& what, const char* file, int number)
{
    const bool ok = line(result.has_value(), what, file, number);
    if (!ok) std::cout << "# got " << result.error().message() << std::endl;
    return ok;
}

// One that must have an error of this status.
template <class Result>
bool failure(etcd::status status, const Result& result, const std::string& what, const char* file, int number)
{
    const bool ok = line(!result.has_value() && result.error().status() == status, what, file, number);
    if (!ok) {
        std::cout << "# got " << etcd::status_name(result.error().status()) << ": " << result.error().message() << std::endl;
    }
    return ok;
}

[[noreturn]] inline void bail_out(std::string_view why)
{
    std::cout << "Bail out! " << why << std::endl;
    std::_Exit(EXIT_FAILURE);
}

// The last statement of main.
inline int done()
{
    std::cout << "1.." << made << std::endl;
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

inline std::string endpoints()
{
    const char* const given = std::getenv("ETCD_ENDPOINTS");
    if (given == nullptr) bail_out("ETCD_ENDPOINTS is not set: use scripts/with-etcd");
    return given;
}

inline etcd::client client()
{
    auto made_client = etcd::client::make(endpoints());
    if (!made_client) bail_out(made_client.error().message());
    return std::move(made_client).value();
}

// Where this run writes.
inline std::string key(std::string_view name)
{
    return "/cpp-test-" + std::to_string(getpid()) + "/" + std::string(name);
}

// Counts those of its copies that live: what owns one is known to be destroyed.
class counted {
public:
    explicit counted(std::atomic<int>& alive) : alive_(&alive) { ++*alive_; }
    counted(const counted& other) : alive_(other.alive_) { ++*alive_; }
    counted& operator=(const counted&) = delete;
    ~counted() { --*alive_; }

private:
    std::atomic<int>* alive_;
};

} // namespace check

#define CHECK(condition, what) check::line((condition), (what), __FILE__, __LINE__)
#define CHECK_EQUAL(expected, actual, what) check::equal((expected), (actual), (what), __FILE__, __LINE__)
#define CHECK_SUCCESS(result, what) check::success((result), (what), __FILE__, __LINE__)
#define CHECK_FAILURE(status, result, what) check::failure((status), (result), (what), __FILE__, __LINE__)

#endif
