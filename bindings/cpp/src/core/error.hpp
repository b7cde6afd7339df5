// --- Errors and results ---

class error;
class error_view;

namespace detail {

struct attempts_access {
    using parent = etcd_error;
    using element = error_view;
    static std::size_t size(const parent* error) noexcept { return etcd_error_list_len(error); }
    static inline element at(const parent* error, std::size_t index) noexcept;
};

/// The data for the accessors that error and error_view share. Self::parts() returns it.
struct error_parts {
    const etcd_error* object = nullptr;
    refusal without_object;
};

template <class Self>
class error_reader {
public:
    etcd::status status() const noexcept
    {
        return etcd::status(object() != nullptr ? etcd_error_status(object()) : parts().without_object.status);
    }
    /// The status as a std::error_code.
    std::error_code code() const noexcept { return status(); }
    /// The HTTP status of the response, or 0 if there was none.
    std::int32_t http_status() const noexcept { return etcd_error_http_status(object()); }
    /// etcd's error code, or api_code::none.
    etcd::api_code api_code() const noexcept { return etcd::api_code(etcd_error_api_code(object())); }
    /// The index of etcd's store when it refused the request, or 0.
    std::uint64_t api_index() const noexcept { return etcd_error_api_index(object()); }
    /// The gRPC status code of etcd's refusal, or 0.
    std::int32_t grpc_code() const noexcept { return etcd_error_grpc_code(object()); }
    /// The errno that failed or broke the connection to this error's endpoint, a negative number if the dialer failed, or 0.
    std::int32_t system_code() const noexcept { return etcd_error_system_code(object()); }
    /// Whether the write was applied.
    etcd::outcome outcome() const noexcept { return etcd::outcome(etcd_error_outcome(object())); }
    /// How many keys put_many has written, from the start of its list.
    std::size_t written_count() const noexcept { return etcd_error_written_count(object()); }
    /// How many keys after those it may have written. If both are 0 and the outcome is not not_applied, that holds for all keys.
    std::size_t maybe_written_count() const noexcept { return etcd_error_maybe_written_count(object()); }

    bool is_key_not_found() const noexcept { return etcd_error_is_key_not_found(object()); }
    bool is_user_not_found() const noexcept { return etcd_error_is_user_not_found(object()); }
    bool is_role_not_found() const noexcept { return etcd_error_is_role_not_found(object()); }
    bool is_canceled() const noexcept { return has(ETCD_ERR_CANCELED) || etcd_error_is_canceled(object()); }
    bool is_deadline() const noexcept { return has(ETCD_ERR_DEADLINE_EXCEEDED) || etcd_error_is_deadline(object()); }
    bool is_cluster() const noexcept { return has(ETCD_ERR_CLUSTER) || etcd_error_is_cluster(object()); }
    /// Whether waiting can cure this error of a watcher, as in an outage. Otherwise somebody has to act, as after a wrong certificate.
    bool is_transient() const noexcept { return etcd_error_is_transient(object()); }

    /// The C function that failed, such as "etcd_keys_get"; "" for an entry of attempts(). Static.
    std::string_view call() const noexcept { return view_of(parts().without_object.call); }

protected:

    std::string_view message_text() const noexcept
    {
        if (object() != nullptr) return view_of(etcd_error_message_in(object(), ETCD_LANGUAGE_CPP));
        const refusal& known = parts().without_object;
        return view_of(known.message != nullptr ? known.message : etcd_status_text(known.status));
    }
    std::string_view detail_text() const noexcept
    {
        return object() != nullptr ? view_of(etcd_error_detail_in(object(), ETCD_LANGUAGE_CPP)) : message_text();
    }
    const etcd_error* object() const noexcept { return parts().object; }
    const error_parts& parts() const noexcept { return static_cast<const Self*>(this)->parts_; }

private:
    bool has(etcd_status number) const noexcept { return status() == etcd::status(number); }
};

/// Prints the message of an error or error_view.
template <class Traits, class Self>
std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& stream, const error_reader<Self>& error)
{
    const std::string_view message = static_cast<const Self&>(error).message();
    return stream << std::basic_string_view<char, Traits>(message.data(), message.size());
}

} // namespace detail

/// The failure of each endpoint, in the order tried, as error_views borrowed from the error.
using attempts_view = detail::borrowed_range<detail::attempts_access>;

/// A borrowed error: an entry of attempts(), or the argument of a callback.
class error_view : public detail::error_reader<error_view> {
public:
    explicit error_view(const etcd_error* borrowed) noexcept : parts_{borrowed, {}} {}
    inline error_view(const error& error) noexcept;
    error_view(error&&) = delete;

