    // Keys.

    /// Reads a key or lists a directory.
    result<response> get(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_get), c(), context, detail::text(key, key_has_nul),
                                        options);
    }
    future<response> get_async(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_get_async), c(), context,
                                         detail::text(key, key_has_nul), options);
    }

    /// Sets a key to a value, or creates a directory.
    result<response> set(std::string_view key, std::string_view value, const set_options& options = {},
                         const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_set), c(), context, detail::text(key, key_has_nul),
                                        value.data(), value.size(), options);
    }
    future<response> set_async(std::string_view key, std::string_view value, const set_options& options = {},
                               const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_set_async), c(), context,
                                         detail::text(key, key_has_nul), value.data(), value.size(), options);
    }

    /// Creates a key that does not exist yet.
    result<response> create(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create), c(), context, detail::text(key, key_has_nul),
                                        value.data(), value.size());
    }
    future<response> create_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create_async), c(), context,
                                         detail::text(key, key_has_nul), value.data(), value.size());
    }

    /// Updates an existing key and removes its TTL.
    result<response> update(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_update), c(), context, detail::text(key, key_has_nul),
                                        value.data(), value.size());
    }
    future<response> update_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_update_async), c(), context,
                                         detail::text(key, key_has_nul), value.data(), value.size());
    }

    /// Creates a key below `dir`, named by the server so that names sort in creation order.
    result<response> create_in_order(std::string_view dir, std::string_view value, const create_in_order_options& options = {},
                                     const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create_in_order), c(), context,
                                        detail::text(dir, dir_has_nul), value.data(), value.size(), options);
    }
    future<response> create_in_order_async(std::string_view dir, std::string_view value,
                                           const create_in_order_options& options = {}, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create_in_order_async), c(), context,
                                         detail::text(dir, dir_has_nul), value.data(), value.size(), options);
    }

    /// Refreshes a key's TTL while it has `prev_value`, or any value if that is empty. Ends only with an error.
    result<void> keep_alive(std::string_view key, std::string_view prev_value, duration ttl, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_keys_keep_alive), c(), context, detail::text(key, key_has_nul),
                                    prev_value.data(), prev_value.size(), ttl);
    }
    future<void> keep_alive_async(std::string_view key, std::string_view prev_value, duration ttl,
                                  const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_keys_keep_alive_async), c(), context,
                                     detail::text(key, key_has_nul), prev_value.data(), prev_value.size(), ttl);
    }

    /// Deletes a key, or a directory if the options allow it (etcd_keys_delete).
    result<response> remove(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_delete), c(), context, detail::text(key, key_has_nul),
                                        options);
    }
    future<response> remove_async(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_delete_async), c(), context,
                                         detail::text(key, key_has_nul), options);
    }

    /// Creates a watcher for the key (etcd_watcher_new). The watch starts with next() or start().
    result<watcher> watch(std::string_view key, const watcher_options& options = {}) const
    {
        return detail::call_c<watcher>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_new), c(), detail::text(key, key_has_nul), options);
    }
