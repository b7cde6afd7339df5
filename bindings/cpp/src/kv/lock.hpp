// Without the wait, a program that returns from main would leave its lock taken until the TTL expires.
inline void detail::freer::operator()(etcd_lock* object) const noexcept
{
    if (etcd_lock_status(object) == ETCD_OK) {
        const context limit(etcd_context_with_timeout_ms(nullptr, 1000));
        etcd_lock_release(object, limit.get(), nullptr);
    }
    etcd_lock_free(object);
}

/// A lock or leadership, held until the end of the scope. Thread-safe. The destructor unlocks, and waits up to a second
/// for etcd; after that, and inside callbacks, the background thread finishes the work. As in std::unique_lock,
/// release() does not unlock.
class [[nodiscard]] lock : public detail::owner<etcd_lock> {
public:
    explicit lock(etcd_lock* adopted) noexcept : owner(adopted) {}

    /// ok while the lock is held, lease_lost afterwards, and closed after session::detach. Sends nothing.
    etcd::status status() const noexcept { return etcd::status(etcd_lock_status(get())); }
    bool is_held() const noexcept { return status() == etcd::status::ok; }

    /// Creates a context that ends with the lock or with `parent`. After a loss its status is lease_lost.
    etcd::context context(const etcd::context& parent = {}) const
    {
        return etcd::context(detail::allocated(etcd_lock_context(get(), parent.get())));
    }

    std::string_view key() const& noexcept { return detail::read_bytes(etcd_lock_key, get()); }
    std::string_view key() const&& = delete;
    /// A fencing token: it rises from writer to writer. A reader's is none, because others hold the lock too.
    std::int64_t revision() const noexcept { return etcd_lock_revision(get()); }

    /// Publishes another value.
    result<void> set_value(bytes_view value, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_set_value), get(), context, value.data(), value.size());
    }
    future<void> set_value_async(bytes_view value, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_set_value_async), get(), context,
                                     value.data(), value.size());
    }

    /// Gives the lock up (etcd_lock_release). Fails with status::lease_lost if it had been lost, which the destructor
    /// cannot report.
    result<void> unlock(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_release), get(), context);
    }
    /// Keep the lock until the future is ready. Destroying it earlier ends the call with status::closed.
    future<void> unlock_async(const etcd::context& context = {}) const&
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_release_async), get(), context);
    }
    future<void> unlock_async(const etcd::context& context = {}) const&& = delete;
};

/// Options for client::lock, client::try_lock and client::with_lock.
class lock_options {
public:
    /// What client::lock_holder shows to others, such as the leader's address. Default: empty.
    lock_options& value(bytes_view published) &
    {
        value_ = std::string_view(published.data(), published.size());
        return *this;
    }
    lock_options&& value(bytes_view published) && { return std::move(value(published)); }

    /// How long the lock may outlast its process. Default: 60 seconds.
    lock_options& ttl(duration time) &
    {
        ttl_ms_ = time.milliseconds();
        return *this;
    }
    lock_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Asks as a reader. Readers hold the lock together, and wait only for the writers that asked before them. There is no
    /// upgrade: a reader that also asks as a writer waits for itself. Default: false.
    lock_options& shared(bool on = true) &
    {
        flags_ = on ? ETCD_LOCK_SHARED : 0;
        return *this;
    }
    lock_options&& shared(bool on = true) && { return std::move(shared(on)); }

private:
    friend class client;

    std::string value_;
    std::int64_t ttl_ms_ = 0;
    etcd_lock_flags flags_ = 0;
};

namespace detail {

inline result<lock> take_result(etcd_future* future, taken<lock>)
{
    return call_c<lock>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_lock), future);
}

} // namespace detail
