// --- Callbacks ---

namespace detail {

/// The state of the queue::poll running on this thread, including an exception thrown by its callback.
struct ETCD_CLIENT_HPP_VISIBLE running_poll {
    const etcd_queue* queue;
    bool is_queue_freed = false;
    std::exception_ptr exception = nullptr;

    static running_poll*& of_this_thread() noexcept
    {
        thread_local running_poll* running = nullptr;
        return running;
    }
};

/// An exception must not unwind into C. If no queue::poll can rethrow it, noexcept terminates the program.
template <class Function>
void call_back(Function&& function) noexcept
{
#if ETCD_CLIENT_HPP_EXCEPTIONS
    if (running_poll* const running = running_poll::of_this_thread()) {
        try {
            function();
        } catch (...) {
            running->exception = std::current_exception();
        }
        return;
    }
#endif
    function();
}

/// Detects an empty callable, such as an empty std::function or a null function pointer.
template <class Function, class = void>
struct emptiness {
    static bool of(const Function&) noexcept { return false; }
};
template <class Function>
struct emptiness<Function, std::void_t<decltype(std::declval<const Function&>() == nullptr), typename Function::result_type>> {
    static bool of(const Function& function) noexcept { return function == nullptr; }
};
template <class Function>
struct emptiness<Function*, void> {
    static bool of(Function* function) noexcept { return function == nullptr; }
};

/// Returns the C callback for `function`, or null if it is empty, which the C API then rejects. Call it in a
/// statement before the one that moves `function`: arguments are evaluated in any order.
template <class Call, class Function>
Call* call_of(const Function& function, Call* call) noexcept
{
    return emptiness<std::decay_t<Function>>::of(function) ? nullptr : call;
}

/// The etcd_drop_fn of every callback.
template <class Function>
void drop(void* function) noexcept
{
    delete static_cast<Function*>(function);
}

/// A callback on its way to another thread. The library orders the two threads, but a program's thread sanitizer cannot
/// see into it.
template <class Function>
class handed_over {
public:
    template <class Given>
    handed_over(std::in_place_t, Given&& given) : function_(std::forward<Given>(given))
    {
        is_complete_.store(true, std::memory_order_release);
    }
    ~handed_over() { static_cast<void>(take_over()); }

    Function& take_over() noexcept
    {
        static_cast<void>(is_complete_.load(std::memory_order_acquire));
        return function_;
    }

private:
    Function function_;
    std::atomic<bool> is_complete_{false};
};

inline void freer::operator()(etcd_queue* object) const noexcept
{
    running_poll* const running = running_poll::of_this_thread();
    if (running != nullptr && running->queue == object) running->is_queue_freed = true;
    etcd_queue_free(object);
}

} // namespace detail

/// A queue of callbacks that the application runs on its own thread.
class queue : public detail::owner<etcd_queue> {
public:
    queue() : owner(detail::allocated(etcd_queue_new())) {}
    explicit queue(etcd_queue* adopted) noexcept : owner(adopted) {}

    /// A descriptor for poll, epoll and similar, readable while callbacks are pending. -1 if none is available.
    int fd() const noexcept { return etcd_queue_fd(get()); }

#if defined(_WIN32)
    /// A HANDLE for WaitForMultipleObjects and similar, signalled while callbacks are pending. NULL if none is
    /// available.
    void* handle() const noexcept { return etcd_queue_handle(get()); }
#endif

    /// Runs up to `most` pending callbacks (1000 if it is 0) without waiting, and returns the number that ran.
    ///
    /// Rethrows an exception thrown by a callback. The remaining callbacks stay queued for the next poll.
    result<int> poll(int most = 0) const { return run(0, most); }

    /// Like poll, but waits up to `time` for the first callback.
    result<int> poll_for(duration time, int most = 0) const
    {
        return run(time.milliseconds() > 0 ? time.milliseconds() : 0, most);
    }

    /// Like poll, but waits indefinitely for the first callback or for wakeup.
    result<int> poll_or_wait(int most = 0) const { return run(-1, most); }

    /// Makes one poll return. May be called from any thread and inside callbacks.
    void wakeup() const noexcept { etcd_queue_wakeup(get()); }

private:
    result<int> run(std::int64_t milliseconds, int most) const
    {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        detail::running_poll running{get()};
        struct restored {
            detail::running_poll* before;
            ~restored() { detail::running_poll::of_this_thread() = before; }
        } const restored{std::exchange(detail::running_poll::of_this_thread(), &running)};

        if (most <= 0) most = 1000;
        int all = 0;
        // One at a time, so that nothing runs after a callback throws. A callback may also free the queue.
        while (all < most && !running.is_queue_freed) {
            auto* const polled = const_cast<etcd_queue*>(running.queue);
            const int count = all == 0 ? etcd_queue_poll(polled, milliseconds, 1) : etcd_queue_run_pending(polled, 1);
            if (running.exception != nullptr) std::rethrow_exception(running.exception);
            if (count < 0) return etcd::error(-count, nullptr, "etcd_queue_poll");
            if (count == 0) break;
            all += count;
        }
#else
        const int all = etcd_queue_poll(get(), milliseconds, most);
        if (all < 0) return etcd::error(-all, nullptr, "etcd_queue_poll");
#endif
        return all;
    }
};
