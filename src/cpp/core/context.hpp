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

    /// ok while active, canceled or deadline_exceeded after it has ended, and forked in a child process.
    etcd::status status() const noexcept
    {
        return get() == nullptr ? etcd::status::ok : etcd::status(etcd_context_status(get()));
    }

private:
    // Subtracting from a clock's earliest time point would overflow.
    template <class Clock, class Unit>
    static duration remaining(std::chrono::time_point<Clock, Unit> deadline)
    {
        const auto now = Clock::now();
        if (deadline <= now) return std::chrono::milliseconds(0);
        return deadline - now;
    }
};
