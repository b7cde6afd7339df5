    // Endpoints and the health of the cluster.

    /// The etcd API that this client uses, or automatic until a call has detected it.
    etcd::protocol protocol() const noexcept { return static_cast<etcd::protocol>(etcd_client_protocol(c())); }

    /// The endpoints in the order in which they are tried.
    result<strings> endpoints() const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_client_endpoints), c());
    }
    /// Replaces the endpoints. On failure the old ones are kept.
    result<void> set_endpoints(const strings& endpoints) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_endpoints), c(), endpoints);
    }

    /// Replaces the endpoints with those that the members advertise.
    result<void> sync(const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_sync), c(), context);
    }
    future<void> sync_async(const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_sync_async), c(), context);
    }

    /// Syncs immediately and then every `interval`, on this thread. Returns only with an error.
    result<void> auto_sync(duration interval, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_auto_sync), c(), context, interval);
    }
    /// Syncs immediately and then every `interval` on the background thread, and continues after failures.
    result<void> start_auto_sync(duration interval) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_start_auto_sync), c(), interval);
    }
    result<void> stop_auto_sync() const
    {
        return detail::result_of("etcd_client_stop_auto_sync", etcd_client_stop_auto_sync(c()));
    }

    /// The versions of the responding server and its cluster.
    result<server_version> version(const context& context = {}) const
    {
        return detail::call_c<server_version>(ETCD_CLIENT_HPP_NAMED(etcd_client_version), c(), context);
    }
    future<server_version> version_async(const context& context = {}) const
    {
        return detail::begin_c<server_version>(ETCD_CLIENT_HPP_NAMED(etcd_client_version_async), c(), context);
    }

    /// Whether the first member that responds has a leader and can commit.
    result<bool> health(const context& context = {}) const
    {
        return detail::call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health), c(), context, nullptr);
    }
    future<bool> health_async(const context& context = {}) const
    {
        return detail::begin_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health_async), c(), context, nullptr);
    }

    /// Like health, for the member at this endpoint, which need not be one of the client's.
    result<bool> health_of(std::string_view endpoint, const context& context = {}) const
    {
        return detail::call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health), c(), context,
                                    detail::text(endpoint, url_has_nul));
    }
    future<bool> health_of_async(std::string_view endpoint, const context& context = {}) const
    {
        return detail::begin_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health_async), c(), context,
                                     detail::text(endpoint, url_has_nul));
    }

    /// The server's statistics as JSON. `kind` is "self", "store" or "leader".
    result<std::string> stats(std::string_view kind, const context& context = {}) const
    {
        return detail::call_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_client_stats), c(), context,
                                           detail::text(kind, kind_has_nul));
    }
    future<std::string> stats_async(std::string_view kind, const context& context = {}) const
    {
        return detail::begin_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_client_stats_async), c(), context,
                                            detail::text(kind, kind_has_nul));
    }
