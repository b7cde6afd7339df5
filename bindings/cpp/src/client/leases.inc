    // Leases, sessions and registrations.

    /// Grants a lease that expires unless it is renewed. The id 0 lets etcd choose one.
    result<lease> lease_grant(duration ttl, std::int64_t id = 0, const etcd::context& context = {}) const
    {
        return detail::call_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_lease_grant), c(), context, ttl, id);
    }
    future<lease> lease_grant_async(duration ttl, std::int64_t id = 0, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_lease_grant_async), c(), context, ttl, id);
    }

    /// Ends a lease and deletes its keys.
    result<void> lease_revoke(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lease_revoke), c(), context, id);
    }
    future<void> lease_revoke_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lease_revoke_async), c(), context, id);
    }

    /// Renews a lease once.
    result<lease> lease_keep_alive(std::int64_t id, const etcd::context& context = {}) const
    {
        const auto ttl_ms = detail::call_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_lease_keep_alive), c(), context, id);
        if (!ttl_ms) return ttl_ms.error();
        return lease{id, std::chrono::milliseconds(*ttl_ms)};
    }
    future<lease> lease_keep_alive_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_lease_keep_alive_async), c(), context, id);
    }

    /// Reads how long a lease lasts.
    result<lease_info> lease_get(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get), c(), context, id, 0);
    }
    future<lease_info> lease_get_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get_async), c(), context, id, 0);
    }

    /// Like lease_get, and lists the lease's keys.
    result<lease_info> lease_get_with_keys(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get), c(), context, id, 1);
    }
    future<lease_info> lease_get_with_keys_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get_async), c(), context, id, 1);
    }

    /// The ids of all leases.
    result<leases> lease_list(const etcd::context& context = {}) const
    {
        return detail::call_c<leases>(ETCD_CLIENT_HPP_NAMED(etcd_lease_list), c(), context);
    }
    future<leases> lease_list_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<leases>(ETCD_CLIENT_HPP_NAMED(etcd_lease_list_async), c(), context);
    }

    /// Grants a lease that renews itself (etcd_session_new). The context limits this call, not the session.
    result<etcd::session> session(duration ttl = std::chrono::seconds(60), const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_new), c(), context, ttl);
    }
    future<etcd::session> session_async(duration ttl = std::chrono::seconds(60), const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_new_async), c(), context, ttl);
    }

    /// Like session, for a lease that exists.
    result<etcd::session> session_resume(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_resume), c(), context, id);
    }
    future<etcd::session> session_resume_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_resume_async), c(), context, id);
    }

    /// Keeps a key in etcd while the registration lives (etcd_registration_new). Does not block.
    result<registration> register_key(std::string_view key, bytes_view value, duration ttl = std::chrono::seconds(60)) const
    {
        return detail::call_c<registration>(ETCD_CLIENT_HPP_NAMED(etcd_registration_new), c(), key.data(), key.size(),
                                            value.data(), value.size(), ttl);
    }
