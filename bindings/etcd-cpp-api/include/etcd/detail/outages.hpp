// With etcd-cpp-apiv3, an outage ends every Watcher and KeepAlive, and a program often starts its whole recovery from one of them.
// Here they go on, so one may lose its lease or its history while that other notices nothing. Such a loss therefore ends it too.
#pragma once

#include "members.hpp"
#include "worker.hpp"

#include <map>
#include <mutex>

namespace etcdv3 {
namespace detail {

/// When each cluster was last out of reach, and whom to show it. Connections with the same endpoints count as one cluster, because
/// a Watcher or a KeepAlive often has a connection of its own.
///
/// The functions find a listener by its job, because a job that older headers have made has none.
class Outages {
public:
    /// The part of a job by which it is shown an outage.
    class Listener {
    public:
        Listener(const Job* job, const Connection& connection, const etcd_context* parent)
            : job_(job), context_(etcd_context_new(parent)), cluster_(cluster_of(connection)), outages_(&of_this_process<Outages>())
        {
            const std::lock_guard<std::mutex> lock(outages_->mutex_);
            outages_->listeners_[job_] = this;
        }
        Listener(const Listener&) = delete;
        Listener& operator=(const Listener&) = delete;
        ~Listener()
        {
            if (outages_ == nullptr) return; // Older headers can make such a listener.
            const std::lock_guard<std::mutex> lock(outages_->mutex_);
            outages_->listeners_.erase(job_);
        }

        /// It ends with `parent`, and when an outage is shown.
        const etcd_context* context() const { return context_.get(); }

    private:
        friend class Outages;

        const Job* const job_;
        const Owned<etcd_context> context_;
        const Clock::time_point made_at_ = Clock::now();
        Clock::time_point intact_at_ = made_at_;
        std::string cluster_;
        Outages* outages_;
        bool is_listening_ = false, was_shown_ = false;
    };

    /// The cluster is out of reach now.
    static void note(const Connection& connection)
    {
        Outages& outages = of_this_process<Outages>();
        const std::lock_guard<std::mutex> lock(outages.mutex_);
        outages.last_[cluster_of(connection)] = Clock::now();
    }

    static bool happened_since(const Connection& connection, Clock::time_point time)
    {
        Outages& outages = of_this_process<Outages>();
        const std::lock_guard<std::mutex> lock(outages.mutex_);
        return outages.has_one_since(cluster_of(connection), time);
    }

    /// The program would learn of the job's end. Any other job is more useful if it goes on.
    static void listen(const Job* job)
    {
        with_listener_of(job, [](Outages&, Listener& listener) { listener.is_listening_ = true; });
    }

    /// The job still has its lease or its history.
    static void note_intact(const Job* job)
    {
        with_listener_of(job, [](Outages&, Listener& listener) { listener.intact_at_ = Clock::now(); });
    }

    /// For a job that has ended. Returns whether it was shown an outage, or has lost something in one, which the others are then shown.
    static bool explain_loss(const Job* job)
    {
        bool is_by_outage = false;
        with_listener_of(job, [&](Outages& outages, Listener& loser) {
            is_by_outage = loser.was_shown_ || outages.has_one_since(loser.cluster_, loser.intact_at_);
            if (is_by_outage && !loser.was_shown_) outages.show(loser.cluster_);
        });
        return is_by_outage;
    }

    /// What the program gets instead of the loss itself.
    static Failure failure() { return {ERROR_GRPC_UNAVAILABLE, "a lease or a watch was lost while etcd was out of reach; make them anew"}; }

    const Birthplace birthplace{};

private:
    template <class Function>
    static void with_listener_of(const Job* job, const Function& function)
    {
        Outages& outages = of_this_process<Outages>();
        const std::lock_guard<std::mutex> lock(outages.mutex_);
        const auto found = outages.listeners_.find(job);
        if (found != outages.listeners_.end()) function(outages, *found->second);
    }

    bool has_one_since(const std::string& cluster, Clock::time_point time) const
    {
        const auto last = last_.find(cluster);
        return last != last_.end() && last->second >= time;
    }

    /// Spares what was made after the outage, which may be the program's recovery.
    void show(const std::string& cluster)
    {
        for (const auto& entry : listeners_) {
            Listener& listener = *entry.second;
            if (!listener.is_listening_ || listener.cluster_ != cluster || !has_one_since(cluster, listener.made_at_)) continue;
            listener.was_shown_ = true;
            etcd_context_cancel(listener.context_.get());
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
    std::map<const Job*, Listener*> listeners_;
};

} // namespace detail
} // namespace etcdv3
