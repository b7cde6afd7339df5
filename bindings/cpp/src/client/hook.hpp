// --- The hook around each call ---

/// A call, as config::hook sees it. It and what it returns are valid only while that half of the hook runs.
class call_view {
public:
    explicit call_view(etcd_call* borrowed) noexcept : call_(borrowed) {}

    etcd_call* get() const noexcept { return call_; }

    /// The name of the C function without "etcd_" and "_async", such as "kv_put". Static.
    std::string_view operation() const noexcept { return detail::view_of(etcd_call_operation(call_)); }
    /// The endpoint that answered, or else the last one that was tried. "" before the call, and if none was tried.
    std::string_view endpoint() const noexcept { return detail::view_of(etcd_call_endpoint(call_)); }
    /// The number of attempts at an endpoint; 0 before the call.
    std::int64_t attempts() const noexcept { return etcd_call_attempts(call_); }
    /// status::not_ready before the call, and if its future was destroyed before it ended.
    etcd::status status() const noexcept { return etcd::status(etcd_call_status(call_)); }
    /// Its status is ok before the call, and after a success.
    error_view error() const noexcept { return error_view(etcd_call_error(call_)); }

    /// Sends this header of W3C Trace Context with the call's requests. Fails with status::invalid_argument if the text
    /// has another form, or the call has ended.
    result<void> set_traceparent(std::string_view traceparent) const
    {
        const detail::text text(traceparent, "traceparent: it holds a NUL, which cannot be passed on");
        if (text.refused().status != ETCD_OK) return etcd::error(text.refused());
        const etcd_status set = etcd_call_set_traceparent(call_, text.c_str());
        if (set != ETCD_OK) return etcd::error(set, nullptr, "etcd_call_set_traceparent");
        return {};
    }

private:
    etcd_call* call_;
};

namespace detail {

/// Tracing must neither end the program nor hide whether a write happened, so an exception is only reported.
template <class Function>
void run_hook([[maybe_unused]] etcd_call* call, Function&& function) noexcept
{
#if ETCD_CLIENT_HPP_EXCEPTIONS
    const auto report = [call](const char* what) {
        std::fprintf(stderr, "etcd_client: the hook of %s threw an exception, which was ignored: %s\n",
                     etcd_call_operation(call), what);
    };
    try {
        function();
    } catch (const std::exception& thrown) {
        report(thrown.what());
    } catch (...) {
        report("it is no std::exception");
    }
#else
    function();
#endif
}

/// Stands for a half of a hook that was given as nullptr.
struct no_half {
    no_half(std::nullptr_t) noexcept {}
    template <class... Arguments>
    void operator()(const Arguments&...) const noexcept
    {
    }
};

template <class Function>
using half = std::conditional_t<std::is_null_pointer_v<std::decay_t<Function>>, no_half, std::decay_t<Function>>;

/// The two halves of a hook, and the C functions that call them.
template <class Before, class After>
struct hook {
    static_assert(std::is_invocable_v<Before&, call_view>, "the first half of a hook takes an etcd::call_view");
    using state = std::decay_t<std::invoke_result_t<Before&, call_view>>;

    Before before;
    After after;

    static void pass_start(void* kept, etcd_call* call) noexcept
    {
        Before& function = static_cast<hook*>(kept)->before;
        if (emptiness<Before>::of(function)) return;
        run_hook(call, [&] {
            if constexpr (std::is_void_v<state>) function(call_view(call));
            else etcd_call_set_data(call, new state(function(call_view(call))));
        });
    }

    static void pass_end(void* kept, etcd_call* call) noexcept
    {
        After& function = static_cast<hook*>(kept)->after;
        run_hook(call, [&] {
            if constexpr (std::is_void_v<state>) {
                static_assert(std::is_invocable_v<After&, call_view>, "the second half of a hook takes an etcd::call_view");
                if (!emptiness<After>::of(function)) function(call_view(call));
            } else {
                static_assert(std::is_invocable_v<After&, call_view, state&>,
                              "the second half of a hook takes an etcd::call_view and a reference to what the first returns");
                const std::unique_ptr<state> owned(static_cast<state*>(etcd_call_data(call)));
                if (owned != nullptr && !emptiness<After>::of(function)) function(call_view(call), *owned);
            }
        });
    }
};

} // namespace detail
