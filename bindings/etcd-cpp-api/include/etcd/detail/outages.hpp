// With etcd-cpp-apiv3, an outage ends every Watcher and KeepAlive, and a program often starts its whole recovery from one of them.
// Here they go on, so one may lose its lease or its history while that other notices nothing. Such a loss therefore ends it too.
#pragma once

#include "members.hpp"
#include "process.hpp"

#include <map>
#include <mutex>
#include <set>

namespace etcdv3 {
namespace detail {

/// When each cluster was last out of reach, and whom to show it. Connections with the same endpoints count as one cluster, because
/// a Watcher or a KeepAlive often has a connection of its own.
class Outages {
public:
    /// The part of a job by which it is shown an outage. A forked child must not use one of its parent's.
    class Listener {
    public:
        Listener(const Connection& connection, const etcd_context* parent)
            : context_(etcd_context_new(parent)), cluster_(cluster_of(connection))
        {
        }
        Listener(const Listener&) = delete;
        Listener& operator=(const Listener&) = delete;
        ~Listener()
        {
            const std::lock_guard<std::mutex> lock(outages_.mutex_);
            outages_.listeners_.erase(this);
        }

        /// It ends with `parent`, and when an outage is shown.
        const etcd_context* context() const { return context_.get(); }

        /// The program would learn of the job's end. Any other job is more useful if it goes on.
        void listen()
        {
            const std::lock_guard<std::mutex> lock(outages_.mutex_);
            outages_.listeners_.insert(this);
        }

        /// The job still has its lease or its history.
        void note_intact()
        {
            const std::lock_guard<std::mutex> lock(outages_.mutex_);
            intact_at_ = Clock::now();
        }

        /// For a job that has ended. Returns whether it was shown an outage, or has lost something in one, which the others are
        /// then shown.
        bool explain_loss()
        {
            const std::lock_guard<std::mutex> lock(outages_.mutex_);
            if (was_shown_) return true;
            if (!outages_.has_one_since(cluster_, intact_at_)) return false;
            outages_.show(cluster_);
            return true;
        }

    private:
        friend class Outages;

        Outages& outages_ = of_this_process<Outages>();
        const Owned<etcd_context> context_;
        const std::string cluster_;
        const Clock::time_point made_at_ = Clock::now();
        Clock::time_point intact_at_ = made_at_;
        bool was_shown_ = false;
    };

    /// The cluster is out of reach now.
    static void note(const Connection& connection)
    {
        Outages& outages = of_this_process<Outages>();
        const std::lock_guard<std::mutex> lock(outages.mutex_);
        outages.last_[cluster_of(connection)] = Clock::now();
    }

    /// What the program gets instead of the loss itself.
    static Failure failure() { return {ERROR_GRPC_UNAVAILABLE, "a lease or a watch was lost while etcd was out of reach; make them anew"}; }

    const Birthplace birthplace{};

private:
    bool has_one_since(const std::string& cluster, Clock::time_point time) const
    {
        const auto last = last_.find(cluster);
        return last != last_.end() && last->second >= time;
    }

    /// Spares what was made after the outage, which may be the program's recovery.
    void show(const std::string& cluster)
    {
        for (Listener* const listener : listeners_) {
            if (listener->cluster_ != cluster || !has_one_since(cluster, listener->made_at_)) continue;
            listener->was_shown_ = true;
            etcd_context_cancel(listener->context_.get());
        }
    }

    static std::string cluster_of(const Connection& connection)
    {
        Owned<etcd_strings> listed;
        etcd_client_endpoints(connection.client(), Into<etcd_strings>(listed), nullptr);
        std::vector<std::string> endpoints = strings_of(listed.get());
        std::sort(endpoints.begin(), endpoints.end());
        std::string all;
        for (const std::string& endpoint : endpoints) all.append(endpoint).append(" ");
        return all;
    }

    std::mutex mutex_;
    std::map<std::string, Clock::time_point> last_;
    std::set<Listener*> listeners_;
};

} // namespace detail
} // namespace etcdv3
