// The writes that Client has handed to other threads. etcd-cpp-apiv3 sends on the caller's thread, so programs end right after a
// write without waiting for its task. Here the last copy of the client waits for it, and so does the exit of the process.
#pragma once

#include "call.hpp"
#include "process.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstdlib>
#include <list>
#include <mutex>

namespace etcdv3 {
namespace detail {

class WritesInFlight {
    struct Write {
        const Connection* connection;
        /// Nobody waits for it after this time.
        Clock::time_point limit;
    };

public:
    /// A write is in flight while its ticket lives.
    class Ticket {
    public:
        explicit Ticket(const Call& call) : writes_(of_this_process<WritesInFlight>())
        {
            const std::lock_guard<std::mutex> lock(writes_.mutex_);
            if (!writes_.exit_waits_) writes_.exit_waits_ = std::atexit(wait_at_exit) == 0;
            write_ = writes_.all_.insert(writes_.all_.end(), Write{call.connection().get(), limit_from_now()});
        }
        Ticket(const Ticket&) = delete;
        Ticket& operator=(const Ticket&) = delete;
        ~Ticket()
        {
            const std::lock_guard<std::mutex> lock(writes_.mutex_);
            writes_.all_.erase(write_);
            writes_.one_has_ended_.notify_all();
        }

    private:
        WritesInFlight& writes_;
        std::list<Write>::iterator write_;
    };

    /// Waits until each write of the connection has ended or reached its limit. Null means all connections.
    static void wait_for(const Connection* connection)
    {
        if (this_thread_ends_writes()) return;
        WritesInFlight& writes = of_this_process<WritesInFlight>();
        const auto is_meant = [connection](const Write& write) { return connection == nullptr || write.connection == connection; };
        // Other threads may go on writing while the process exits.
        const Clock::time_point latest = limit_from_now();
        std::unique_lock<std::mutex> lock(writes.mutex_);
        for (;;) {
            const auto newest = std::find_if(writes.all_.rbegin(), writes.all_.rend(),
                                             [&](const Write& write) { return write.limit <= latest && is_meant(write); });
            if (newest == writes.all_.rend() || newest->limit <= Clock::now()) return;
            writes.one_has_ended_.wait_until(lock, Clock::time_point(newest->limit));
        }
    }

    /// True on the library's callback thread, which would wait for itself if it dropped the last copy of a client.
    static bool& this_thread_ends_writes()
    {
        static thread_local bool ends_writes = false;
        return ends_writes;
    }

    const Birthplace birthplace{};

private:
    static Clock::time_point limit_from_now() { return Clock::now() + std::chrono::seconds(5); }

    static void wait_at_exit()
    {
        WritesInFlight& writes = of_this_process<WritesInFlight>();
        {
            // The destructor of a static object may write later, and then registers this function again.
            const std::lock_guard<std::mutex> lock(writes.mutex_);
            writes.exit_waits_ = false;
        }
        wait_for(nullptr);
    }

    std::mutex mutex_;
    std::condition_variable one_has_ended_;
    /// The oldest comes first.
    std::list<Write> all_;
    bool exit_waits_ = false;
};

} // namespace detail
} // namespace etcdv3
