    // Key-values and mirrors.

    /// The v3 API.
    kv_client kv() const& noexcept { return kv_client(c()); }
    kv_client kv() const&& = delete;

    /// Creates a mirror of all keys that begin with `prefix`. Does not block: see mirror::wait.
    result<etcd::mirror> mirror(std::string_view prefix) const
    {
        std::string copy(prefix);
        etcd_mirror* made = nullptr;
        const auto created = detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_new), c(), prefix.data(), prefix.size(),
                                                  &made);
        if (!created) return created.error();
        return etcd::mirror(made, std::move(copy));
    }
