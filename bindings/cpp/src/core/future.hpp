// --- Futures ---

namespace detail {

/// Selects an overload of take_result, also one that is declared after future.
template <class Value>
struct taken {
};

inline result<response> take_result(etcd_future* future, taken<response>)
{
    return call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_response), future);
}
inline result<void> take_result(etcd_future* future, taken<void>)
{
    return call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_future_take), future);
}
inline result<members> take_result(etcd_future* future, taken<members>)
{
    return call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_members), future);
}
inline result<strings> take_result(etcd_future* future, taken<strings>)
{
    return call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_strings), future);
}
inline result<role> take_result(etcd_future* future, taken<role>)
{
    return call_c<role>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_prefixes), future);
}
inline result<bool> take_result(etcd_future* future, taken<bool>)
{
    return call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_bool), future);
}
inline result<std::int64_t> take_result(etcd_future* future, taken<std::int64_t>)
{
    return call_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_revision), future);
}
inline result<std::uint64_t> take_result(etcd_future* future, taken<std::uint64_t>)
{
    return call_c<std::uint64_t>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_auth_revision), future);
}
inline result<std::string> take_result(etcd_future* future, taken<std::string>)
{
    return call_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_string), future);
}
inline result<server_version> take_result(etcd_future* future, taken<server_version>)
{
    return call_c<server_version>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_version), future);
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
        return take_result(get(), detail::taken<Value>());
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
        static_assert(std::is_invocable_v<function&, result<Value>>,
                      "a future's callback takes an etcd::result of what the call brings");
        if (is_refused()) return refused_;
        const auto callback = detail::call_of(receive, pass_result<function>);
        auto* const kept = new detail::handed_over<function>(std::in_place, std::forward<Receive>(receive));
        return detail::result_of("etcd_future_on_ready",
                                 etcd_future_on_ready(get(), queue, callback, kept, detail::drop<detail::handed_over<function>>));
    }

    template <class Function>
    static void pass_result(void* kept, etcd_future* future) noexcept
    {
        Function& function = static_cast<detail::handed_over<Function>*>(kept)->take_over();
        detail::call_back([&] { function(take_result(future, detail::taken<Value>())); });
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

/// Like call_c, for a function that returns a future.
template <class Value, class Function, class... Arguments>
future<Value> begin_c(const char* name, Function* function, const Arguments&... arguments)
{
    return detail::begin<Value>(name, [&] { return function(to_c(arguments)...); },
                                checked_arguments{refusal_of(&arguments)...});
}

} // namespace detail
