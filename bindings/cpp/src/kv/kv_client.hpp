/// The key-value calls of a client, from client::kv. Thread-safe and cheap to copy. It must not outlive the client.
class kv_client {
public:
    explicit kv_client(etcd_client* borrowed) noexcept : client_(borrowed) {}

    /// Reads a key, or with options a range. A missing key gives an empty response.
    result<kv_response> get(std::string_view key, const kv_get_options& options = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get), client_, context, key.data(), key.size(),
                                           options);
    }
    future<kv_response> get_async(std::string_view key, const kv_get_options& options = {},
                                  const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get_async), client_, context, key.data(), key.size(),
                                            options);
    }

    /// Sets the value of a key.
    result<kv_response> put(std::string_view key, bytes_view value, const kv_put_options& options = {},
                            const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put), client_, context, key.data(), key.size(),
                                           value.data(), value.size(), options);
    }
    future<kv_response> put_async(std::string_view key, bytes_view value, const kv_put_options& options = {},
                                  const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put_async), client_, context, key.data(), key.size(),
                                            value.data(), value.size(), options);
    }

    /// Reads any number of keys at one revision. The response has a key_value for each key in order, which is absent if the
    /// key is missing. Without a deadline, each request has the request timeout.
    result<kv_response> get_many(const key_list& keys, const kv_get_options& options = {},
                                 const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get_many), client_, context,
                                           keys.keys_.pointers().data(), keys.keys_.lengths(), keys.size(), options);
    }
    future<kv_response> get_many_async(const key_list& keys, const kv_get_options& options = {},
                                       const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get_many_async), client_, context,
                                            keys.keys_.pointers().data(), keys.keys_.lengths(), keys.size(), options);
    }

    /// Sets any number of keys in their order. It is not atomic: see error::written_count. Time is limited as for get_many.
    /// Of the options it takes `lease`, and `lock`, which fences each request.
    result<kv_response> put_many(const key_value_list& pairs, const kv_put_options& options = {},
                                 const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put_many), client_, context,
                                           pairs.keys_.pointers().data(), pairs.keys_.lengths(),
                                           pairs.values_.pointers().data(), pairs.values_.lengths(), pairs.size(), options);
    }
    future<kv_response> put_many_async(const key_value_list& pairs, const kv_put_options& options = {},
                                       const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put_many_async), client_, context,
                                            pairs.keys_.pointers().data(), pairs.keys_.lengths(),
                                            pairs.values_.pointers().data(), pairs.values_.lengths(), pairs.size(), options);
    }

    /// Deletes a key, or with options a range (etcd_kv_delete). A missing key is not an error.
    result<kv_response> remove(std::string_view key, const kv_delete_options& options = {},
                               const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_delete), client_, context, key.data(), key.size(),
                                           options);
    }
    future<kv_response> remove_async(std::string_view key, const kv_delete_options& options = {},
                                     const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_delete_async), client_, context,
                                            key.data(), key.size(), options);
    }

    /// Runs a transaction. A comparison that does not hold is not an error: see kv_response::succeeded.
    result<kv_response> commit(const txn& transaction, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_commit), client_, context, transaction);
    }
    future<kv_response> commit_async(const txn& transaction, const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_commit_async), client_, context, transaction);
    }

    /// Passes the key's value to `function(std::optional<std::string>)`, stores what that returns, and returns it too.
    /// Nothing stands for a missing key: returning it deletes. The key keeps its lease. Otherwise like transact.
    template <class Function>
    result<std::optional<std::string>> update(std::string_view key, Function&& function,
                                              const etcd::context& context = {}) const
    {
        return transact(stm_run::updating(key, function), context);
    }
    template <class Function>
    result<std::optional<std::string>> update(std::string_view key, Function&& function, const lock& held,
                                              const etcd::context& context = {}) const
    {
        return transact(stm_run::updating(key, function), held, context);
    }

    /// Calls `function(etcd::stm_run&)` on this thread, applies its writes together, and returns what it returns. If a
    /// key that it has read has changed meanwhile, it runs again, so it should have no other effect. The context, or
    /// else the request timeout, limits all runs together.
    ///
    /// The function may return a value, void or a result. Its error or exception is passed on, and nothing is written.
    ///
    /// With config::combine_updates it may read the uncommitted result of another update, whose revisions and version are
    /// 0. Then its error or exception, too, waits for that commit. If that fails, it runs again or the call fails.
    template <class Function>
    detail::result_for<Function, stm_run&> transact(Function&& function, const etcd::context& context = {}) const
    {
        return stm_run::repeat(stm(), function, context);
    }
    /// As above, but writes nothing, and fails with status::lease_lost, unless the lock is still held in the store.
    template <class Function>
    detail::result_for<Function, stm_run&> transact(Function&& function, const lock& held,
                                                    const etcd::context& context = {}) const
    {
        return stm_run::repeat(stm(held), function, context);
    }

    /// Creates an STM, the form of transact for coroutines and event loops. Sends nothing.
    result<etcd::stm> stm() const
    {
        return detail::call_c<etcd::stm>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_new), client_, nullptr);
    }
    /// As above, with a lock that fences the commit.
    result<etcd::stm> stm(const lock& held) const
    {
        // C would take it for "no lock", and write without a fence.
        if (held.get() == nullptr) {
            return error(detail::refusal{ETCD_ERR_INVALID_ARGUMENT, "the lock was moved or given away", "etcd_kv_stm_new"});
        }
        return detail::call_c<etcd::stm>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_new), client_, held);
    }

    /// Discards the history of the whole store before a revision. `physical` waits until it has left the database.
    result<void> compact(std::int64_t revision, bool physical = false, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_compact), client_, context, revision, detail::flag(physical));
    }
    future<void> compact_async(std::int64_t revision, bool physical = false, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_compact_async), client_, context, revision,
                                     detail::flag(physical));
    }

    /// Creates a scan of the keys that get would return. `page_size` is the most keys of a page; 0 lets the library
    /// choose.
    result<kv_scan> scan(std::string_view key, const kv_get_options& options, std::int64_t page_size = 0) const
    {
        return detail::call_c<kv_scan>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_new), client_, key.data(), key.size(), options,
                                       page_size);
    }

    /// Creates a watcher. The watch starts with ready(), next(), start() or a loop.
    result<kv_watcher> watch(std::string_view key, const kv_watcher_options& options = {}) const
    {
        return detail::call_c<kv_watcher>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_new), client_, key.data(), key.size(), options);
    }

private:
    etcd_client* client_;
};
