    // Maintenance.

    /// What the member at this endpoint reports about itself; "" = the first that responds.
    result<member_status> maintenance_status(std::string_view endpoint = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<member_status>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_status), c(), context,
                                             detail::optional_text(endpoint, url_has_nul));
    }
    future<member_status> maintenance_status_async(std::string_view endpoint = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<member_status>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_status_async), c(), context,
                                              detail::optional_text(endpoint, url_has_nul));
    }

    /// Rewrites a member's database. The member serves nothing meanwhile. Without a context there is no time limit.
    result<void> maintenance_defragment(std::string_view endpoint, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_defragment), c(), context,
                                    detail::text(endpoint, url_has_nul));
    }
    future<void> maintenance_defragment_async(std::string_view endpoint, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_defragment_async), c(), context,
                                     detail::text(endpoint, url_has_nul));
    }

    /// Hashes a member's keys up to a revision; 0 = the newest.
    result<kv_hash> maintenance_hash_kv(std::string_view endpoint = {}, std::int64_t revision = 0,
                                        const etcd::context& context = {}) const
    {
        return detail::call_c<kv_hash>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_hash_kv), c(), context,
                                       detail::optional_text(endpoint, url_has_nul), revision);
    }
    future<kv_hash> maintenance_hash_kv_async(std::string_view endpoint = {}, std::int64_t revision = 0,
                                              const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_hash>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_hash_kv_async), c(), context,
                                        detail::optional_text(endpoint, url_has_nul), revision);
    }

    /// Makes a member the leader of the cluster.
    result<void> maintenance_move_leader(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_move_leader), c(), context,
                                    detail::text(member_id, id_has_nul));
    }
    future<void> maintenance_move_leader_async(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_move_leader_async), c(), context,
                                     detail::text(member_id, id_has_nul));
    }

    /// Checks, starts or cancels a downgrade to a version such as "3.6". Returns the cluster's version.
    result<std::string> maintenance_downgrade(downgrade_action action, std::string_view version = {},
                                              const etcd::context& context = {}) const
    {
        const detail::text target(version, "version: it holds a NUL, which cannot be passed on");
        const auto run = [&](char** text, std::size_t* length, etcd_error** error) {
            const etcd_status status = etcd_maintenance_downgrade(c(), context.get(), detail::to_c(action), target.c_str(), text, error);
            if (status == ETCD_OK) *length = std::char_traits<char>::length(*text);
            return status;
        };
        return detail::call<std::string>("etcd_maintenance_downgrade", run, target);
    }
    future<std::string> maintenance_downgrade_async(downgrade_action action, std::string_view version = {},
                                                    const etcd::context& context = {}) const
    {
        return detail::begin_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_downgrade_async), c(), context, action,
                                            detail::text(version, "version: it holds a NUL, which cannot be passed on"));
    }

    /// Lists the raised alarms.
    result<alarms> maintenance_alarms(const etcd::context& context = {}) const
    {
        return detail::call_c<alarms>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_alarms), c(), context);
    }
    future<alarms> maintenance_alarms_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<alarms>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_alarms_async), c(), context);
    }

    /// Disarms alarms. "" means every member, and alarm_type::none every type.
    result<void> maintenance_disarm(std::string_view member_id = {}, alarm_type type = alarm_type::none,
                                    const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_disarm), c(), context,
                                    detail::optional_text(member_id, id_has_nul), type);
    }
    future<void> maintenance_disarm_async(std::string_view member_id = {}, alarm_type type = alarm_type::none,
                                          const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_disarm_async), c(), context,
                                     detail::optional_text(member_id, id_has_nul), type);
    }

    /// Saves a member's database in a file, completely or not at all. Without a context there is no time limit.
    result<void> maintenance_snapshot(std::string_view endpoint, std::string_view path, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_snapshot), c(), context,
                                    detail::text(endpoint, url_has_nul), detail::text(path, path_has_nul), nullptr, nullptr);
    }

    /// As above, and calls `progress(received, remaining)` with numbers of bytes, on this thread. To stop, cancel the
    /// context. If `progress` throws, std::terminate is called.
    template <class Progress, class = std::enable_if_t<std::is_invocable_v<Progress&, std::uint64_t, std::uint64_t>>>
    result<void> maintenance_snapshot(std::string_view endpoint, std::string_view path, Progress progress,
                                      const etcd::context& context = {}) const
    {
        const etcd_snapshot_fn pass = [](void* function, std::uint64_t received, std::uint64_t remaining) noexcept {
            (*static_cast<Progress*>(function))(received, remaining);
        };
        const auto callback = detail::call_of(progress, pass);
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_snapshot), c(), context,
                                    detail::text(endpoint, url_has_nul), detail::text(path, path_has_nul), callback,
                                    std::addressof(progress));
    }

    // Monitoring.

    /// The client's counters as Prometheus text. Their names begin with `prefix`; "" = "etcd_client".
    result<std::string> metrics(std::string_view prefix = {}) const
    {
        return detail::call_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_client_metrics), c(),
                                           detail::optional_text(prefix, prefix_has_nul));
    }

    /// Probes the cluster every `interval`, and calls `receive(bool reachable, etcd::error_view reason)` at each
    /// change, inside queue::poll on `queue`. This ends with the context, the client or the queue.
    template <class Receive>
    result<void> on_reachability(const queue& queue, Receive&& receive, duration interval = std::chrono::seconds(1),
                                 const etcd::context& context = {}) const
    {
        return probe(queue.get(), std::forward<Receive>(receive), interval, context);
    }
    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> on_reachability(Receive&& receive, duration interval = std::chrono::seconds(1),
                                 const etcd::context& context = {}) const
    {
        return probe(nullptr, std::forward<Receive>(receive), interval, context);
    }
