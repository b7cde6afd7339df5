// With etcd-cpp-apiv3, an outage ends every Watcher and KeepAlive, and a program often starts its whole recovery from one of them.
// Here they go on, so one may lose its lease or its history while that other notices nothing. ETCD_CPP_API_SHOW_OUTAGES ends it too.
#pragma once

#include "members.hpp"
#include "process.hpp"

#include <atomic>
#include <map>
#include <mutex>
#include <set>

namespace etcdv3 {
namespace detail {

inline bool shows_outages()
{
    const char* const value = std::getenv("ETCD_CPP_API_SHOW_OUTAGES");
    const std::string word = lower_case(value != nullptr ? value : "");
    return !word.empty() && word != "0" && word != "false" && word != "no" && word != "off";
}

/// When each cluster was last out of reach, and whom to show it. Connections with the same endpoints count as one cluster, because
/// a Watcher or a KeepAlive often has a connection of its own. Without the variable it knows of no outage.
class Outages {
public:
    /// The part of a Watcher or a KeepAlive by which it is shown an outage.
    class Listener {
    public:
        Listener(const Connection& connection, const etcd_context* parent) : context_(etcd_context_new(parent))
        {
            if (!shows_outages()) return;
            cluster_ = cluster_of(connection);
            outages_ = &of_this_process<Outages>();
            const std::lock_guard<std::mutex> lock(outages_->mutex_);
            outages_->listeners_.insert(this);
        }
        Listener(const Listener&) = delete;
        Listener& operator=(const Listener&) = delete;
        ~Listener()
        {
            if (outages_ == nullptr) return;
            const std::lock_guard<std::mutex> lock(outages_->mutex_);
            outages_->listeners_.erase(this);
        }

        /// Call it once the program would learn of the owner's end. Any other owner is more useful if it goes on.
        void listen() { is_listening_ = true; }
        bool was_shown_an_outage() const { return was_shown_; }
        /// It ends with `parent`, and when an outage is shown.
        const etcd_context* context() const { return context_.get(); }

    private:
        friend class Outages;

        const Owned<etcd_context> context_;
        const Clock::time_point made_ = Clock::now();
        std::string cluster_;
        Outages* outages_ = nullptr;
        std::atomic<bool> is_listening_{false}, was_shown_{false};
    };

    /// The cluster is out of reach now.
    static void note(const Connection& connection)
    {
        if (!shows_outages()) return;
        Outages& outages = of_this_process<Outages>();
        const std::lock_guard<std::mutex> lock(outages.mutex_);
        outages.last_[cluster_of(connection)] = Clock::now();
    }

    /// For what was intact at `intact_at`, and is lost now. If there was an outage in between, shows it to the cluster's listeners
    /// that have lived through it, and returns true.
    static bool show_if_since(const Connection& connection, Clock::time_point intact_at)
    {
        if (!shows_outages()) return false;
        Outages& outages = of_this_process<Outages>();
        const std::lock_guard<std::mutex> lock(outages.mutex_);
        const auto last = outages.last_.find(cluster_of(connection));
        if (last == outages.last_.end() || last->second < intact_at) return false;
        for (Listener* const listener : outages.listeners_) {
            if (!listener->is_listening_ || listener->cluster_ != last->first || listener->made_ > last->second) continue;
            listener->was_shown_ = true;
            etcd_context_cancel(listener->context_.get());
        }
        return true;
    }

    /// What the program gets instead of the loss itself.
    static Failure failure() { return {ERROR_GRPC_UNAVAILABLE, "a lease or a watch was lost while etcd was out of reach; make them anew"}; }

    const Birthplace birthplace{};

private:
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
