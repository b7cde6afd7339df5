    // Keys.

    /// Reads a key or lists a directory.
    result<response> get(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_get",
            [&](auto... out) { return etcd_keys_get(c(), context.get(), key_text.c_str(), options.get(), out...); }, key_text, options);
    }
    future<response> get_async(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_get_async",
            [&] { return etcd_keys_get_async(c(), context.get(), key_text.c_str(), options.get()); }, key_text, options);
    }

    /// Sets a key to a value, or creates a directory.
    result<response> set(std::string_view key, std::string_view value, const set_options& options = {},
                         const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_set",
            [&](auto... out) {
                return etcd_keys_set(c(), context.get(), key_text.c_str(), value.data(), value.size(), options.get(), out...);
            },
            key_text, options);
    }
    future<response> set_async(std::string_view key, std::string_view value, const set_options& options = {},
                               const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_set_async",
            [&] {
                return etcd_keys_set_async(c(), context.get(), key_text.c_str(), value.data(), value.size(), options.get());
            },
            key_text, options);
    }

    /// Creates a key that does not exist yet.
    result<response> create(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_create",
            [&](auto... out) {
                return etcd_keys_create(c(), context.get(), key_text.c_str(), value.data(), value.size(), out...);
            },
            key_text);
    }
    future<response> create_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_create_async",
            [&] { return etcd_keys_create_async(c(), context.get(), key_text.c_str(), value.data(), value.size()); },
            key_text);
    }

    /// Updates an existing key and removes its TTL.
    result<response> update(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_update",
            [&](auto... out) {
                return etcd_keys_update(c(), context.get(), key_text.c_str(), value.data(), value.size(), out...);
            },
            key_text);
    }
    future<response> update_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_update_async",
            [&] { return etcd_keys_update_async(c(), context.get(), key_text.c_str(), value.data(), value.size()); },
            key_text);
    }

    /// Creates a key below `dir`, named by the server so that names sort in creation order.
    result<response> create_in_order(std::string_view dir, std::string_view value, const create_in_order_options& options = {},
                                     const context& context = {}) const
    {
        const detail::text dir_text(dir, dir_has_nul);
        return detail::call<response>(
            "etcd_keys_create_in_order",
            [&](auto... out) {
                return etcd_keys_create_in_order(c(), context.get(), dir_text.c_str(), value.data(), value.size(), options.get(),
                                                 out...);
            },
            dir_text, options);
    }
    future<response> create_in_order_async(std::string_view dir, std::string_view value,
                                           const create_in_order_options& options = {}, const context& context = {}) const
    {
        const detail::text dir_text(dir, dir_has_nul);
        return detail::begin<response>(
            "etcd_keys_create_in_order_async",
            [&] {
                return etcd_keys_create_in_order_async(c(), context.get(), dir_text.c_str(), value.data(), value.size(),
                                                       options.get());
            },
            dir_text, options);
    }

    /// Deletes a key, or a directory if the options allow it (etcd_keys_delete).
    result<response> remove(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_delete",
            [&](auto... out) { return etcd_keys_delete(c(), context.get(), key_text.c_str(), options.get(), out...); }, key_text,
            options);
    }
    future<response> remove_async(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_delete_async",
            [&] { return etcd_keys_delete_async(c(), context.get(), key_text.c_str(), options.get()); }, key_text, options);
    }

    /// Creates a watcher for the key (etcd_watcher_new). The watch starts with next() or start().
    result<watcher> watch(std::string_view key, const watcher_options& options = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<watcher>(
            "etcd_watcher_new",
            [&](auto... out) { return etcd_watcher_new(c(), key_text.c_str(), options.get(), out...); }, key_text, options);
    }
