// The client whose calls block. detail/basic_client.hpp lists them.
#pragma once

#include "detail/keep_alive.hpp"
#include "Response.hpp"
#include "detail/basic_client.hpp"
#include "v3/action_constants.hpp"

// Programs get some of these only through this header.
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <ratio>
#include <string>

namespace etcdv3 {
namespace detail {

/// Runs each call on the caller's thread.
struct BlockingRunner {
    using Result = etcd::Response;
    using Work = std::function<etcd::Response(const Call&)>;

    static Result run_on_keys(const Call& call, KvCall&& asked) { return run_kv_call(call, asked); }
    static Result run_brief(const Call& call, const Work& work) { return work(call); }
    static Result run_brief_write(const Call& call, const Work& work) { return work(call); }
    static Result run_waiting(const Call& call, const Work& work) { return work(call); }
    static Result finished(etcd::Response response) { return response; }
};

} // namespace detail
} // namespace etcdv3

namespace etcd {

using etcdv3::ERROR_ACTION_CANCELLED;
using etcdv3::ERROR_COMPARE_FAILED;
using etcdv3::ERROR_KEY_ALREADY_EXISTS;
using etcdv3::ERROR_KEY_NOT_FOUND;

/// Each call returns a Response. A copy shares the connection, the time limit and the locks. A forked child needs a new client.
class SyncClient : public etcdv3::detail::BasicClient<SyncClient, etcdv3::detail::BlockingRunner> {
public:
    using BasicClient::BasicClient;
    ETCD_APIV3_COPYABLE(SyncClient);

    /// Grants a lease of `ttl` seconds, and renews it while the result lives.
    ETCD_APIV3_LOCAL std::shared_ptr<KeepAlive> leasekeepalive(int ttl)
    {
        // The code of make_shared<KeepAlive> would be shared with etcd-cpp-apiv3 in a process that loads both.
        return {new KeepAlive(*this, ttl), [](const KeepAlive* keep_alive) { delete keep_alive; }};
    }

private:
    friend class Client;

    ETCD_APIV3_LOCAL explicit SyncClient(const etcdv3::detail::ClientBase& other) : BasicClient(other) {}
};

} // namespace etcd
