// --- Calls of C functions ---

namespace detail {

/// Storage for a call's outputs: `into` passes the out-parameters to the C function, and `take` returns the value.
template <class Value>
struct output {
    typename Value::c_type* object = nullptr;

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&object, error);
    }
    result<Value> take() noexcept { return Value(object); }
};

template <>
struct output<void> {
    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(error);
    }
    result<void> take() noexcept { return {}; }
};

template <>
struct output<bool> {
    bool answer = false;

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&answer, error);
    }
    result<bool> take() noexcept { return answer; }
};

template <>
struct output<std::string> {
    char* text = nullptr;
    std::size_t length = 0;

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&text, &length, error);
    }
    result<std::string> take()
    {
        const std::unique_ptr<char, freer> owned(text);
        return std::string(text, length);
    }
};

template <>
struct output<role> {
    etcd_strings* read = nullptr;
    etcd_strings* write = nullptr;

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&read, &write, error);
    }
    result<role> take() noexcept { return role{strings(read), strings(write)}; }
};

/// Returns the first error among the inputs: strings, lists and options.
template <class... Inputs>
refusal first_refusal(const char* call, const Inputs&... inputs) noexcept
{
    refusal first;
    ((first.status == ETCD_OK ? void(first = inputs.refused()) : void()), ...);
    if (first.call == nullptr) first.call = call;
    return first;
}

/// Runs a call if its inputs are valid. `function` receives the out-parameters, which depend on Value.
template <class Value, class Function, class... Inputs>
result<Value> call(const char* name, Function&& function, const Inputs&... inputs)
{
    const refusal refused = first_refusal(name, inputs...);
    if (refused.status != ETCD_OK) return etcd::error(refused);
    output<Value> brought;
    etcd_error* error = nullptr;
    const etcd_status status = brought.into(function, &error);
    if (status != ETCD_OK) return etcd::error(status, error, name);
    return brought.take();
}

/// Builds the result of a function that returns only a status.
inline result<void> result_of(const char* name, etcd_status status)
{
    if (status != ETCD_OK) return etcd::error(status, nullptr, name);
    return {};
}

} // namespace detail
