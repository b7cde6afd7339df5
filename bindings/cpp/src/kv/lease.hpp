/// A lease that was granted or renewed, with the TTL that etcd gave it.
struct lease {
    std::int64_t id;
    std::chrono::milliseconds ttl;
};

namespace detail {

template <>
struct output<lease> {
    std::int64_t id = 0;
    std::int64_t ttl_ms = 0;

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&id, &ttl_ms, error);
    }
    result<lease> take() noexcept { return lease{id, std::chrono::milliseconds(ttl_ms)}; }
};

inline result<lease> take_result(etcd_future* future, taken<lease>)
{
    return call_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_lease), future);
}

struct leases_access {
    using parent = etcd_leases;
    using element = std::int64_t;
    static std::size_t size(const parent* list) noexcept { return etcd_leases_len(list); }
    static element at(const parent* list, std::size_t index) noexcept { return etcd_leases_get(list, index); }
};

struct lease_keys_access {
    using parent = etcd_lease_info;
    using element = std::string_view;
    static std::size_t size(const parent* list) noexcept { return etcd_lease_info_key_count(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return read_bytes(etcd_lease_info_key, list, index);
    }
};

} // namespace detail

/// A range of lease ids.
using leases = detail::owned_range<detail::leases_access>;

/// The keys of a lease, borrowed from a lease_info.
using lease_keys_view = detail::borrowed_range<detail::lease_keys_access>;

/// The times and keys of a lease.
class lease_info : public detail::owner<etcd_lease_info> {
public:
    explicit lease_info(etcd_lease_info* adopted) noexcept : owner(adopted) {}

    /// The time that was left, rounded down to seconds.
    std::chrono::milliseconds ttl() const noexcept { return std::chrono::milliseconds(etcd_lease_info_ttl_ms(get())); }
    std::chrono::milliseconds granted_ttl() const noexcept
    {
        return std::chrono::milliseconds(etcd_lease_info_granted_ttl_ms(get()));
    }
    /// Empty unless this came from client::lease_get_with_keys.
    lease_keys_view keys() const& noexcept { return lease_keys_view(get()); }
    lease_keys_view keys() const&& = delete;
};

/// A lease that renews itself. Thread-safe. After the session and its locks are destroyed, its keys stay until the
/// lease expires or the client is closed.
class session : public detail::owner<etcd_session> {
public:
    explicit session(etcd_session* adopted) noexcept : owner(adopted) {}

    /// The id for kv_put_options::lease.
    std::int64_t lease() const noexcept { return etcd_session_lease(get()); }
    /// The time until the session counts as lost if no renewal succeeds.
    std::chrono::milliseconds time_left() const noexcept
    {
        return std::chrono::milliseconds(etcd_session_left_ms(get()));
    }
    /// ok while the session is held, lease_lost afterwards, and closed after session::detach. Sends nothing.
    etcd::status status() const noexcept { return etcd::status(etcd_session_status(get())); }
    bool is_held() const noexcept { return status() == etcd::status::ok; }

    /// Creates a context that ends with the session or with `parent`. After a loss its status is lease_lost.
    etcd::context context(const etcd::context& parent = {}) const
    {
        return etcd::context(detail::allocated(etcd_session_context(get(), parent.get())));
    }

    /// Waits for a lock as a writer (etcd_lock_acquire), indefinitely if there is no context. A leader publishes `value`.
    result<etcd::lock> lock(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire), get(), context, name.data(), name.size(),
                                          value.data(), value.size());
    }
    future<etcd::lock> lock_async(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size());
    }

    /// Like lock, but fails with status::locked if somebody holds it (etcd_lock_try).
    result<etcd::lock> try_lock(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_try), get(), context, name.data(), name.size(),
                                          value.data(), value.size());
    }
    future<etcd::lock> try_lock_async(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_try_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size());
    }

    /// Like lock, but asks as a reader: see lock_options::shared. Threads that share the session can read together.
    result<etcd::lock> lock_shared(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags), get(), context,
                                          name.data(), name.size(), value.data(), value.size(), ETCD_LOCK_SHARED);
    }
    future<etcd::lock> lock_shared_async(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size(), ETCD_LOCK_SHARED);
    }

    /// Like lock_shared, but fails with status::locked if a writer holds the lock or waits for it.
    result<etcd::lock> try_lock_shared(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags), get(), context,
                                          name.data(), name.size(), value.data(), value.size(),
                                          ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT);
    }
    future<etcd::lock> try_lock_shared_async(std::string_view name, bytes_view value = {},
                                             const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size(),
                                           ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT);
    }

    /// Revokes the lease, which deletes its keys and frees its locks.
    result<void> close(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_session_close), get(), context);
    }
    /// Keep the session until the future is ready. Destroying it earlier ends the call with status::closed.
    future<void> close_async(const etcd::context& context = {}) const&
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_session_close_async), get(), context);
    }
    future<void> close_async(const etcd::context& context = {}) const&& = delete;

    /// Stops the renewal, and leaves the lease in etcd for client::session_resume.
    result<void> detach() const { return detail::result_of("etcd_session_detach", etcd_session_detach(get())); }
};

namespace detail {

inline result<lease_info> take_result(etcd_future* future, taken<lease_info>)
{
    return call_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_lease_info), future);
}
inline result<leases> take_result(etcd_future* future, taken<leases>)
{
    return call_c<leases>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_leases), future);
}
inline result<session> take_result(etcd_future* future, taken<session>)
{
    return call_c<session>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_session), future);
}

} // namespace detail

/// Keeps a key in etcd, and writes it again if it is lost. Thread-safe. After its destruction the key is deleted in the
/// background; client::close waits for that.
class [[nodiscard]] registration : public detail::owner<etcd_registration> {
public:
    explicit registration(etcd_registration* adopted) noexcept : owner(adopted) {}

    /// Waits until etcd has the key with the latest value.
    result<void> wait(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_wait), get(), context);
    }
    future<void> wait_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_wait_async), get(), context);
    }

    /// Changes the value in the background.
    result<void> set_value(bytes_view value) const
    {
        return detail::result_of("etcd_registration_set_value", etcd_registration_set_value(get(), value.data(), value.size()));
    }

    /// Ends the registration and deletes its key.
    result<void> close(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_close), get(), context);
    }
    /// Keep the registration until the future is ready. Destroying it earlier ends the call with status::closed.
    future<void> close_async(const etcd::context& context = {}) const&
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_close_async), get(), context);
    }
    future<void> close_async(const etcd::context& context = {}) const&& = delete;
};
