// --- Watchers ---

/// The argument of a watch callback, valid only during the callback: an event, or an error after which the watch
/// continues.
class watch_event {
public:
    watch_event(const etcd_response* response, const etcd_error* error) noexcept : response_(response), error_(error) {}

    bool has_value() const noexcept { return response_.get() != nullptr; }
    explicit operator bool() const noexcept { return has_value(); }

    /// The event; use clone() to keep it. For an error it is empty: "", 0, and no nodes.
    const response_view& response() const noexcept { return response_; }
    const response_view& operator*() const noexcept { return response_; }
    const response_view* operator->() const noexcept { return &response_; }

    /// The error. Its status is ok for an event.
    const error_view& error() const noexcept { return error_; }

private:
    response_view response_;
    error_view error_;
};

/// A watch on one key or tree. Any thread may stop it. It may outlive its client, and stops when it is destroyed.
class watcher : public detail::owner<etcd_watcher> {
public:
    explicit watcher(etcd_watcher* adopted) noexcept : owner(adopted) {}

    /// Waits until etcd has accepted the watch. No later change is missed.
    result<void> ready(const context& context = etcd::context()) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_ready), get(), context);
    }
    future<void> ready_async(const context& context = etcd::context()) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_ready_async), get(), context);
    }

    /// Waits for the next event, indefinitely if there is no context. After an error that is_transient(), call it again.
    /// No event is lost, and only status::closed is final.
    result<response> next(const context& context = etcd::context()) const
    {
        return detail::call<response>("etcd_watcher_next",
                                      [&](auto... out) { return etcd_watcher_next(get(), context.get(), out...); });
    }
    future<response> next_async(const context& context = etcd::context()) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_next_async), get(), context);
    }

    /// Calls `receive(const etcd::watch_event&)` for each event and error, in order, inside queue::poll on `queue`.
    /// `receive` is destroyed after its last call, or when this call fails, or when the queue is destroyed, which ends
    /// the watch.
    template <class Receive>
    result<void> start(const queue& queue, Receive&& receive) const
    {
        return begin(queue.get(), std::forward<Receive>(receive));
    }

    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> start(Receive&& receive) const
    {
        return begin(nullptr, std::forward<Receive>(receive));
    }

    /// Stops the watch permanently, and waits for a running call or callback to return.
    result<void> stop() const { return detail::result_of("etcd_watcher_stop", etcd_watcher_stop(get(), 0)); }
    /// As above, but waits up to `time` (at least a millisecond), then fails with status::deadline_exceeded.
    result<void> stop(duration time) const
    {
        return detail::result_of("etcd_watcher_stop",
                                 etcd_watcher_stop(get(), time.milliseconds() > 1 ? time.milliseconds() : 1));
    }

private:
    template <class Receive>
    result<void> begin(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, const watch_event&>, "a watch's callback takes a const etcd::watch_event&");
        const auto callback = detail::call_of(receive, pass_event<function>);
        return detail::call<void>("etcd_watcher_start", [&](auto... out) {
            return etcd_watcher_start(get(), queue, callback,
                                      new function(std::forward<Receive>(receive)), detail::drop<function>, out...);
        });
    }

    template <class Function>
    static void pass_event(void* function, const etcd_response* response, const etcd_error* error) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(watch_event(response, error)); });
    }
};
