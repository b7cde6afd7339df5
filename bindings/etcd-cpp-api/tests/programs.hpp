// Whole programs, which recover and end in the ways that etcd-cpp-apiv3 has taught. outages.hpp runs each as a process of its own.
#pragma once

#include "processes.hpp"

namespace programs {

struct Arguments {
    std::string address;
    /// The TTL of a program's leases. It renews them as if they had 4 seconds, so that it soon notices a loss.
    int ttl;
};

inline void say(const std::string& word) { std::cout << word + "\n" << std::flush; }

/// Has a lease, and answers each change of the key "probe" by a put with that lease.
class Service {
public:
    explicit Service(const Arguments& arguments, std::function<void(std::exception_ptr)> handler = nullptr)
        : ttl_(arguments.ttl), handler_(std::move(handler)), client_(arguments.address)
    {
        wait_for_etcd(client_);
        // It throws if it gets an error, which etcd-cpp-apiv3 does not give it for an outage.
        const auto answer = [this](const etcd::Response& change) {
            say(client_.put("answer", change.events().at(0).kv().as_string(), lease_).is_ok() ? "/serves" : "/fails");
        };
        // Many programs give their watcher a connection of its own.
        watcher_.reset(new etcd::Watcher(arguments.address, "probe", answer));
        take_a_lease();
    }

    void take_a_lease()
    {
        lease_ = OK(client_.leasegrant(ttl_)).value().lease();
        alive_.reset(new etcd::KeepAlive(client_, handler_, 4, lease_));
        alive_->Check();
        say("ready");
    }

    etcd::KeepAlive& alive() { return *alive_; }
    etcd::Watcher& watcher() { return *watcher_; }

private:
    int ttl_;
    std::function<void(std::exception_ptr)> handler_;
    etcd::SyncClient client_;
    std::atomic<int64_t> lease_{0};
    std::unique_ptr<etcd::KeepAlive> alive_;
    std::unique_ptr<etcd::Watcher> watcher_;
};

inline bool is_expiry(const std::exception_ptr& failure)
{
    try {
        std::rethrow_exception(failure);
    } catch (const std::out_of_range&) {
        return true;
    } catch (const std::runtime_error&) {
        return false;
    }
}

// Programs that run until they are killed.

/// Starts anew when Wait returns.
inline void waiting(const Arguments& arguments)
{
    while (!Service(arguments).watcher().Wait()) say("ended");
}

/// Starts anew when the function of Wait is called.
inline void called_back(const Arguments& arguments)
{
    for (const Signals ended;; say("ended")) {
        Service service(arguments);
        service.watcher().Wait(ended);
        CHECK(!ended.take());
    }
}

/// Takes a new lease when its handler learns that the old one is gone, and starts anew after any other failure.
inline void handling(const Arguments& arguments)
{
    for (const Exceptions failures;; say("outage")) {
        Service service(arguments, failures);
        while (is_expiry(failures.take())) {
            say("expired");
            service.take_a_lease();
        }
    }
}

/// Takes a new lease when Check finds that the old one is gone, and gives its lease up after any other failure.
inline void checking(const Arguments& arguments)
{
    Service service(arguments);
    for (bool has_reported = false;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
        try {
            service.alive().Check();
        } catch (const std::out_of_range&) {
            say("expired");
            service.take_a_lease();
        } catch (const std::runtime_error&) {
            if (!has_reported) say("outage");
            has_reported = true;
        }
    }
}

/// Waits for a lock that is never released, and reports the code with which that fails.
inline void locking(const Arguments& arguments)
{
    etcd::Client client(arguments.address);
    OK(client.lock(key("lock"), arguments.ttl).get());
    const pplx::task<etcd::Response> second = client.lock(key("lock"), arguments.ttl);
    wait_for_entries(*client.sync_client(), key("lock"), 2);
    say("ready");
    say("code-" + std::to_string(second.get().error_code()));
    pause();
}

// Programs that remove the key of their name with their last call, and do not wait for it.

inline void returning(const Arguments& arguments)
{
    etcd::Client client(arguments.address);
    client.rm("returning");
}

/// No function of atexit runs.
inline void exiting_at_once(const Arguments& arguments)
{
    etcdv3::Transaction txn;
    txn.setup_delete("exiting_at_once");
    etcd::Client(arguments.address).txn(txn);
    _exit(0);
}

inline void keeping_its_client(const Arguments& arguments)
{
    static etcd::Client* const client = etcd::Client::WithUrl(arguments.address);
    client->rm("keeping_its_client");
}

/// The destructor runs after all that the first write has registered for the exit.
inline void revoking_in_a_destructor(const Arguments& arguments)
{
    static etcd::Client* const client = etcd::Client::WithUrl(arguments.address);
    static struct Registration {
        ~Registration() { client->leaserevoke(lease); }
        int64_t lease;
    } registration{OK(client->leasegrant(arguments.ttl).get()).value().lease()};
    OK(client->put("revoking_in_a_destructor", "", registration.lease).get());
}

/// Makes its last call when the file "frozen" exists.
inline void leaving_a_frozen_etcd(const Arguments& arguments)
{
    etcd::Client client(arguments.address);
    OK(client.head().get());
    say("ready");
    wait_until([] { return access("frozen", F_OK) == 0; });
    client.rm("leaving_a_frozen_etcd");
}

inline void run(const std::string& name, const Arguments& arguments)
{
    const std::map<std::string, void (*)(const Arguments&)> all{
        {"waiting", waiting},
        {"called_back", called_back},
        {"handling", handling},
        {"checking", checking},
        {"locking", locking},
        {"returning", returning},
        {"exiting_at_once", exiting_at_once},
        {"keeping_its_client", keeping_its_client},
        {"revoking_in_a_destructor", revoking_in_a_destructor},
        {"leaving_a_frozen_etcd", leaving_a_frozen_etcd},
    };
    all.at(name)(arguments);
}

} // namespace programs
