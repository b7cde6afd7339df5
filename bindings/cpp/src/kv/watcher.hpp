/// One change, borrowed from its batch. After a delete it has only the key and the mod revision.
class kv_event : public key_value {
public:
    kv_event(const etcd_kv_events* batch, std::size_t index) noexcept
        : key_value(etcd_kv_events_kv(batch, index)), batch_(batch), index_(index)
    {
    }

    event_type type() const noexcept { return event_type(etcd_kv_events_type(batch_, index_)); }
    /// The key-value before the change. Absent for a new key, and without kv_watcher_options::prev_kv.
    key_value prev_kv() const noexcept { return key_value(etcd_kv_events_prev_kv(batch_, index_)); }

private:
    const etcd_kv_events* batch_;
    std::size_t index_;
};

namespace detail {

struct events_access {
    using parent = etcd_kv_events;
    using element = kv_event;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_events_len(list); }
    static element at(const parent* list, std::size_t index) noexcept { return kv_event(list, index); }
};

} // namespace detail

/// A batch: a range of all changes of one or more revisions, or the whole state.
class kv_events : public detail::owned_range<detail::events_access> {
public:
    using owned_range::owned_range;

    /// Whether this is the whole state, which replaces everything known before.
    bool is_state() const noexcept { return etcd_kv_events_is_state(get()); }
    /// Another watch can start after this revision.
    std::int64_t revision() const noexcept { return etcd_kv_events_revision(get()); }
    /// Returns another owner of the same batch, without copying the data.
    kv_events clone() const noexcept { return kv_events(etcd_kv_events_clone(get())); }
};

/// The argument of a kv_watcher's callback, valid only during the callback: a batch or an error.
class kv_watch_event {
public:
    kv_watch_event(const etcd_kv_events* batch, const etcd_error* error) noexcept
        : batch_(etcd_kv_events_clone(batch)), error_(error)
    {
    }

    bool has_value() const noexcept { return batch_.get() != nullptr; }
    explicit operator bool() const noexcept { return has_value(); }

    /// The batch; use clone() to keep it. It is empty for an error.
    const kv_events& operator*() const noexcept { return batch_; }
    const kv_events* operator->() const noexcept { return &batch_; }

    /// The error. Its status is ok for a batch.
    const error_view& error() const noexcept { return error_; }

private:
    kv_events batch_;
    error_view error_;
};

namespace detail {

inline result<kv_events> take_result(etcd_future* future, taken<kv_events>)
{
    return call_c<kv_events>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_kv_events), future);
}

struct batch_source {
    using parent = etcd_kv_watcher;
    using element = kv_events;
    static result<element> next(parent* source, const etcd_context* context)
    {
        return call_c<element>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_next), source, context);
    }
    static bool is_end(const result<element>& batch) noexcept
    {
        return batch.error().status() == status::closed || batch.error().status() == status::canceled;
    }
    static bool is_final(const error& error) noexcept { return !error.is_transient(); }
};

} // namespace detail

/// A watch on a key or range. Any thread may stop it. It may outlive its client, and stops when it is destroyed.
class kv_watcher : public detail::owner<etcd_kv_watcher> {
public:
    explicit kv_watcher(etcd_kv_watcher* adopted) noexcept : owner(adopted) {}

    /// Waits until etcd has accepted the watch. No later change is missed.
    result<void> ready(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_ready), get(), context);
    }
    future<void> ready_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_ready_async), get(), context);
    }

    /// Waits for the next batch, indefinitely if there is no context.
    result<kv_events> next(const etcd::context& context = {}) const
    {
        return detail::call_c<kv_events>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_next), get(), context);
    }
    future<kv_events> next_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_events>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_next_async), get(), context);
    }

    /// A loop over the watcher gives a result<kv_events> for each batch and error. It ends when the watcher is stopped,
    /// the client closed or the context cancelled, and after an error that waiting cannot cure (error::is_transient).
    detail::sequence_iterator<detail::batch_source> begin() const { return {get(), nullptr}; }
    detail::sequence_end end() const noexcept { return {}; }
    /// The same loop, limited as a whole by a context.
    detail::sequence<detail::batch_source> batches(const context& context) const& { return {get(), context}; }
    detail::sequence<detail::batch_source> batches(const context& context) const&& = delete;

    /// Calls `receive(const etcd::kv_watch_event&)` for each batch and error, in order, inside queue::poll on `queue`.
    template <class Receive>
    result<void> start(const queue& queue, Receive&& receive) const
    {
        return register_callback(queue.get(), std::forward<Receive>(receive));
    }
    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> start(Receive&& receive) const
    {
        return register_callback(nullptr, std::forward<Receive>(receive));
    }

    /// Stops the watch permanently, and waits for a running call or callback to return.
    result<void> stop() const { return stop_ms(0); }
    /// As above, but waits up to `time` (at least a millisecond), then fails with status::deadline_exceeded.
    result<void> stop(duration time) const { return stop_ms(time.milliseconds() > 1 ? time.milliseconds() : 1); }

    /// The revision up to which all changes were delivered. Save it for kv_watcher_options::after_revision.
    std::int64_t revision() const noexcept { return etcd_kv_watcher_revision(get()); }

private:
    result<void> stop_ms(std::int64_t milliseconds) const
    {
        return detail::result_of("etcd_kv_watcher_stop", etcd_kv_watcher_stop(get(), milliseconds));
    }

    template <class Receive>
    result<void> register_callback(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, const kv_watch_event&>,
                      "the callback takes a const etcd::kv_watch_event&");
        const auto callback = detail::call_of(receive, pass_batch<function>);
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_start), get(), queue, callback,
                                    new function(std::forward<Receive>(receive)), &detail::drop<function>);
    }

    template <class Function>
    static void pass_batch(void* function, const etcd_kv_events* batch, const etcd_error* error) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(kv_watch_event(batch, error)); });
    }
};
