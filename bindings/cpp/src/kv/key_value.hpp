/// A key of etcd v3 with its value, borrowed from a response, a batch or an error. An absent one converts to false and
/// returns "" and 0.
class key_value {
public:
    explicit key_value(const etcd_kv* borrowed) noexcept : kv_(borrowed) {}

    const etcd_kv* get() const noexcept { return kv_; }
    explicit operator bool() const noexcept { return kv_ != nullptr; }

    std::string_view key() const noexcept { return detail::read_bytes(etcd_kv_key, kv_); }
    std::string_view value() const noexcept { return detail::read_bytes(etcd_kv_value, kv_); }
#if defined(__cpp_lib_span)
    std::span<const std::byte> value_bytes() const noexcept
    {
        const std::string_view all = value();
        return {reinterpret_cast<const std::byte*>(all.data()), all.size()};
    }
#endif
    /// The number of puts since the key was created.
    std::int64_t version() const noexcept { return etcd_kv_version(kv_); }
    /// The revision that created the key.
    std::int64_t create_revision() const noexcept { return etcd_kv_create_revision(kv_); }
    /// The revision of the last change. prev_revision is compared with it.
    std::int64_t mod_revision() const noexcept { return etcd_kv_mod_revision(kv_); }
    /// The id of the key's lease, or 0.
    std::int64_t lease() const noexcept { return etcd_kv_lease(kv_); }

    /// For auto [key, value]. Only argument-dependent lookup finds it, so it hides no other `get`.
    template <std::size_t Index>
    friend std::string_view get(const key_value& pair) noexcept
    {
        static_assert(Index < 2, "a key_value has a key and a value");
        return Index == 0 ? pair.key() : pair.value();
    }

private:
    const etcd_kv* kv_;
};
