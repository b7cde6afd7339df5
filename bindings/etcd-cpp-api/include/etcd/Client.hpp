// The client whose calls return tasks. detail/basic_client.hpp lists them.
#pragma once

#include "SyncClient.hpp"
#include "detail/task_runner.hpp"

namespace etcd {

/// Each call starts at once, and returns a pplx::task of its Response. It goes on if the task or the client is destroyed.
/// Calls in flight may be applied in any order. A copy shares the connection, the time limit and the locks.
///
/// The destructor of the last copy, and the exit of the process, wait for each write in flight until 5 seconds after its start.
class Client : public etcdv3::detail::BasicClient<Client, etcdv3::detail::TaskRunner> {
    using Runner = etcdv3::detail::TaskRunner;

public:
    using BasicClient::BasicClient;
    /// Shares all with `client`, which the caller still owns.
    ETCD_APIV3_LOCAL Client(SyncClient* client) : BasicClient(*client), borrowed_(client) {}
    ETCD_APIV3_COPYABLE(Client);

    /// The caller deletes the result.
    ETCD_APIV3_LOCAL static Client* WithClient(SyncClient* client) { return new Client(client); }

    /// The blocking form of this client. Do not delete it.
    ETCD_APIV3_LOCAL SyncClient* sync_client() const { return borrowed_ != nullptr ? borrowed_ : &own_; }

    /// Grants a lease of `ttl` seconds, and renews it while the task or its result lives.
    ETCD_APIV3_LOCAL pplx::task<std::shared_ptr<KeepAlive>> leasekeepalive(int ttl)
    {
        SyncClient client = own_;
        return Runner::in_pool<std::shared_ptr<KeepAlive>>([client, ttl]() mutable { return client.leasekeepalive(ttl); });
    }

    // With `sync`, these wait on the caller's thread, and return a task that is done.

    using BasicClient::lock;
    using BasicClient::lock_with_lease;

    ETCD_APIV3_LOCAL pplx::task<Response> lock(const std::string& name, bool sync)
    {
        return sync ? Runner::finished(own_.lock(name)) : lock(name);
    }
    ETCD_APIV3_LOCAL pplx::task<Response> lock(const std::string& name, int lease_ttl, bool sync)
    {
        return sync ? Runner::finished(own_.lock(name, lease_ttl)) : lock(name, lease_ttl);
    }
    ETCD_APIV3_LOCAL pplx::task<Response> lock_with_lease(const std::string& name, int64_t lease, bool sync)
    {
        return sync ? Runner::finished(own_.lock_with_lease(name, lease)) : lock_with_lease(name, lease);
    }

private:
    mutable SyncClient own_{static_cast<const etcdv3::detail::ClientBase&>(*this)};
    SyncClient* borrowed_ = nullptr;
};

} // namespace etcd
