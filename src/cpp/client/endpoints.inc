    // Endpoints and the health of the cluster.

    /// The etcd API that this client uses, or automatic until a call has detected it.
    etcd::protocol protocol() const noexcept { return static_cast<etcd::protocol>(etcd_client_protocol(c())); }

    /// The endpoints in the order in which they are tried.
    result<strings> endpoints() const
    {
        return detail::call<strings>("etcd_client_endpoints", [&](auto... out) { return etcd_client_endpoints(c(), out...); });
    }
    /// Replaces the endpoints. On failure the old ones are kept.
    result<void> set_endpoints(const strings& endpoints) const
    {
        return detail::call<void>(
            "etcd_client_set_endpoints", [&](auto... out) { return etcd_client_set_endpoints(c(), endpoints.get(), out...); },
            endpoints);
    }

    /// Replaces the endpoints with those that the members advertise.
    result<void> sync(const context& context = {}) const
    {
        return detail::call<void>("etcd_client_sync",
                                  [&](auto... out) { return etcd_client_sync(c(), context.get(), out...); });
    }
    future<void> sync_async(const context& context = {}) const
    {
        return detail::begin<void>("etcd_client_sync_async", [&] { return etcd_client_sync_async(c(), context.get()); });
    }

    /// Syncs immediately and then every `interval`, on this thread. Returns only with an error.
    result<void> auto_sync(duration interval, const context& context = {}) const
    {
        return detail::call<void>("etcd_client_auto_sync", [&](auto... out) {
            return etcd_client_auto_sync(c(), context.get(), interval.milliseconds(), out...);
        });
    }
    /// Syncs immediately and then every `interval` on the background thread, and continues after failures.
    result<void> start_auto_sync(duration interval) const
    {
        return detail::call<void>("etcd_client_start_auto_sync", [&](auto... out) {
            return etcd_client_start_auto_sync(c(), interval.milliseconds(), out...);
        });
    }
    result<void> stop_auto_sync() const
    {
        return detail::result_of("etcd_client_stop_auto_sync", etcd_client_stop_auto_sync(c()));
    }

    /// The versions of the responding server and its cluster.
    result<server_version> version(const context& context = {}) const
    {
        return detail::call<server_version>("etcd_client_version",
                                            [&](auto... out) { return etcd_client_version(c(), context.get(), out...); });
    }
    future<server_version> version_async(const context& context = {}) const
    {
        return detail::begin<server_version>("etcd_client_version_async",
                                             [&] { return etcd_client_version_async(c(), context.get()); });
    }

    /// Whether the first member that responds has a leader and can commit.
    result<bool> health(const context& context = {}) const
    {
        return detail::call<bool>("etcd_client_health",
                                  [&](auto... out) { return etcd_client_health(c(), context.get(), nullptr, out...); });
    }
    future<bool> health_async(const context& context = {}) const
    {
        return detail::begin<bool>("etcd_client_health_async",
                                   [&] { return etcd_client_health_async(c(), context.get(), nullptr); });
    }

    /// Like health, for the member at this endpoint, which need not be one of the client's.
    result<bool> health_of(std::string_view endpoint, const context& context = {}) const
    {
        const detail::text url(endpoint, url_has_nul);
        return detail::call<bool>(
            "etcd_client_health", [&](auto... out) { return etcd_client_health(c(), context.get(), url.c_str(), out...); }, url);
    }
    future<bool> health_of_async(std::string_view endpoint, const context& context = {}) const
    {
        const detail::text url(endpoint, url_has_nul);
        return detail::begin<bool>(
            "etcd_client_health_async", [&] { return etcd_client_health_async(c(), context.get(), url.c_str()); }, url);
    }

    /// The server's statistics as JSON. `kind` is "self", "store" or "leader".
    result<std::string> stats(std::string_view kind, const context& context = {}) const
    {
        const detail::text kind_text(kind, kind_has_nul);
        return detail::call<std::string>(
            "etcd_client_stats", [&](auto... out) { return etcd_client_stats(c(), context.get(), kind_text.c_str(), out...); },
            kind_text);
    }
    future<std::string> stats_async(std::string_view kind, const context& context = {}) const
    {
        const detail::text kind_text(kind, kind_has_nul);
        return detail::begin<std::string>(
            "etcd_client_stats_async", [&] { return etcd_client_stats_async(c(), context.get(), kind_text.c_str()); },
            kind_text);
    }
