// --- The environment ---

/// Reads a variable as it is. Gives nothing if it is unset or empty.
inline result<std::optional<std::string>> env_variable(std::string_view name)
{
    char* value = nullptr;
    const auto read = detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_env_variable),
                                           detail::text(name, "name: it holds a NUL, which cannot be passed on"), &value);
    if (!read) return read.error();
    const std::unique_ptr<char, detail::freer> owned(value);
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}
