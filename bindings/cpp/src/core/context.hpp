// --- Contexts ---

/// Cancels calls and sets their deadline, like Go's context. Thread-safe. Destroying it does not cancel it.
class context : public detail::owner<etcd_context> {
public:
    /// An empty context means the client's request timeout and no cancellation; for a watch, no deadline.
    context() noexcept = default;
    explicit context(etcd_context* adopted) noexcept : owner(adopted) {}

    /// Creates a cancellable context without a deadline.
    static context with_cancel() { return context(detail::allocated(etcd_context_new(nullptr))); }
    /// Creates a cancellable context that also ends when its parent ends.
    static context with_cancel(const context& parent) { return context(detail::allocated(etcd_context_new(parent.get()))); }

    /// Creates a context that expires after this time, or immediately if the time is not positive.
    static context with_timeout(duration time)
    {
        return context(detail::allocated(etcd_context_with_timeout_ms(nullptr, time.milliseconds())));
    }
    static context with_timeout(duration time, const context& parent)
    {
        return context(detail::allocated(etcd_context_with_timeout_ms(parent.get(), time.milliseconds())));
    }

    /// Creates a context that expires at this time point of any clock.
    template <class Clock, class Unit>
    static context with_deadline(std::chrono::time_point<Clock, Unit> deadline)
    {
        return with_timeout(remaining(deadline));
    }
    template <class Clock, class Unit>
    static context with_deadline(std::chrono::time_point<Clock, Unit> deadline, const context& parent)
    {
        return with_timeout(remaining(deadline), parent);
    }

    /// Cancels the context and its children; calls blocked on them return immediately. May be called from any thread,
    /// but not from a signal handler.
    void cancel() const noexcept { etcd_context_cancel(get()); }

    /// ok while active, canceled, deadline_exceeded or lease_lost after it has ended, and forked in a child process.
    etcd::status status() const noexcept
    {
        return get() == nullptr ? etcd::status::ok : etcd::status(etcd_context_status(get()));
    }

    /// Waits indefinitely for the context to end.
    result<void> wait() const { return detail::result_of("etcd_context_wait", etcd_context_wait(get(), -1)); }
    /// Waits up to `time`, then fails with status::not_ready. `while (!context.wait_for(1s))` runs once a second.
    result<void> wait_for(duration time) const
    {
        return detail::result_of("etcd_context_wait", etcd_context_wait(get(),
                                 time.milliseconds() > 0 ? time.milliseconds() : 0));
    }

    /// Calls `receive(etcd::error_view reason)` once when the context ends, inside queue::poll on `queue`. Destroying
    /// the context before that removes the callback.
    template <class Receive>
    result<void> on_end(const queue& queue, Receive&& receive) const&
    {
        return register_callback(queue.get(), std::forward<Receive>(receive));
    }
    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> on_end(Receive&& receive) const&
    {
        return register_callback(nullptr, std::forward<Receive>(receive));
    }
    template <class... Arguments>
    result<void> on_end(Arguments&&...) const&& = delete;

private:
    template <class Receive>
    result<void> register_callback(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, error_view>, "a context's callback takes an etcd::error_view");
        const auto callback = detail::call_of(receive, pass_reason<function>);
        auto* const kept = new function(std::forward<Receive>(receive));
        return detail::result_of("etcd_context_on_end", etcd_context_on_end(get(), queue, callback, kept,
                                 detail::drop<function>));
    }

    template <class Function>
    static void pass_reason(void* function, const etcd_error* reason) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(error_view(reason)); });
    }

    // Subtracting from a clock's earliest time point would overflow.
    template <class Clock, class Unit>
    static duration remaining(std::chrono::time_point<Clock, Unit> deadline)
    {
        const auto now = Clock::now();
        if (deadline <= now) return std::chrono::milliseconds(0);
        return deadline - now;
    }
};
