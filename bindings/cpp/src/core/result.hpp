template <class Value>
class result;

// A namespace of their own, which argument-dependent lookup does not search for a program's call of `transform`.
namespace detail::chain {

/// Calls the function with the value of a result. That of a temporary is moved.
template <class Result, class Function>
auto call_with_value(Result&& from, Function&& function)
{
    if constexpr (std::is_void_v<typename std::decay_t<Result>::value_type>) return std::forward<Function>(function)();
    else if constexpr (std::is_lvalue_reference_v<Result>) return std::forward<Function>(function)(from.value());
    else return std::forward<Function>(function)(std::move(from.value()));
}

template <class Result, class Function>
auto and_then(Result&& from, Function&& function)
{
    using next = decltype(call_with_value(std::forward<Result>(from), std::forward<Function>(function)));
    static_assert(std::is_same_v<next, result<typename next::value_type>>, "the function of and_then returns an etcd::result");
    if (!from.has_value()) return next(from.error());
    return call_with_value(std::forward<Result>(from), std::forward<Function>(function));
}

template <class Result, class Function>
auto transform(Result&& from, Function&& function)
{
    using value = decltype(call_with_value(std::forward<Result>(from), std::forward<Function>(function)));
    if (!from.has_value()) return result<value>(from.error());
    if constexpr (std::is_void_v<value>) {
        call_with_value(std::forward<Result>(from), std::forward<Function>(function));
        return result<value>();
    } else {
        return result<value>(call_with_value(std::forward<Result>(from), std::forward<Function>(function)));
    }
}

} // namespace detail::chain

/// Either a value or an error.
template <class Value>
class [[nodiscard]] result {
public:
    using value_type = Value;
    using error_type = etcd::error;

    result(Value value) : value_(std::in_place, std::move(value)) {}
    result(etcd::error error) noexcept : error_(std::move(error)) {}

    bool has_value() const noexcept { return value_.has_value(); }
    explicit operator bool() const noexcept
    {
        static_assert(!std::is_same_v<Value, bool>, "does this ask for success or for the answer? Use has_value() or value()");
        return has_value();
    }

    /// Returns the value or throws. A temporary result returns it by value, so that no reference dangles.
    Value& value() &
    {
        if (!has_value()) detail::fail(error());
        return *value_;
    }
    const Value& value() const&
    {
        if (!has_value()) detail::fail(error());
        return *value_;
    }
    Value value() && { return std::move(value()); }

    Value& operator*() & { return value(); }
    const Value& operator*() const& { return value(); }
    Value operator*() && { return std::move(value()); }
    Value* operator->() & { return &value(); }
    const Value* operator->() const& { return &value(); }
    Value* operator->() && = delete;

    /// The value, or `otherwise`.
    template <class Other>
    Value value_or(Other&& otherwise) &&
    {
        return has_value() ? std::move(value()) : static_cast<Value>(std::forward<Other>(otherwise));
    }
    template <class Other>
    Value value_or(Other&& otherwise) const&
    {
        return has_value() ? value() : static_cast<Value>(std::forward<Other>(otherwise));
    }

    /// The result that `function(value)` returns, or this error.
    template <class Function>
    auto and_then(Function&& function) & { return detail::chain::and_then(*this, std::forward<Function>(function)); }
    template <class Function>
    auto and_then(Function&& function) const& { return detail::chain::and_then(*this, std::forward<Function>(function)); }
    template <class Function>
    auto and_then(Function&& function) && { return detail::chain::and_then(std::move(*this), std::forward<Function>(function)); }

    /// A result with what `function(value)` returns, or this error. Return no view into the value of a temporary.
    template <class Function>
    auto transform(Function&& function) & { return detail::chain::transform(*this, std::forward<Function>(function)); }
    template <class Function>
    auto transform(Function&& function) const& { return detail::chain::transform(*this, std::forward<Function>(function)); }
    template <class Function>
    auto transform(Function&& function) && { return detail::chain::transform(std::move(*this), std::forward<Function>(function)); }

    /// This value, or the result that `function(error)` returns.
    template <class Function>
    result or_else(Function&& function) const&
    {
        if (has_value()) return *this;
        return std::forward<Function>(function)(error_);
    }
    template <class Function>
    result or_else(Function&& function) &&
    {
        if (has_value()) return std::move(*this);
        return std::forward<Function>(function)(error());
    }

    /// The error. Its status is ok if the call succeeded.
    const etcd::error& error() const& noexcept { return error_; }
    etcd::error error() && noexcept { return error_; }

private:
    // A std::variant of each type would slow down the compilation of every program.
    std::optional<Value> value_;
    etcd::error error_;
};

/// Success, or an error.
template <>
class [[nodiscard]] result<void> {
public:
    using value_type = void;
    using error_type = etcd::error;

    result() noexcept = default;
    result(etcd::error error) noexcept : error_(std::move(error)) {}

    bool has_value() const noexcept { return error_.status() == etcd::status::ok; }
    explicit operator bool() const noexcept { return has_value(); }

    /// Throws if the call failed.
    void value() const
    {
        if (!has_value()) detail::fail(error_);
    }

    /// As for a result with a value, but the first two call `function()`.
    template <class Function>
    auto and_then(Function&& function) const { return detail::chain::and_then(*this, std::forward<Function>(function)); }
    template <class Function>
    auto transform(Function&& function) const { return detail::chain::transform(*this, std::forward<Function>(function)); }
    template <class Function>
    result or_else(Function&& function) const
    {
        if (has_value()) return *this;
        return std::forward<Function>(function)(error_);
    }

    /// The error. Its status is ok if the call succeeded.
    const etcd::error& error() const& noexcept { return error_; }
    etcd::error error() && noexcept { return error_; }

private:
    etcd::error error_;
};
