// --- Futures ---

namespace detail {

template <class Value>
struct taken {
};

inline result<response> take(etcd_future* future, taken<response>)
{
    return call<response>("etcd_future_take_response", [&](auto... out) { return etcd_future_take_response(future, out...); });
}
inline result<void> take(etcd_future* future, taken<void>)
{
    return call<void>("etcd_future_take", [&](auto... out) { return etcd_future_take(future, out...); });
}
inline result<members> take(etcd_future* future, taken<members>)
{
    return call<members>("etcd_future_take_members", [&](auto... out) { return etcd_future_take_members(future, out...); });
}
inline result<strings> take(etcd_future* future, taken<strings>)
{
    return call<strings>("etcd_future_take_strings", [&](auto... out) { return etcd_future_take_strings(future, out...); });
}
inline result<role> take(etcd_future* future, taken<role>)
{
    return call<role>("etcd_future_take_prefixes", [&](auto... out) { return etcd_future_take_prefixes(future, out...); });
}
inline result<bool> take(etcd_future* future, taken<bool>)
{
    return call<bool>("etcd_future_take_bool", [&](auto... out) { return etcd_future_take_bool(future, out...); });
}
inline result<std::string> take(etcd_future* future, taken<std::string>)
{
    return call<std::string>("etcd_future_take_string", [&](auto... out) { return etcd_future_take_string(future, out...); });
}
inline result<server_version> take(etcd_future* future, taken<server_version>)
{
    return call<server_version>("etcd_future_take_version", [&](auto... out) { return etcd_future_take_version(future, out...); });
}

} // namespace detail

/// An asynchronous call and its result. Thread-safe. Destroying it does not cancel the call.
///
/// If an argument or option was invalid, the call did not start and take() returns the error.
template <class Value>
class [[nodiscard]] future : public detail::owner<etcd_future> {
public:
    explicit future(etcd_future* adopted) noexcept : owner(adopted) {}
    explicit future(etcd::error refused) noexcept : refused_(std::move(refused)) {}

    /// Whether the call has completed. Never blocks.
    bool is_ready() const noexcept { return is_refused() || etcd_future_is_ready(get()); }

    /// Waits indefinitely for the call to complete.
    result<void> wait() const { return wait_ms(-1); }
    /// Waits up to `time`, then fails with status::not_ready.
    result<void> wait_for(duration time) const { return wait_ms(time.milliseconds() > 0 ? time.milliseconds() : 0); }

    /// Cancels the call, which completes shortly afterwards with status::canceled.
    void cancel() const noexcept { etcd_future_cancel(get()); }

    /// Takes the result, which is possible only once. Never blocks: returns status::not_ready while the call is
    /// running.
    result<Value> take() const
    {
        if (is_refused()) return refused_;
        return detail::take(get(), detail::taken<Value>());
    }

    /// Waits indefinitely, then takes the result.
    result<Value> await() const
    {
        if (auto waited = wait(); !waited) return waited.error();
        return take();
    }

    /// Calls `receive(etcd::result<Value>)` once with the result, inside queue::poll on `queue`. The future may be
    /// destroyed immediately. If this call fails, as it does for an empty std::function, `receive` is destroyed without
    /// being called.
    template <class Receive>
    result<void> on_ready(const queue& queue, Receive&& receive) const
    {
        return begin(queue.get(), std::forward<Receive>(receive));
    }

    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> on_ready(Receive&& receive) const
    {
        return begin(nullptr, std::forward<Receive>(receive));
    }

private:
    bool is_refused() const noexcept { return refused_.status() != etcd::status::ok; }

    result<void> wait_ms(std::int64_t milliseconds) const
    {
        if (is_refused()) return {};
        return detail::result_of("etcd_future_wait", etcd_future_wait(get(), milliseconds));
    }

    template <class Receive>
    result<void> begin(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, result<Value>>, "a future's callback takes an etcd::result of what the call brings");
        if (is_refused()) return refused_;
        return detail::result_of("etcd_future_on_ready",
                                 etcd_future_on_ready(get(), queue, detail::call_of(receive, pass_result<function>),
                                                      new function(std::forward<Receive>(receive)), detail::drop<function>));
    }

    template <class Function>
    static void pass_result(void* function, etcd_future* future) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(detail::take(future, detail::taken<Value>())); });
    }

    etcd::error refused_;
};

namespace detail {

/// Starts an asynchronous call if its inputs are valid.
template <class Value, class Function, class... Inputs>
future<Value> begin(const char* name, Function&& function, const Inputs&... inputs)
{
    const refusal refused = first_refusal(name, inputs...);
    if (refused.status != ETCD_OK) return future<Value>(etcd::error(refused));
    etcd_future* const begun = function();
    if (begun == nullptr) return future<Value>(etcd::error(ETCD_ERR_NO_MEMORY, nullptr, name));
    return future<Value>(begun);
}

} // namespace detail
