// What a client consists of, and how a Watcher or a KeepAlive gets its connection.
#pragma once

#include "locks.hpp"
#include "writes_in_flight.hpp"

#include <atomic>
#include <type_traits>

namespace etcdv3 {
namespace detail {

/// The time limit of set_grpc_timeout. Any thread may use it.
class TimeLimit {
public:
    explicit TimeLimit(Milliseconds limit = Milliseconds(0)) : milliseconds_(limit.count()) {}

    Milliseconds get() const { return Milliseconds(milliseconds_.load()); }

    /// Rounds up, since 0 means no limit.
    template <class Rep, class Period>
    void set(const std::chrono::duration<Rep, Period>& limit)
    {
        const Milliseconds whole = std::chrono::duration_cast<Milliseconds>(limit);
        milliseconds_ = whole.count() + (whole < limit ? 1 : 0);
    }

private:
    std::atomic<Milliseconds::rep> milliseconds_;
};

struct ClientState {
    explicit ClientState(const Settings& settings) : connection(std::make_shared<Connection>(settings)), limit(connection->default_limit())
    {
    }
    ~ClientState() { WritesInFlight::wait_for(connection.get()); }

    Call new_call() const { return {connection, limit.get()}; }

    /// Watchers and keep-alives share only this, so they do not keep the client's locks alive.
    const std::shared_ptr<const Connection> connection;
    TimeLimit limit;
    HeldLocks locks;
};

/// The base of both clients. Copies share the state.
class ClientBase {
protected:
    explicit ClientBase(const Settings& settings) : state_(std::make_shared<ClientState>(settings)) {}

    std::shared_ptr<ClientState> state_;

    friend struct Source;
};

template <class Text>
using IfText = typename std::enable_if<std::is_convertible<const Text&, std::string>::value>::type;

/// A parameter that takes a Client, a SyncClient, or the addresses for a new connection.
struct Source {
    Source(const ClientBase& client) : connection(client.state_->connection), limit(client.state_->limit.get()) {}
    Source(const ClientBase* client) : Source(*client) {}
    template <class Text, class = IfText<Text>>
    Source(const Text& addresses) : Source(Settings::plain(addresses))
    {
    }
    explicit Source(const Settings& settings) : connection(std::make_shared<Connection>(settings)), limit(connection->default_limit()) {}

    Call new_call() const { return {connection, limit}; }

    std::shared_ptr<const Connection> connection;
    Milliseconds limit;
};

/// A parameter that takes addresses. It ranks like Source among overloads; with a plain string, an index of 0 would be ambiguous.
struct Addresses {
    template <class Text, class = IfText<Text>>
    Addresses(const Text& addresses) : text(addresses)
    {
    }

    std::string text;
};

/// A parameter that takes grpc::ChannelArguments, in order to refuse them with a reason.
struct ChannelArguments {
    template <class Arguments, class = decltype(&Arguments::SetLoadBalancingPolicyName)>
    ChannelArguments(const Arguments&)
    {
        static_assert(sizeof(Arguments) == 0, "libetcd_client does not use gRPC's library: remove the grpc::ChannelArguments");
    }
};

/// A parameter that takes the name of a gRPC load balancer, and ignores it: a client stays with one member until that fails.
struct LoadBalancer {
    template <class Text, class = IfText<Text>>
    LoadBalancer(const Text&)
    {
    }
    template <class Arguments, class = decltype(&Arguments::SetLoadBalancingPolicyName), class = void>
    LoadBalancer(const Arguments& arguments)
    {
        static_cast<void>(ChannelArguments(arguments));
    }
};

} // namespace detail
} // namespace etcdv3
