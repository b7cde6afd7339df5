// Calls a function for each change of a key or a range.
#pragma once

#include "Response.hpp"
#include "detail/client_state.hpp"
#include "detail/watch_job.hpp"

// Programs get some of these only through this header.
#include <atomic>
#include <functional>
#include <string>
#include <thread>

namespace etcd {

/// A watch that goes on at any member, after any outage, and misses nothing. It may outlive its client, and any thread may use it.
///
/// The constructor returns when etcd has the watch. `recursive` makes the key a prefix, and an empty one then means all keys. A range
/// excludes its end. `from_index` is the first revision of interest; 0 means now.
///
/// `callback` gets the events of one revision at a time, on this watcher's own thread. It may block, make calls, and cancel or
/// destroy the watcher. It must not throw. It gets an error when the watch ends by itself, because waiting cannot cure it, as
/// after a compaction or with a wrong certificate. It also gets one if the constructor could not connect; the watcher then keeps trying.
///
/// `wait_callback` is that of Wait. A watcher that is waited for also ends when an outage has cost the process a lease or another watch
/// at the same endpoints. That end gives `callback` no error.
class Watcher {
    using Addresses = etcdv3::detail::Addresses;
    using OnEnd = std::function<void(bool)>;
    using OnResponse = std::function<void(Response)>;
    using Range = etcdv3::detail::Range;
    using Source = etcdv3::detail::Source;
    using Text = const std::string&;

public:
    // `source` is a Client, a SyncClient, or addresses.

    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, OnResponse callback, bool recursive = false)
        : Watcher(source, Range(key, "", recursive), 0, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, int64_t from_index, OnResponse callback, bool recursive = false)
        : Watcher(source, Range(key, "", recursive), from_index, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, Text range_end, OnResponse callback)
        : Watcher(source, Range(key, range_end), 0, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, Text range_end, int64_t from_index, OnResponse callback)
        : Watcher(source, Range(key, range_end), from_index, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, OnResponse callback, OnEnd wait_callback, bool recursive = false)
        : Watcher(source, Range(key, "", recursive), 0, std::move(callback), std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, int64_t from_index, OnResponse callback, OnEnd wait_callback,
                             bool recursive = false)
        : Watcher(source, Range(key, "", recursive), from_index, std::move(callback), std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, Text range_end, OnResponse callback, OnEnd wait_callback)
        : Watcher(source, Range(key, range_end), 0, std::move(callback), std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Source& source, Text key, Text range_end, int64_t from_index, OnResponse callback, OnEnd wait_callback)
        : Watcher(source, Range(key, range_end), from_index, std::move(callback), std::move(wait_callback))
    {
    }

    // With a new connection that logs in.

    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, OnResponse callback, bool recursive = false,
                             int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, "", recursive), 0, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, int64_t from_index, OnResponse callback,
                             bool recursive = false, int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, "", recursive), from_index, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, Text range_end, OnResponse callback,
                             int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, range_end), 0, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, Text range_end, int64_t from_index,
                             OnResponse callback, int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, range_end), from_index, std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, OnResponse callback, OnEnd wait_callback,
                             bool recursive = false, int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, "", recursive), 0, std::move(callback), std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, int64_t from_index, OnResponse callback,
                             OnEnd wait_callback, bool recursive = false, int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, "", recursive), from_index, std::move(callback),
                  std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, Text range_end, OnResponse callback,
                             OnEnd wait_callback, int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, range_end), 0, std::move(callback), std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text user, Text password, Text key, Text range_end, int64_t from_index,
                             OnResponse callback, OnEnd wait_callback, int /*auth_token_ttl*/ = 300)
        : Watcher(with_user(addresses, user, password), Range(key, range_end), from_index, std::move(callback), std::move(wait_callback))
    {
    }

    // With a new connection that uses TLS.

    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text ca, Text cert, Text private_key, Text key, int64_t from_index,
                             OnResponse callback, bool recursive = false, Text target_name_override = "")
        : Watcher(with_tls(addresses, ca, cert, private_key, target_name_override), Range(key, "", recursive), from_index,
                  std::move(callback), nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text ca, Text cert, Text private_key, Text key, Text range_end, int64_t from_index,
                             OnResponse callback, Text target_name_override = "")
        : Watcher(with_tls(addresses, ca, cert, private_key, target_name_override), Range(key, range_end), from_index, std::move(callback),
                  nullptr)
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text ca, Text cert, Text private_key, Text key, int64_t from_index,
                             OnResponse callback, OnEnd wait_callback, bool recursive = false, Text target_name_override = "")
        : Watcher(with_tls(addresses, ca, cert, private_key, target_name_override), Range(key, "", recursive), from_index,
                  std::move(callback), std::move(wait_callback))
    {
    }
    ETCD_APIV3_LOCAL Watcher(const Addresses& addresses, Text ca, Text cert, Text private_key, Text key, Text range_end, int64_t from_index,
                             OnResponse callback, OnEnd wait_callback, Text target_name_override = "")
        : Watcher(with_tls(addresses, ca, cert, private_key, target_name_override), Range(key, range_end), from_index, std::move(callback),
                  std::move(wait_callback))
    {
    }

    Watcher(const Watcher&) = delete;
    Watcher& operator=(const Watcher&) = delete;
    /// Like Cancel.
    ETCD_APIV3_LOCAL ~Watcher() = default;

    /// Ends the watch, and waits until the callback has returned, unless it is called from there. No callback follows. Returns true.
    ETCD_APIV3_LOCAL bool Cancel()
    {
        const auto job = worker_.job();
        job->stop();
        job->wait();
        return true;
    }

    /// Whether Cancel was called. It is false for a watch that has ended by itself, and true in a forked child.
    ETCD_APIV3_LOCAL bool Cancelled() const { return worker_.job()->is_stopped(); }

    /// Waits until the watch has ended, except inside the callback. Returns Cancelled().
    ETCD_APIV3_LOCAL bool Wait()
    {
        const auto job = worker_.job();
        job->wait_for_end();
        return job->is_stopped();
    }

    /// Has `wait_callback` called once when the watch has ended, or now if it has: with true after Cancel, otherwise with false.
    /// It runs on a detached thread, so the watcher may be gone by then. Returns false if there is such a function already.
    ETCD_APIV3_LOCAL bool Wait(std::function<void(bool)> wait_callback) { return worker_.job()->call_at_end(std::move(wait_callback)); }

private:
    ETCD_APIV3_LOCAL Watcher(const Source& source, const Range& range, int64_t from_index, OnResponse callback, OnEnd wait_callback)
        : worker_(std::make_shared<etcdv3::detail::WatchJob>(source.new_call(), range, from_index, std::move(callback),
                                                             std::move(wait_callback)))
    {
    }

    static Source with_user(const Addresses& addresses, Text user, Text password)
    {
        return Source(etcdv3::detail::Settings::with_user(addresses.text, user, password));
    }

    static Source with_tls(const Addresses& addresses, Text ca, Text cert, Text private_key, Text server_name)
    {
        return Source(etcdv3::detail::Settings::with_tls(addresses.text, ca, cert, private_key, server_name));
    }

    etcdv3::detail::Worker<etcdv3::detail::WatchJob> worker_;
};

} // namespace etcd
