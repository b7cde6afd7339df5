// --- Coroutines (C++20) ---

#if defined(__cpp_impl_coroutine) && defined(__cpp_lib_coroutine)
namespace detail {

/// Suspends a coroutine until a future is ready.
template <class Value>
class [[nodiscard]] awaiter {
public:
    awaiter(future<Value> call, etcd_queue* queue) : state_(std::make_shared<state>(std::move(call))), queue_(queue) {}
    awaiter(awaiter&&) noexcept = default;
    ~awaiter()
    {
        if (state_ != nullptr && state_->suspended.exchange(nullptr) != nullptr) state_->call.cancel();
    }

    // A completed call suspends too, so that the thread that resumes does not depend on timing.
    bool await_ready() const noexcept { return state_->call.get() == nullptr; }

    bool await_suspend(std::coroutine_handle<> coroutine)
    {
        // Another thread may resume the coroutine, and destroy this object, before etcd_future_on_ready returns.
        const shared_state kept = state_;
        kept->suspended = coroutine.address();
        const etcd_status status = etcd_future_on_ready(kept->call.get(), queue_, resume, new shared_state(kept),
                                                        drop<shared_state>);
        if (status != ETCD_OK) failure_ = status;
        return status == ETCD_OK;
    }

    result<Value> await_resume() const
    {
        if (failure_ != ETCD_OK) return etcd::error(failure_, nullptr, "etcd_future_on_ready");
        return state_->call.take();
    }

private:
    struct state {
        explicit state(future<Value> started) noexcept : call(std::move(started)) {}

        future<Value> call;
        std::atomic<void*> suspended{nullptr};
    };
    using shared_state = std::shared_ptr<state>;

    static void resume(void* shared, etcd_future*) noexcept
    {
        void* const coroutine = (*static_cast<shared_state*>(shared))->suspended.exchange(nullptr);
        if (coroutine != nullptr) call_back([&] { std::coroutine_handle<>::from_address(coroutine).resume(); });
    }

    shared_state state_;
    etcd_queue* queue_;
    etcd_status failure_ = ETCD_OK;
};

} // namespace detail

/// `co_await` gives a future's result. The coroutine resumes on the library's callback thread, and the rules of callbacks
/// apply to it: blocking calls fail with status::would_deadlock.
template <class Value>
detail::awaiter<Value> operator co_await(future<Value>&& call)
{
    return {std::move(call), nullptr};
}

/// `co_await resume_on(queue, future)` resumes inside queue::poll. The thread that polls may destroy the suspended
/// coroutine, which cancels the call. If the queue is destroyed first, the coroutine stays suspended.
template <class Value>
detail::awaiter<Value> resume_on(const queue& queue, future<Value>&& call)
{
    return {std::move(call), queue.get()};
}
#endif