    const etcd_error* get() const noexcept { return parts_.object; }

    /// One line that says what happened, where, and what to do next.
    std::string_view message() const noexcept { return message_text(); }
    /// One line per endpoint tried, or the message if the error has no list.
    std::string_view detail() const noexcept { return detail_text(); }
    /// The endpoint that the error concerns; "" when it concerns none or several.
    std::string_view endpoint() const noexcept { return detail::view_of(etcd_error_endpoint(get())); }
    /// etcd's own message, such as "Compare failed"; "" = none.
    std::string_view api_message() const noexcept { return detail::view_of(etcd_error_api_message(get())); }
    /// etcd's own cause, such as "[wanted != actual]"; "" = none.
    std::string_view api_cause() const noexcept { return detail::view_of(etcd_error_api_cause(get())); }
    /// The key's current state after status::condition, or the holder after status::locked. Otherwise absent.
    key_value kv() const noexcept { return key_value(etcd_error_kv(get())); }
    attempts_view attempts() const noexcept { return attempts_view(get()); }

private:
    friend class detail::error_reader<error_view>;
    detail::error_parts parts_;
};

/// The details of a failed call. Copies share one etcd_error, which is freed with the last of them.
class error : public detail::error_reader<error> {
public:
    /// No error: its status is ok.
    error() noexcept = default;
    // Moving copies, so a moved-from error keeps its message.
    error(const error&) noexcept = default;
    error& operator=(const error&) noexcept = default;

    /// Takes ownership of `object`, which may be NULL if the call returns only a status. `call` must be static.
    error(etcd_status status, etcd_error* object, const char* call = "")
        : owned_(object == nullptr ? nullptr : std::shared_ptr<const etcd_error>(object, detail::freer())),
          parts_{object, {status, nullptr, call}}
    {
    }

    explicit error(const detail::refusal& refusal) noexcept : parts_{nullptr, refusal} {}

    /// NULL if the call returned only a status.
    const etcd_error* get() const noexcept { return parts_.object; }

    /// One line that says what happened, where, and what to do next.
    std::string_view message() const& noexcept { return message_text(); }
    std::string_view message() const&& = delete;
    /// One line per endpoint tried, or the message if the error has no list.
    std::string_view detail() const& noexcept { return detail_text(); }
    std::string_view detail() const&& = delete;
    /// The endpoint that the error concerns; "" when it concerns none or several.
    std::string_view endpoint() const& noexcept { return error_view(*this).endpoint(); }
    std::string_view endpoint() const&& = delete;
    /// etcd's own message, such as "Compare failed"; "" = none.
    std::string_view api_message() const& noexcept { return error_view(*this).api_message(); }
    std::string_view api_message() const&& = delete;
    /// etcd's own cause, such as "[wanted != actual]"; "" = none.
    std::string_view api_cause() const& noexcept { return error_view(*this).api_cause(); }
    std::string_view api_cause() const&& = delete;
    /// The key's current state after status::condition, or the holder after status::locked. Otherwise absent.
    key_value kv() const& noexcept { return error_view(*this).kv(); }
    key_value kv() const&& = delete;
    attempts_view attempts() const& noexcept { return attempts_view(get()); }
    attempts_view attempts() const&& = delete;

private:
    friend class detail::error_reader<error>;
    friend class error_view;
    std::shared_ptr<const etcd_error> owned_;
    detail::error_parts parts_;
};

inline error_view::error_view(const error& error) noexcept : parts_(error.parts_) {}

inline error_view detail::attempts_access::at(const parent* error, std::size_t index) noexcept
{
    return error_view(etcd_error_list_get(error, index));
}

#if ETCD_CLIENT_HPP_EXCEPTIONS
/// Thrown by value(). what() has the function name and the message; error() has the details.
class ETCD_CLIENT_HPP_VISIBLE exception : public std::runtime_error {
public:
    explicit exception(etcd::error error) : std::runtime_error(text_of(error)), error_(std::move(error)) {}

    const etcd::error& error() const noexcept { return error_; }

private:
    static std::string text_of(const etcd::error& error)
    {
        std::string text(error.call());
        if (!text.empty()) text += ": ";
        return text += error.message();
    }

    etcd::error error_;
};
#endif

namespace detail {

[[noreturn]] inline void fail(const error& error)
{
#if ETCD_CLIENT_HPP_EXCEPTIONS
    throw exception(error);
#else
    terminate_with("value() of a result that has an error", error.message().data());
#endif
}

} // namespace detail
