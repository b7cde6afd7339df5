// --- The order of a sort, the names of statuses and log levels, and the library's version. ---

enum class sort_order { ascending, descending };

/// The constant's name in C, such as "ETCD_ERR_CLUSTER". Static.
inline std::string_view status_name(status status) noexcept
{
    return etcd_status_name(static_cast<etcd_status>(status));
}

/// A short description of the status. Static.
inline std::string_view status_text(status status) noexcept
{
    return etcd_status_text(static_cast<etcd_status>(status));
}

/// "ERROR", "WARN", "INFO" or "DEBUG". Static.
inline std::string_view log_level_name(log_level level) noexcept
{
    switch (level) {
    case log_level::error: return "ERROR";
    case log_level::warn: return "WARN";
    case log_level::info: return "INFO";
    case log_level::debug: return "DEBUG";
    }
    return "UNKNOWN";
}

template <class Traits>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& stream, log_level level)
{
    return stream << log_level_name(level).data();
}

/// The version of the loaded library, such as "1.2.3"; ETCD_CLIENT_VERSION is that of the header. Static.
inline std::string_view library_version() noexcept
{
    return etcd_version();
}

/// ETCD_CLIENT_VERSION_NUMBER of the loaded library.
inline std::uint32_t library_version_number() noexcept
{
    return etcd_version_number();
}

/// A description of the loaded library's build. Static.
inline std::string_view library_build_info() noexcept
{
    return etcd_build_info();
}
