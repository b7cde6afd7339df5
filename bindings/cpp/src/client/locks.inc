    // Locks and leaders.

    /// Waits for a lock, with a session of its own. The context limits the wait; without one there is no limit.
    result<etcd::lock> lock(std::string_view name, const lock_options& options = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags), c(), context,
                                          name.data(), name.size(), options.value_.data(), options.value_.size(),
                                          options.ttl_ms_, options.flags_);
    }
    future<etcd::lock> lock_async(std::string_view name, const lock_options& options = {},
                                  const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags_async), c(), context,
                                           name.data(), name.size(), options.value_.data(), options.value_.size(),
                                           options.ttl_ms_, options.flags_);
    }

    /// Like lock, but fails with status::locked if somebody holds it. error::kv is the holder. A reader fails only if a
    /// writer holds the lock or waits for it, and error::kv is then the oldest writer.
    result<etcd::lock> try_lock(std::string_view name, const lock_options& options = {},
                                const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags), c(), context,
                                          name.data(), name.size(), options.value_.data(), options.value_.size(),
                                          options.ttl_ms_, options.flags_ | ETCD_LOCK_NO_WAIT);
    }
    future<etcd::lock> try_lock_async(std::string_view name, const lock_options& options = {},
                                      const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags_async), c(), context,
                                           name.data(), name.size(), options.value_.data(), options.value_.size(),
                                           options.ttl_ms_, options.flags_ | ETCD_LOCK_NO_WAIT);
    }

    /// Locks, calls `job(const etcd::lock&)`, and unlocks, also if the job throws. Fails with status::lease_lost if the
    /// lock was lost meanwhile. The context limits only the wait for the lock. The job returns void.
    template <class Job>
    result<void> with_lock(std::string_view name, Job&& job, const lock_options& options = {},
                           const etcd::context& context = {}) const
    {
        static_assert(std::is_void_v<std::invoke_result_t<Job, const etcd::lock&>>,
                      "the job must return void: call value() on a result, or store it in a captured variable");
        const auto held = lock(name, options, context);
        if (!held) return held.error();
        std::forward<Job>(job)(*held);
        return held->unlock();
    }

    /// Reads the holder's key-value, or that of the oldest reader. The response is empty if nobody holds the lock.
    result<kv_response> lock_holder(std::string_view name, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_holder), c(), context, name.data(), name.size());
    }
    future<kv_response> lock_holder_async(std::string_view name, const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_holder_async), c(), context,
                                            name.data(), name.size());
    }

    /// Like lock_holder, but waits until the holder or its value has changed. `known_revision` is 0 at first, and then
    /// front().mod_revision() of the last response.
    result<kv_response> lock_observe(std::string_view name, std::int64_t known_revision,
                                     const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_observe), c(), context, name.data(), name.size(),
                                           known_revision);
    }
    future<kv_response> lock_observe_async(std::string_view name, std::int64_t known_revision,
                                           const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_observe_async), c(), context,
                                            name.data(), name.size(), known_revision);
    }
