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

    /// The error. Its status is ok if the call succeeded.
    const etcd::error& error() const& noexcept { return error_; }
    etcd::error error() && noexcept { return error_; }

private:
    etcd::error error_;
};
