// --- Calls of C functions ---

namespace detail {

/// Storage for a call's outputs: `into` passes the out-parameters to the C function, and `take` returns the value.
template <class Value, class = void>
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

template <class Number>
struct output<Number, std::enable_if_t<std::is_integral_v<Number>>> {
    Number number{};

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&number, error);
    }
    result<Number> take() noexcept { return number; }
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

/// Converts an argument to what the C function takes.
template <class Argument>
auto to_c(const Argument& argument) noexcept
{
    if constexpr (std::is_enum_v<Argument>) return static_cast<std::underlying_type_t<Argument>>(argument);
    else if constexpr (std::is_scalar_v<Argument>) return argument;
    else if constexpr (std::is_same_v<Argument, duration>) return argument.milliseconds();
    else if constexpr (std::is_base_of_v<text, Argument>) return argument.c_str();
    else return argument.get();
}

inline refusal refusal_of(const void*) noexcept { return {}; }
inline refusal refusal_of(const text* argument) noexcept { return argument->refused(); }
inline refusal refusal_of(const strings* argument) noexcept { return argument->refused(); }
template <class Type>
refusal refusal_of(const options<Type>* argument) noexcept
{
    return argument->refused();
}

/// The first refusal among the arguments of a call.
class checked_arguments {
public:
    checked_arguments(std::initializer_list<refusal> refusals) noexcept
    {
        for (const refusal& each : refusals) {
            if (first_.status == ETCD_OK) first_ = each;
        }
    }

    const refusal& refused() const noexcept { return first_; }

private:
    refusal first_;
};

/// Calls a C function with these arguments, if they are valid, followed by the out-parameters for Value.
template <class Value, class Function, class... Arguments>
result<Value> call_c(const char* name, Function* function, const Arguments&... arguments)
{
    const checked_arguments checked{refusal_of(&arguments)...};
    return call<Value>(name, [&](auto... out) { return function(to_c(arguments)..., out...); }, checked);
}

/// Builds the result of a function that returns only a status.
inline result<void> result_of(const char* name, etcd_status status)
{
    if (status != ETCD_OK) return etcd::error(status, nullptr, name);
    return {};
}

} // namespace detail
