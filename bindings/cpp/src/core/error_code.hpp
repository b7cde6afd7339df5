// --- A status as a std::error_code ---

namespace detail {

class ETCD_CLIENT_HPP_VISIBLE status_category final : public std::error_category {
public:
    const char* name() const noexcept override { return "etcd"; }
    std::string message(int number) const override { return etcd_status_text(number); }

    std::error_condition default_error_condition(int number) const noexcept override
    {
        switch (number) {
        case ETCD_OK: return {};
        case ETCD_ERR_CANCELED: return std::errc::operation_canceled;
        case ETCD_ERR_DEADLINE_EXCEEDED:
        case ETCD_ERR_TIMEOUT: return std::errc::timed_out;
        case ETCD_ERR_INVALID_ARGUMENT: return std::errc::invalid_argument;
        case ETCD_ERR_NO_MEMORY: return std::errc::not_enough_memory;
        default: return {number, *this};
        }
    }
};

} // namespace detail

/// The category of a std::error_code whose value is a status.
ETCD_CLIENT_HPP_VISIBLE inline const std::error_category& status_category() noexcept
{
    static const detail::status_category category;
    return category;
}

inline std::error_code make_error_code(status status) noexcept
{
    return {static_cast<int>(status), status_category()};
}
