// The class of KeepAlive.hpp.
#pragma once

#include "client_state.hpp"

namespace etcd {

/// Renews a lease after each third of its TTL, on a thread of its own, at any member. It may outlive its client, and any thread may
/// use it.
///
/// A `lease_id` of 0 grants a lease of `ttl` seconds. If that fails, Lease() is -1, which etcd refuses, and Check() says why.
///
/// With a handler, the renewal fails with std::out_of_range when the lease is gone, and with std::runtime_error when etcd refuses, or
/// is out of reach for the whole TTL. A failure is final. The handler gets it once, on the renewing thread or inside Check. It may
/// block, and may cancel or destroy this object.
///
/// Without a handler, the renewal goes on until etcd says that the lease is gone. One line on stderr then says so, unless Check has thrown.
///
/// If an outage has cost the process this lease, another one or a watch at the same endpoints, the handler gets std::runtime_error.
class KeepAlive {
    using Addresses = etcdv3::detail::Addresses;
    using Handler = std::function<void(std::exception_ptr)>;
    using Renewal = etcdv3::detail::Renewal;
    using Settings = etcdv3::detail::Settings;
    using Source = etcdv3::detail::Source;
    using Text = const std::string&;

public:
    // `source` is a Client, a SyncClient, or addresses. The other forms take what a client's constructors take.

    ETCD_APIV3_LOCAL KeepAlive(const Source& source, int ttl, int64_t lease_id = 0) : KeepAlive(source, Handler(), ttl, lease_id) {}
    ETCD_APIV3_LOCAL KeepAlive(const Source& source, const Handler& handler, int ttl, int64_t lease_id = 0)
        : limit_(source.limit), worker_(std::make_shared<Renewal>(source.new_call(), ttl, lease_id, handler, persistence_with(handler)))
    {
    }
    ETCD_APIV3_LOCAL KeepAlive(const Addresses& addresses, Text user, Text password, int ttl, int64_t lease_id = 0,
                               int /*auth_token_ttl*/ = 300)
        : KeepAlive(addresses, user, password, Handler(), ttl, lease_id)
    {
    }
    ETCD_APIV3_LOCAL KeepAlive(const Addresses& addresses, Text user, Text password, const Handler& handler, int ttl, int64_t lease_id = 0,
                               int /*auth_token_ttl*/ = 300)
        : KeepAlive(Source(Settings::with_user(addresses.text, user, password)), handler, ttl, lease_id)
    {
    }
    ETCD_APIV3_LOCAL KeepAlive(const Addresses& addresses, Text ca, Text cert, Text private_key, const Handler& handler, int ttl,
                               int64_t lease_id = 0, Text target_name_override = "")
        : KeepAlive(Source(Settings::with_tls(addresses.text, ca, cert, private_key, target_name_override)), handler, ttl, lease_id)
    {
    }

    KeepAlive(const KeepAlive&) = delete;
    KeepAlive& operator=(const KeepAlive&) = delete;
    /// Like Cancel.
    ETCD_APIV3_LOCAL ~KeepAlive() = default;

    ETCD_APIV3_LOCAL int64_t Lease() const { return worker_.job()->lease(); }

    /// Stops the renewal, and waits for a handler that runs on the renewing thread. The lease stays until it expires.
    ETCD_APIV3_LOCAL void Cancel()
    {
        const auto renewal = worker_.job();
        renewal->stop();
        renewal->wait();
    }

    /// Renews the lease now, and throws if that or an earlier renewal has failed. After Cancel it sends nothing.
    /// An outage is no failure as long as the grant or the last renewal shows that the lease cannot have expired.
    /// What it throws ends the renewal, also without a handler.
    /// In a program without exceptions, only the handler learns of a failure.
    ETCD_APIV3_LOCAL void Check()
    {
#if ETCD_APIV3_EXCEPTIONS && !defined(_ETCD_NO_EXCEPTIONS)
        if (const std::exception_ptr failure = worker_.job()->check(limit_.get(), true)) std::rethrow_exception(failure);
#else
        worker_.job()->check(limit_.get(), false);
#endif
    }

    /// Limits Check. 0 means no limit. The default is the client's limit.
    template <class Rep, class Period>
    void set_grpc_timeout(const std::chrono::duration<Rep, Period>& timeout)
    {
        limit_.set(timeout);
    }
    ETCD_APIV3_LOCAL std::chrono::microseconds get_grpc_timeout() const { return limit_.get(); }

private:
    /// Without a handler, nobody would take another lease.
    ETCD_APIV3_LOCAL static Renewal::Persistence persistence_with(const Handler& handler)
    {
        return handler ? Renewal::Persistence::limited : Renewal::Persistence::until_lease_is_gone;
    }

    etcdv3::detail::TimeLimit limit_;
    etcdv3::detail::Worker<Renewal> worker_;
};

} // namespace etcd
