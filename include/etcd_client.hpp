// etcd_client.hpp - a header-only wrapper of etcd_client.h for C++17 and later. See docs/cpp.md for a guide.
//
// Seven rules
//
//  1. Everything is in the namespace etcd. A function is named after its C function, without etcd_ and the object's
//     name: etcd_keys_get is client.get, etcd_keys_delete is client.remove, etcd_auth_user_add is client.auth_user_add.
//     The documentation in etcd_client.h also applies here, and is not repeated.
//  2. Owning classes are move-only and free their C object. get() returns the C pointer, release() gives up ownership,
//     and the explicit constructor takes ownership. Only error is copyable: errors are immutable, so copies share one
//     object.
//  3. Functions that can fail return a [[nodiscard]] result<T>. if (result) tests for success; value(), * and -> return
//     the value or throw etcd::exception; error() returns the error. The only other exceptions are std::bad_alloc and
//     those thrown by callbacks. With -fno-exceptions, value() on an error calls std::terminate. RTTI is not required.
//  4. Strings and bytes are std::string_view, and may contain any byte that etcd accepts. A returned view is valid as
//     long as the object it was read from. It is followed by a NUL, so its data() is a C string. Accessors whose result
//     would dangle do not compile on temporaries: store the object in a variable first.
//  5. Times are std::chrono durations of any unit, rounded up to milliseconds. A wait with a negative duration does not
//     wait; settings reject negative durations.
//  6. Options and a context come last and are optional. Options record the first rejected setting, and the call that
//     receives them returns that error. No context, or etcd::context(), means the client's request timeout.
//  7. A callback is any callable, and may be move-only. It is destroyed once, after its last call. If it throws inside
//     queue::poll, poll rethrows the exception. Anywhere else std::terminate is called, as in a std::thread.
//
// This header is not part of the ABI: each program compiles its own copy of it. It is joined from the files in
// src/cpp: change those, and run `make cpp-header`.

#ifndef ETCD_CLIENT_HPP
#define ETCD_CLIENT_HPP

#if !(defined(_MSVC_LANG) ? _MSVC_LANG >= 201703L : __cplusplus >= 201703L)
#error "etcd_client.hpp needs C++17: compile with -std=c++17 or later."
#endif

#include <etcd_client.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <exception>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#if __cplusplus > 201703L && __has_include(<ranges>)
#include <ranges>
#endif

#if defined(__cpp_exceptions) || defined(_CPPUNWIND)
#define ETCD_CLIENT_HPP_EXCEPTIONS 1
#define ETCD_CLIENT_HPP_NAMESPACE with_exceptions
#else
#define ETCD_CLIENT_HPP_EXCEPTIONS 0
#define ETCD_CLIENT_HPP_NAMESPACE without_exceptions
#endif

// Marks symbols that all shared libraries of a program must share, such as the exception type.
#if defined(__GNUC__) && !defined(_WIN32)
#define ETCD_CLIENT_HPP_VISIBLE __attribute__((visibility("default")))
#else
#define ETCD_CLIENT_HPP_VISIBLE
#endif

namespace etcd {
// Separate symbol names let one program mix files compiled with and without exceptions.
inline namespace ETCD_CLIENT_HPP_NAMESPACE {

// --- The constants of etcd_client.h. A later library may return other values, which are passed through. ---

/// The result of a call.
/// ETCD_ERR_CANCELED is status::canceled, and so on.
enum class status : etcd_status {
    ok = ETCD_OK,
    invalid_argument = ETCD_ERR_INVALID_ARGUMENT,
    closed = ETCD_ERR_CLOSED,
    would_deadlock = ETCD_ERR_WOULD_DEADLOCK,
    forked = ETCD_ERR_FORKED,
    busy = ETCD_ERR_BUSY,
    already_taken = ETCD_ERR_ALREADY_TAKEN,
    not_ready = ETCD_ERR_NOT_READY,
    unsupported = ETCD_ERR_UNSUPPORTED,
    canceled = ETCD_ERR_CANCELED,
    deadline_exceeded = ETCD_ERR_DEADLINE_EXCEEDED,
    cluster = ETCD_ERR_CLUSTER,
    no_endpoints = ETCD_ERR_NO_ENDPOINTS,
    no_leader_endpoint = ETCD_ERR_NO_LEADER_ENDPOINT,
    api_not_served = ETCD_ERR_API_NOT_SERVED,
    connect = ETCD_ERR_CONNECT,
    dns = ETCD_ERR_DNS,
    tls = ETCD_ERR_TLS,
    io = ETCD_ERR_IO,
    timeout = ETCD_ERR_TIMEOUT,
    http_status = ETCD_ERR_HTTP_STATUS,
    no_leader = ETCD_ERR_NO_LEADER,
    too_many_redirects = ETCD_ERR_TOO_MANY_REDIRECTS,
    bad_redirect = ETCD_ERR_BAD_REDIRECT,
    api = ETCD_ERR_API,
    auth = ETCD_ERR_AUTH,
    members = ETCD_ERR_MEMBERS,
    invalid_response = ETCD_ERR_INVALID_RESPONSE,
    empty_body = ETCD_ERR_EMPTY_BODY,
    too_large = ETCD_ERR_TOO_LARGE,
    no_memory = ETCD_ERR_NO_MEMORY,
    panic = ETCD_ERR_PANIC,
    internal = ETCD_ERR_INTERNAL,
};

/// etcd's own error codes. ETCD_API_KEY_NOT_FOUND is api_code::key_not_found, and so on.
enum class api_code : std::int32_t {
    none = 0,
    key_not_found = ETCD_API_KEY_NOT_FOUND,
    compare_failed = ETCD_API_COMPARE_FAILED,
    not_file = ETCD_API_NOT_FILE,
    no_more_peer = ETCD_API_NO_MORE_PEER,
    not_dir = ETCD_API_NOT_DIR,
    node_exist = ETCD_API_NODE_EXIST,
    key_is_preserved = ETCD_API_KEY_IS_PRESERVED,
    root_read_only = ETCD_API_ROOT_READ_ONLY,
    dir_not_empty = ETCD_API_DIR_NOT_EMPTY,
    existing_peer_addr = ETCD_API_EXISTING_PEER_ADDR,
    unauthorized = ETCD_API_UNAUTHORIZED,
    value_required = ETCD_API_VALUE_REQUIRED,
    prev_value_required = ETCD_API_PREV_VALUE_REQUIRED,
    ttl_nan = ETCD_API_TTL_NAN,
    index_nan = ETCD_API_INDEX_NAN,
    value_or_ttl_required = ETCD_API_VALUE_OR_TTL_REQUIRED,
    timeout_nan = ETCD_API_TIMEOUT_NAN,
    name_required = ETCD_API_NAME_REQUIRED,
    index_or_value_required = ETCD_API_INDEX_OR_VALUE_REQUIRED,
    index_value_mutex = ETCD_API_INDEX_VALUE_MUTEX,
    invalid_field = ETCD_API_INVALID_FIELD,
    invalid_form = ETCD_API_INVALID_FORM,
    refresh_value = ETCD_API_REFRESH_VALUE,
    refresh_ttl_required = ETCD_API_REFRESH_TTL_REQUIRED,
    raft_internal = ETCD_API_RAFT_INTERNAL,
    leader_elect = ETCD_API_LEADER_ELECT,
    watcher_cleared = ETCD_API_WATCHER_CLEARED,
    event_index_cleared = ETCD_API_EVENT_INDEX_CLEARED,
    standby_internal = ETCD_API_STANDBY_INTERNAL,
    invalid_active_size = ETCD_API_INVALID_ACTIVE_SIZE,
    invalid_remove_delay = ETCD_API_INVALID_REMOVE_DELAY,
    client_internal = ETCD_API_CLIENT_INTERNAL,
};

/// Whether a write was applied.
enum class outcome : etcd_outcome {
    not_applied = ETCD_NOT_APPLIED,
    maybe_applied = ETCD_MAYBE_APPLIED,
    applied = ETCD_APPLIED,
};

/// The operation that a response or event describes.
enum class action : etcd_action {
    unknown = ETCD_ACTION_UNKNOWN,
    get = ETCD_ACTION_GET,
    set = ETCD_ACTION_SET,
    create = ETCD_ACTION_CREATE,
    update = ETCD_ACTION_UPDATE,
    remove = ETCD_ACTION_DELETE,
    compare_and_swap = ETCD_ACTION_COMPARE_AND_SWAP,
    compare_and_delete = ETCD_ACTION_COMPARE_AND_DELETE,
    expire = ETCD_ACTION_EXPIRE,
    resync = ETCD_ACTION_RESYNC,
};

/// Whether a key must exist before it is set.
enum class prev_exist : etcd_prev_exist {
    ignore = ETCD_PREV_IGNORE,
    exist = ETCD_PREV_EXIST,
    no_exist = ETCD_PREV_NO_EXIST,
};

/// The permission to grant or revoke.
enum class permission : etcd_permission { read = ETCD_READ, write = ETCD_WRITE, read_write = ETCD_READ_WRITE };

/// How a client chooses the endpoint that it pins.
enum class selection_mode : etcd_selection_mode { random = ETCD_SELECT_RANDOM, leader = ETCD_SELECT_LEADER };

/// A log level. Each includes the ones before it.
enum class log_level : etcd_log_level {
    error = ETCD_LOG_ERROR,
    warn = ETCD_LOG_WARN,
    info = ETCD_LOG_INFO,
    debug = ETCD_LOG_DEBUG,
};

/// The etcd API that a client uses. With automatic, the first call detects it.
enum class protocol : etcd_protocol { automatic = ETCD_PROTOCOL_AUTO, v2 = ETCD_PROTOCOL_V2, v3 = ETCD_PROTOCOL_V3 };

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

/// The version of the loaded library, such as "0.1.0"; ETCD_CLIENT_VERSION is that of the header. Static.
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

/// Converts any std::chrono duration to milliseconds. Rounds away from 0, so that only 0 becomes 0, and clamps
/// durations that are too long for the C API.
class duration {
public:
    template <class Number, class Unit>
    duration(std::chrono::duration<Number, Unit> time) noexcept : milliseconds_(rounded(time))
    {
    }

    std::int64_t milliseconds() const noexcept { return milliseconds_; }

private:
    template <class Number, class Unit>
    static std::int64_t rounded(std::chrono::duration<Number, Unit> time) noexcept
    {
        // Seventy million years, which leaves a margin against overflow in any unit.
        constexpr auto most = std::int64_t{1} << 61;
        const auto about = std::chrono::duration<long double, std::milli>(time).count();
        if (!(about < static_cast<long double>(most))) return most;
        if (!(about > -static_cast<long double>(most))) return -most;
        const auto whole = std::chrono::duration_cast<std::chrono::duration<std::int64_t, std::milli>>(time);
        return whole.count() + (whole < time ? 1 : whole > time ? -1 : 0);
    }

    std::int64_t milliseconds_;
};

namespace detail {

/// One deleter for all types, because the address of a function in a Windows DLL is not a compile-time constant.
struct freer {
    void operator()(etcd_client* object) const noexcept { etcd_client_free(object); }
    void operator()(etcd_config* object) const noexcept { etcd_config_free(object); }
    void operator()(etcd_context* object) const noexcept { etcd_context_free(object); }
    void operator()(etcd_create_in_order_options* object) const noexcept { etcd_create_in_order_options_free(object); }
    void operator()(etcd_delete_options* object) const noexcept { etcd_delete_options_free(object); }
    void operator()(etcd_error* object) const noexcept { etcd_error_free(object); }
    void operator()(etcd_future* object) const noexcept { etcd_future_free(object); }
    void operator()(etcd_get_options* object) const noexcept { etcd_get_options_free(object); }
    void operator()(etcd_members* object) const noexcept { etcd_members_free(object); }
    void operator()(etcd_response* object) const noexcept { etcd_response_free(object); }
    void operator()(etcd_server_version* object) const noexcept { etcd_server_version_free(object); }
    void operator()(etcd_set_options* object) const noexcept { etcd_set_options_free(object); }
    void operator()(etcd_strings* object) const noexcept { etcd_strings_free(object); }
    void operator()(etcd_watcher* object) const noexcept { etcd_watcher_free(object); }
    void operator()(etcd_watcher_options* object) const noexcept { etcd_watcher_options_free(object); }
    void operator()(char* text) const noexcept { etcd_string_free(text); }
    inline void operator()(etcd_queue* object) const noexcept;
};

/// The base of every owning class: a C pointer that the destructor frees.
template <class Type>
class owner {
public:
    using c_type = Type;

    /// Returns the C object and keeps ownership. NULL after a move or a release.
    Type* get() const noexcept { return pointer_.get(); }

    /// Transfers ownership of the C object to the caller.
    [[nodiscard]] Type* release() noexcept { return pointer_.release(); }

protected:
    owner() noexcept = default;
    explicit owner(Type* pointer) noexcept : pointer_(pointer) {}
    owner(owner&&) noexcept = default;
    owner& operator=(owner&&) noexcept = default;
    ~owner() = default;

    void adopt(Type* pointer) noexcept { pointer_.reset(pointer); }

private:
    std::unique_ptr<Type, freer> pointer_;
};

/// Handles a failed allocation in the C library like any other failed allocation in C++.
template <class Type>
Type* allocated(Type* pointer)
{
    if (pointer == nullptr) {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        throw std::bad_alloc();
#else
        std::terminate();
#endif
    }
    return pointer;
}

inline std::string_view view_of(const char* text) noexcept
{
    return text == nullptr ? std::string_view("") : std::string_view(text);
}

inline std::string_view view_of(const char* text, std::size_t length) noexcept
{
    return text == nullptr ? std::string_view("") : std::string_view(text, length);
}

/// The reason why an argument or option is invalid. The strings are static.
struct refusal {
    etcd_status status = ETCD_OK;
    const char* message = nullptr;
    const char* call = nullptr;
};

/// A NUL-terminated string for C. Rejects an embedded NUL, at which C would silently truncate it.
class text {
public:
    text(std::string_view bytes, const char* if_one_is_nul)
    {
        if (bytes.find('\0') != std::string_view::npos) {
            refusal_ = {ETCD_ERR_INVALID_ARGUMENT, if_one_is_nul, nullptr};
            return;
        }
        if (bytes.size() < sizeof short_) {
            if (!bytes.empty()) std::memcpy(short_, bytes.data(), bytes.size());
            short_[bytes.size()] = '\0';
        } else {
            long_.assign(bytes);
            c_str_ = long_.c_str();
        }
    }
    text(const text&) = delete;
    text& operator=(const text&) = delete;

    const char* c_str() const noexcept { return c_str_; }
    const refusal& refused() const noexcept { return refusal_; }

private:
    char short_[256] = {'\0'};
    std::string long_;
    const char* c_str_ = short_;
    refusal refusal_;
};

} // namespace detail

// --- Ranges over C collections ---

namespace detail {

/// An iterator over an indexed C collection. Like that of std::vector<bool>, it returns elements by value.
template <class Access>
class index_iterator {
public:
    using value_type = typename Access::element;
    using reference = value_type;
    using difference_type = std::ptrdiff_t;
    using iterator_category = std::random_access_iterator_tag;

    class pointer {
    public:
        explicit pointer(value_type element) noexcept : element_(element) {}
        const value_type* operator->() const noexcept { return &element_; }

    private:
        value_type element_;
    };

    index_iterator() noexcept = default;
    index_iterator(const typename Access::parent* parent, std::size_t index) noexcept
        : parent_(parent), index_(static_cast<difference_type>(index))
    {
    }

    reference operator*() const noexcept { return Access::at(parent_, static_cast<std::size_t>(index_)); }
    pointer operator->() const noexcept { return pointer(**this); }
    reference operator[](difference_type offset) const noexcept { return *(*this + offset); }

    index_iterator& operator++() noexcept { return *this += 1; }
    index_iterator& operator--() noexcept { return *this -= 1; }
    index_iterator operator++(int) noexcept
    {
        const index_iterator before = *this;
        ++*this;
        return before;
    }
    index_iterator operator--(int) noexcept
    {
        const index_iterator before = *this;
        --*this;
        return before;
    }
    index_iterator& operator+=(difference_type offset) noexcept
    {
        index_ += offset;
        return *this;
    }
    index_iterator& operator-=(difference_type offset) noexcept { return *this += -offset; }

    friend index_iterator operator+(index_iterator from, difference_type offset) noexcept { return from += offset; }
    friend index_iterator operator+(difference_type offset, index_iterator from) noexcept { return from += offset; }
    friend index_iterator operator-(index_iterator from, difference_type offset) noexcept { return from -= offset; }
    friend difference_type operator-(index_iterator to, index_iterator from) noexcept { return to.index_ - from.index_; }
    friend bool operator==(index_iterator left, index_iterator right) noexcept { return left.index_ == right.index_; }
    friend bool operator!=(index_iterator left, index_iterator right) noexcept { return left.index_ != right.index_; }
    friend bool operator<(index_iterator left, index_iterator right) noexcept { return left.index_ < right.index_; }
    friend bool operator>(index_iterator left, index_iterator right) noexcept { return left.index_ > right.index_; }
    friend bool operator<=(index_iterator left, index_iterator right) noexcept { return left.index_ <= right.index_; }
    friend bool operator>=(index_iterator left, index_iterator right) noexcept { return left.index_ >= right.index_; }

private:
    const typename Access::parent* parent_ = nullptr;
    difference_type index_ = 0;
};

/// The range interface for a class whose get() returns an indexed C collection.
template <class Self, class Access>
class indexed {
public:
    using value_type = typename Access::element;
    using const_iterator = index_iterator<Access>;
    using iterator = const_iterator;

    std::size_t size() const noexcept { return Access::size(parent()); }
    bool empty() const noexcept { return size() == 0; }
    const_iterator begin() const noexcept { return const_iterator(parent(), 0); }
    const_iterator end() const noexcept { return const_iterator(parent(), size()); }

protected:
    const typename Access::parent* parent() const noexcept { return static_cast<const Self*>(this)->get(); }
};

/// A range over a borrowed C collection.
template <class Access>
class borrowed_range : public indexed<borrowed_range<Access>, Access> {
public:
    explicit borrowed_range(const typename Access::parent* borrowed) noexcept : parent_(borrowed) {}

    const typename Access::parent* get() const noexcept { return parent_; }
    /// The element at the index, which must be below size().
    typename Access::element operator[](std::size_t index) const noexcept { return Access::at(parent_, index); }
    typename Access::element front() const noexcept { return (*this)[0]; }

private:
    const typename Access::parent* parent_;
};

struct strings_access {
    using parent = etcd_strings;
    using element = std::string_view;
    static std::size_t size(const parent* strings) noexcept { return etcd_strings_len(strings); }
    static element at(const parent* strings, std::size_t index) noexcept { return view_of(etcd_strings_get(strings, index)); }
};

} // namespace detail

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
    /// The HTTP status of the response, or 0 if there was none.
    std::int32_t http_status() const noexcept { return etcd_error_http_status(object()); }
    /// etcd's error code, or api_code::none.
    etcd::api_code api_code() const noexcept { return etcd::api_code(etcd_error_api_code(object())); }
    /// The index of etcd's store when it refused the request, or 0.
    std::uint64_t api_index() const noexcept { return etcd_error_api_index(object()); }
    /// Whether the write was applied.
    etcd::outcome outcome() const noexcept { return etcd::outcome(etcd_error_outcome(object())); }

    bool is_key_not_found() const noexcept { return etcd_error_is_key_not_found(object()); }
    bool is_user_not_found() const noexcept { return etcd_error_is_user_not_found(object()); }
    bool is_role_not_found() const noexcept { return etcd_error_is_role_not_found(object()); }
    bool is_canceled() const noexcept { return has(ETCD_ERR_CANCELED) || etcd_error_is_canceled(object()); }
    bool is_deadline() const noexcept { return has(ETCD_ERR_DEADLINE_EXCEEDED) || etcd_error_is_deadline(object()); }
    bool is_cluster() const noexcept { return has(ETCD_ERR_CLUSTER) || etcd_error_is_cluster(object()); }

    /// The C function that failed, such as "etcd_keys_get"; "" for an entry of attempts(). Static.
    std::string_view call() const noexcept { return view_of(parts().without_object.call); }

protected:

    std::string_view message_text() const noexcept
    {
        if (object() != nullptr) return view_of(etcd_error_message(object()));
        const refusal& known = parts().without_object;
        return view_of(known.message != nullptr ? known.message : etcd_status_text(known.status));
    }
    std::string_view detail_text() const noexcept
    {
        return object() != nullptr ? view_of(etcd_error_detail(object())) : message_text();
    }
    const etcd_error* object() const noexcept { return parts().object; }
    const error_parts& parts() const noexcept { return static_cast<const Self*>(this)->parts_; }

private:
    bool has(etcd_status number) const noexcept { return status() == etcd::status(number); }
};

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
    (void)error;
    std::terminate();
#endif
}

} // namespace detail

/// Either a value or an error.
template <class Value>
class [[nodiscard]] result {
public:
    using value_type = Value;
    using error_type = etcd::error;

    result(Value value) : content_(std::in_place_index<0>, std::move(value)) {}
    result(etcd::error error) noexcept : content_(std::in_place_index<1>, std::move(error)) {}

    bool has_value() const noexcept { return content_.index() == 0; }
    explicit operator bool() const noexcept
    {
        static_assert(!std::is_same_v<Value, bool>, "does this ask for success or for the answer? Use has_value() or value()");
        return has_value();
    }

    /// Returns the value or throws. A temporary result returns it by value, so that no reference dangles.
    Value& value() &
    {
        if (!has_value()) detail::fail(error());
        return *std::get_if<0>(&content_);
    }
    const Value& value() const&
    {
        if (!has_value()) detail::fail(error());
        return *std::get_if<0>(&content_);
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
    const etcd::error& error() const& noexcept
    {
        static const etcd::error none;
        return has_value() ? none : *std::get_if<1>(&content_);
    }
    etcd::error error() && noexcept { return static_cast<const result&>(*this).error(); }

private:
    std::variant<Value, etcd::error> content_;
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

// --- Responses of the keys API ---

class node;
class response;
class strings;

namespace detail {

struct children_access {
    using parent = etcd_node;
    using element = node;
    static std::size_t size(const parent* directory) noexcept { return etcd_node_child_count(directory); }
    static inline element at(const parent* directory, std::size_t index) noexcept;
};

} // namespace detail

/// The child nodes of a directory, borrowed from the response. Supports multiple passes, both directions and
/// <algorithm>.
using children_view = detail::borrowed_range<detail::children_access>;

/// Strings that belong to another object.
using strings_view = detail::borrowed_range<detail::strings_access>;

/// A key or directory, borrowed from its response. An absent node converts to false and returns "", 0 and no children.
class node {
public:
    explicit node(const etcd_node* borrowed) noexcept : node_(borrowed) {}

    const etcd_node* get() const noexcept { return node_; }
    explicit operator bool() const noexcept { return node_ != nullptr; }

    /// The full path of the key, or "" for the root.
    std::string_view key() const noexcept
    {
        std::size_t length = 0;
        const char* const text = etcd_node_key(node_, &length);
        return detail::view_of(text, length);
    }
    /// "" for a directory and for a deleted key.
    std::string_view value() const noexcept
    {
        std::size_t length = 0;
        const char* const text = etcd_node_value(node_, &length);
        return detail::view_of(text, length);
    }
    bool is_dir() const noexcept { return etcd_node_is_dir(node_); }
    std::uint64_t created_index() const noexcept { return etcd_node_created_index(node_); }
    /// The index of the last modification. prev_index is compared with it.
    std::uint64_t modified_index() const noexcept { return etcd_node_modified_index(node_); }
    /// The remaining TTL, rounded up by the server and negative if overdue. Empty if the node has no TTL.
    std::optional<std::chrono::seconds> ttl() const noexcept
    {
        const std::int64_t seconds = etcd_node_ttl(node_);
        if (seconds == 0) return std::nullopt;
        return std::chrono::seconds(seconds);
    }
    /// The expiration time by the server's clock, clamped to the latest representable time. Empty if the node has no
    /// TTL.
    std::optional<std::chrono::system_clock::time_point> expiration() const noexcept
    {
        using clock = std::chrono::system_clock;
        std::int64_t seconds = 0;
        std::int32_t nanoseconds = 0;
        if (!etcd_node_expiration(node_, &seconds, &nanoseconds)) return std::nullopt;
        constexpr auto latest = std::chrono::duration_cast<std::chrono::seconds>(clock::duration::max()).count() - 1;
        if (seconds > latest) return clock::time_point::max();
        if (seconds < -latest) return clock::time_point::min();
        return clock::time_point(std::chrono::seconds(seconds)) +
               std::chrono::duration_cast<clock::duration>(std::chrono::nanoseconds(nanoseconds));
    }
    children_view children() const noexcept { return children_view(node_); }

private:
    const etcd_node* node_;
};

inline node detail::children_access::at(const parent* directory, std::size_t index) noexcept
{
    return node(etcd_node_child(directory, index));
}

namespace detail {

/// The accessors that response and response_view share.
template <class Self>
class response_reader {
public:
    etcd::action action() const noexcept { return etcd::action(etcd_response_action(object())); }
    /// The index of etcd's store at the time of the response. Start a watch after it to miss no change.
    std::uint64_t index() const noexcept { return etcd_response_index(object()); }
    /// Whether another copy of this set may still be applied and overwrite newer values.
    bool was_resent() const noexcept { return etcd_response_was_resent(object()); }
    /// Whether another event with the same index follows. Save a resume position only after the last of them.
    bool more_follow() const noexcept { return etcd_response_more_follow(object()); }
    /// Returns another owner of the same response, without copying the data.
    inline response clone() const noexcept;

protected:
    const etcd_response* object() const noexcept { return static_cast<const Self*>(this)->get(); }
};

} // namespace detail

/// A borrowed response, such as the argument of a watch callback or of a function that only reads it.
class response_view : public detail::response_reader<response_view> {
public:
    explicit response_view(const etcd_response* borrowed) noexcept : response_(borrowed) {}
    inline response_view(const response& response) noexcept;
    response_view(response&&) = delete;

    const etcd_response* get() const noexcept { return response_; }

    /// etcd's name for the action, such as "get", "set" or "compareAndSwap".
    std::string_view action_name() const noexcept { return detail::view_of(etcd_response_action_name(response_)); }
    /// The cluster id in hexadecimal, or "" if the server sent none.
    std::string_view cluster_id() const noexcept { return detail::view_of(etcd_response_cluster_id(response_)); }
    /// The key or directory in its state after the call.
    etcd::node node() const noexcept { return etcd::node(etcd_response_node(response_)); }
    /// The key or directory in its state before a write; absent if there was none.
    etcd::node prev_node() const noexcept { return etcd::node(etcd_response_prev_node(response_)); }
    /// The whole response as JSON, or "" when out of memory.
    std::string_view json() const noexcept
    {
        std::size_t length = 0;
        const char* const text = etcd_response_json(response_, &length);
        return detail::view_of(text, length);
    }

private:
    const etcd_response* response_;
};

/// The response to a keys call, or a watch event. Nodes and strings are valid until it and all its clones are
/// destroyed.
class response : public detail::owner<etcd_response>, public detail::response_reader<response> {
public:
    explicit response(etcd_response* adopted) noexcept : owner(adopted) {}

    /// etcd's name for the action, such as "get", "set" or "compareAndSwap".
    std::string_view action_name() const& noexcept { return response_view(*this).action_name(); }
    std::string_view action_name() const&& = delete;
    /// The cluster id in hexadecimal, or "" if the server sent none.
    std::string_view cluster_id() const& noexcept { return response_view(*this).cluster_id(); }
    std::string_view cluster_id() const&& = delete;
    /// The key or directory in its state after the call; absent after a write with no_value_on_success.
    etcd::node node() const& noexcept { return response_view(*this).node(); }
    etcd::node node() const&& = delete;
    /// The key or directory in its state before a write; absent if there was none.
    etcd::node prev_node() const& noexcept { return response_view(*this).prev_node(); }
    etcd::node prev_node() const&& = delete;
    /// The whole response as JSON, or "" when out of memory.
    std::string_view json() const& noexcept { return response_view(*this).json(); }
    std::string_view json() const&& = delete;
};

inline response_view::response_view(const response& response) noexcept : response_(response.get()) {}

template <class Self>
response detail::response_reader<Self>::clone() const noexcept
{
    return response(etcd_response_clone(object()));
}

/// A list of strings. It records the first failure to add a string, and a call that receives the list returns that
/// error.
class strings : public detail::owner<etcd_strings>, public detail::indexed<strings, detail::strings_access> {
public:
    strings() : owner(detail::allocated(etcd_strings_new())) {}
    strings(std::initializer_list<std::string_view> texts) : strings()
    {
        for (const std::string_view text : texts) add(text);
    }
    explicit strings(etcd_strings* adopted) noexcept : owner(adopted) {}

    /// Creates a list from any range whose elements convert to std::string_view.
    template <class Range>
    static strings from(const Range& texts)
    {
        strings all;
        for (const auto& text : texts) all.add(text);
        return all;
    }

    strings& add(std::string_view text)
    {
        const detail::text copy(text, "strings: a string holds a NUL, which cannot be passed on");
        if (refusal_.status != ETCD_OK) return *this;
        refusal_ = copy.refused();
        if (refusal_.status != ETCD_OK) return *this;
        const etcd_status status = etcd_strings_add(get(), copy.c_str());
        if (status != ETCD_OK) refusal_ = {status, nullptr, "etcd_strings_add"};
        return *this;
    }

    /// The string at the index, which must be below size().
    std::string_view operator[](std::size_t index) const& noexcept { return strings_view(get())[index]; }
    std::string_view operator[](std::size_t index) const&& = delete;
    std::string_view front() const& noexcept { return (*this)[0]; }
    std::string_view front() const&& = delete;

    const detail::refusal& refused() const noexcept { return refusal_; }

private:
    detail::refusal refusal_;
};

/// A member of the cluster, borrowed from its list.
class member {
public:
    explicit member(const etcd_member* borrowed) noexcept : member_(borrowed) {}

    const etcd_member* get() const noexcept { return member_; }

    /// The member's id in hexadecimal.
    std::string_view id() const noexcept { return detail::view_of(etcd_member_id(member_)); }
    /// "" for a member that was added and has never started.
    std::string_view name() const noexcept { return detail::view_of(etcd_member_name(member_)); }
    strings_view peer_urls() const noexcept { return strings_view(etcd_member_peer_urls(member_)); }
    strings_view client_urls() const noexcept { return strings_view(etcd_member_client_urls(member_)); }

private:
    const etcd_member* member_;
};

namespace detail {

struct members_access {
    using parent = etcd_members;
    using element = member;
    static std::size_t size(const parent* members) noexcept { return etcd_members_len(members); }
    static element at(const parent* members, std::size_t index) noexcept { return member(etcd_members_get(members, index)); }
};

} // namespace detail

/// Members of a cluster.
class members : public detail::owner<etcd_members>, public detail::indexed<members, detail::members_access> {
public:
    explicit members(etcd_members* adopted) noexcept : owner(adopted) {}

    /// The member at the index, which must be below size().
    member operator[](std::size_t index) const& noexcept { return member(etcd_members_get(get(), index)); }
    member operator[](std::size_t index) const&& = delete;
    member front() const& noexcept { return (*this)[0]; }
    member front() const&& = delete;
};

/// The permissions of a role. Each entry is a key, or a prefix that ends in "*".
struct role {
    strings read_prefixes;
    strings write_prefixes;
};

/// The versions of a server and its cluster.
class server_version : public detail::owner<etcd_server_version> {
public:
    explicit server_version(etcd_server_version* adopted) noexcept : owner(adopted) {}

    std::string_view server() const& noexcept { return detail::view_of(etcd_server_version_server(get())); }
    std::string_view server() const&& = delete;
    /// "not_decided" while the cluster starts.
    std::string_view cluster() const& noexcept { return detail::view_of(etcd_server_version_cluster(get())); }
    std::string_view cluster() const&& = delete;
};

// --- Contexts ---

/// Cancels calls and sets their deadline, like Go's context. Thread-safe. Destroying it does not cancel it.
class context : public detail::owner<etcd_context> {
public:
    /// An empty context means the client's request timeout and no cancellation; for a watch, no deadline.
    context() noexcept = default;
    explicit context(etcd_context* adopted) noexcept : owner(adopted) {}

    /// Creates a cancellable context without a deadline.
    static context with_cancel() { return context(detail::allocated(etcd_context_new(nullptr))); }
    /// Creates a cancellable context that also ends when its parent ends.
    static context with_cancel(const context& parent) { return context(detail::allocated(etcd_context_new(parent.get()))); }

    /// Creates a context that expires after this time, or immediately if the time is not positive.
    static context with_timeout(duration time)
    {
        return context(detail::allocated(etcd_context_with_timeout_ms(nullptr, time.milliseconds())));
    }
    static context with_timeout(duration time, const context& parent)
    {
        return context(detail::allocated(etcd_context_with_timeout_ms(parent.get(), time.milliseconds())));
    }

    /// Creates a context that expires at this time point of any clock.
    template <class Clock, class Unit>
    static context with_deadline(std::chrono::time_point<Clock, Unit> deadline)
    {
        return with_timeout(remaining(deadline));
    }
    template <class Clock, class Unit>
    static context with_deadline(std::chrono::time_point<Clock, Unit> deadline, const context& parent)
    {
        return with_timeout(remaining(deadline), parent);
    }

    /// Cancels the context and its children; calls blocked on them return immediately. May be called from any thread,
    /// but not from a signal handler.
    void cancel() const noexcept { etcd_context_cancel(get()); }

    /// ok while active, canceled or deadline_exceeded after it has ended, and forked in a child process.
    etcd::status status() const noexcept
    {
        return get() == nullptr ? etcd::status::ok : etcd::status(etcd_context_status(get()));
    }

private:
    // Subtracting from a clock's earliest time point would overflow.
    template <class Clock, class Unit>
    static duration remaining(std::chrono::time_point<Clock, Unit> deadline)
    {
        const auto now = Clock::now();
        if (deadline <= now) return std::chrono::milliseconds(0);
        return deadline - now;
    }
};

// --- Options: pass them as temporaries, or reuse them for many calls ---

namespace detail {

inline void make(etcd_get_options*& options) { options = allocated(etcd_get_options_new()); }
inline void make(etcd_set_options*& options) { options = allocated(etcd_set_options_new()); }
inline void make(etcd_delete_options*& options) { options = allocated(etcd_delete_options_new()); }
inline void make(etcd_create_in_order_options*& options) { options = allocated(etcd_create_in_order_options_new()); }
inline void make(etcd_watcher_options*& options) { options = allocated(etcd_watcher_options_new()); }

/// Options that are allocated by the first setter, and record the first rejected setting. Moved-from or released
/// options are also rejected, because C would treat them as options without a condition.
template <class Type>
class options : public owner<Type> {
public:
    const refusal& refused() const noexcept { return refusal_; }

    /// Transfers ownership of the C object to the caller. NULL if nothing was set.
    [[nodiscard]] Type* release() noexcept
    {
        refusal_ = gone();
        return owner<Type>::release();
    }

protected:
    options() noexcept = default;
    explicit options(Type* adopted) noexcept : owner<Type>(adopted) {}
    options(options&& other) noexcept : owner<Type>(std::move(other)), refusal_(std::exchange(other.refusal_, gone())) {}
    options& operator=(options&& other) noexcept
    {
        // Read before the source is marked as moved-from, because this may be a self-assignment.
        const refusal taken = std::exchange(other.refusal_, gone());
        owner<Type>::operator=(std::move(other));
        refusal_ = taken;
        return *this;
    }
    ~options() = default;

    Type* made()
    {
        if (this->get() == nullptr) {
            Type* fresh = nullptr;
            make(fresh);
            this->adopt(fresh);
        }
        return this->get();
    }
    void note(const char* call, etcd_status status, const char* message = nullptr) noexcept
    {
        if (status != ETCD_OK && refusal_.status == ETCD_OK) refusal_ = {status, message, call};
    }

private:
    static refusal gone() noexcept { return {ETCD_ERR_INVALID_ARGUMENT, "the options were moved or given away", nullptr}; }

    refusal refusal_;
};

inline int flag(bool on) noexcept
{
    return on ? 1 : 0;
}

} // namespace detail

/// Options for client::get.
class get_options : public detail::options<etcd_get_options> {
public:
    get_options() noexcept = default;
    explicit get_options(etcd_get_options* adopted) noexcept : options(adopted) {}

    /// Returns the whole tree below a directory, not only its children.
    get_options& recursive(bool on = true) &
    {
        note("etcd_get_options_set_recursive", etcd_get_options_set_recursive(made(), detail::flag(on)));
        return *this;
    }
    get_options&& recursive(bool on = true) && { return std::move(recursive(on)); }

    /// Sorts the children of every directory by key.
    get_options& sort(bool on = true) &
    {
        note("etcd_get_options_set_sort", etcd_get_options_set_sort(made(), detail::flag(on)));
        return *this;
    }
    get_options&& sort(bool on = true) && { return std::move(sort(on)); }

    /// Uses a quorum read, which sees every previously acknowledged write.
    get_options& quorum(bool on = true) &
    {
        note("etcd_get_options_set_quorum", etcd_get_options_set_quorum(made(), detail::flag(on)));
        return *this;
    }
    get_options&& quorum(bool on = true) && { return std::move(quorum(on)); }
};

/// Options and conditions for client::set.
class set_options : public detail::options<etcd_set_options> {
public:
    set_options() noexcept = default;
    explicit set_options(etcd_set_options* adopted) noexcept : options(adopted) {}

    /// Sets the key only if it has this value (compare-and-swap).
    set_options& prev_value(std::string_view value) &
    {
        note("etcd_set_options_set_prev_value", etcd_set_options_set_prev_value(made(), value.data(), value.size()));
        return *this;
    }
    set_options&& prev_value(std::string_view value) && { return std::move(prev_value(value)); }

    /// Sets the key only if it was last modified at this index (compare-and-swap).
    set_options& prev_index(std::uint64_t index) &
    {
        note("etcd_set_options_set_prev_index", etcd_set_options_set_prev_index(made(), index));
        return *this;
    }
    set_options&& prev_index(std::uint64_t index) && { return std::move(prev_index(index)); }

    /// Whether the key must exist.
    set_options& prev_exist(etcd::prev_exist exist) &
    {
        note("etcd_set_options_set_prev_exist",
             etcd_set_options_set_prev_exist(made(), static_cast<etcd_prev_exist>(exist)));
        return *this;
    }
    set_options&& prev_exist(etcd::prev_exist exist) && { return std::move(prev_exist(exist)); }

    /// The key's time to live, rounded up to whole seconds.
    set_options& ttl(duration time) &
    {
        note("etcd_set_options_set_ttl_ms", etcd_set_options_set_ttl_ms(made(), time.milliseconds()));
        return *this;
    }
    set_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Whether an unconditional set may be retried on a second endpoint when the first does not respond.
    set_options& resend(bool on = true) &
    {
        note("etcd_set_options_set_resend", etcd_set_options_set_resend(made(), detail::flag(on)));
        return *this;
    }
    set_options&& resend(bool on = true) && { return std::move(resend(on)); }

    /// Renews the TTL of an existing key, keeps its value and does not notify watchers. The set's value must be empty.
    set_options& refresh(bool on = true) &
    {
        note("etcd_set_options_set_refresh", etcd_set_options_set_refresh(made(), detail::flag(on)));
        return *this;
    }
    set_options&& refresh(bool on = true) && { return std::move(refresh(on)); }

    /// Creates a directory.
    set_options& dir(bool on = true) &
    {
        note("etcd_set_options_set_dir", etcd_set_options_set_dir(made(), detail::flag(on)));
        return *this;
    }
    set_options&& dir(bool on = true) && { return std::move(dir(on)); }

    /// Omits the nodes from a successful response.
    set_options& no_value_on_success(bool on = true) &
    {
        note("etcd_set_options_set_no_value_on_success", etcd_set_options_set_no_value_on_success(made(), detail::flag(on)));
        return *this;
    }
    set_options&& no_value_on_success(bool on = true) && { return std::move(no_value_on_success(on)); }
};

/// Options and conditions for client::remove.
class delete_options : public detail::options<etcd_delete_options> {
public:
    delete_options() noexcept = default;
    explicit delete_options(etcd_delete_options* adopted) noexcept : options(adopted) {}

    /// Deletes the key only if it has this value (compare-and-delete).
    delete_options& prev_value(std::string_view value) &
    {
        note("etcd_delete_options_set_prev_value", etcd_delete_options_set_prev_value(made(), value.data(), value.size()));
        return *this;
    }
    delete_options&& prev_value(std::string_view value) && { return std::move(prev_value(value)); }

    /// Deletes the key only if it was last modified at this index (compare-and-delete).
    delete_options& prev_index(std::uint64_t index) &
    {
        note("etcd_delete_options_set_prev_index", etcd_delete_options_set_prev_index(made(), index));
        return *this;
    }
    delete_options&& prev_index(std::uint64_t index) && { return std::move(prev_index(index)); }

    /// Deletes a directory and everything below it.
    delete_options& recursive(bool on = true) &
    {
        note("etcd_delete_options_set_recursive", etcd_delete_options_set_recursive(made(), detail::flag(on)));
        return *this;
    }
    delete_options&& recursive(bool on = true) && { return std::move(recursive(on)); }

    /// Deletes an empty directory.
    delete_options& dir(bool on = true) &
    {
        note("etcd_delete_options_set_dir", etcd_delete_options_set_dir(made(), detail::flag(on)));
        return *this;
    }
    delete_options&& dir(bool on = true) && { return std::move(dir(on)); }
};

/// Options for client::create_in_order.
class create_in_order_options : public detail::options<etcd_create_in_order_options> {
public:
    create_in_order_options() noexcept = default;
    explicit create_in_order_options(etcd_create_in_order_options* adopted) noexcept : options(adopted) {}

    /// The key's time to live, rounded up to whole seconds.
    create_in_order_options& ttl(duration time) &
    {
        note("etcd_create_in_order_options_set_ttl_ms",
             etcd_create_in_order_options_set_ttl_ms(made(), time.milliseconds()));
        return *this;
    }
    create_in_order_options&& ttl(duration time) && { return std::move(ttl(time)); }
};

/// Options for client::watch.
class watcher_options : public detail::options<etcd_watcher_options> {
public:
    watcher_options() noexcept = default;
    explicit watcher_options(etcd_watcher_options* adopted) noexcept : options(adopted) {}

    /// Starts after this index, normally that of the get that read the state. 0 starts from now.
    watcher_options& after_index(std::uint64_t index) &
    {
        note("etcd_watcher_options_set_after_index", etcd_watcher_options_set_after_index(made(), index));
        return *this;
    }
    watcher_options&& after_index(std::uint64_t index) && { return std::move(after_index(index)); }

    /// Also watches everything below the key, except hidden keys.
    watcher_options& recursive(bool on = true) &
    {
        note("etcd_watcher_options_set_recursive", etcd_watcher_options_set_recursive(made(), detail::flag(on)));
        return *this;
    }
    watcher_options&& recursive(bool on = true) && { return std::move(recursive(on)); }

    /// Delivers a full snapshot (action::resync) instead of an error if etcd has discarded the next events.
    watcher_options& resync(bool on = true) &
    {
        note("etcd_watcher_options_set_resync", etcd_watcher_options_set_resync(made(), detail::flag(on)));
        return *this;
    }
    watcher_options&& resync(bool on = true) && { return std::move(resync(on)); }

    /// Streams many events over one request. This is the default.
    watcher_options& stream(bool on = true) &
    {
        note("etcd_watcher_options_set_stream", etcd_watcher_options_set_stream(made(), detail::flag(on)));
        return *this;
    }
    watcher_options&& stream(bool on = true) && { return std::move(stream(on)); }

    /// The time within which a watch leaves a stopped or partitioned member. 0 = never.
    watcher_options& idle_timeout(duration time) &
    {
        note("etcd_watcher_options_set_idle_timeout_ms",
             etcd_watcher_options_set_idle_timeout_ms(made(), time.milliseconds()));
        return *this;
    }
    watcher_options&& idle_timeout(duration time) && { return std::move(idle_timeout(time)); }
};

// --- Callbacks ---

namespace detail {

/// The state of the queue::poll running on this thread, including an exception thrown by its callback.
struct ETCD_CLIENT_HPP_VISIBLE running_poll {
    const etcd_queue* queue;
    bool is_queue_freed = false;
    std::exception_ptr exception = nullptr;

    static running_poll*& of_this_thread() noexcept
    {
        thread_local running_poll* running = nullptr;
        return running;
    }
};

/// An exception must not unwind into C. If no queue::poll can rethrow it, noexcept terminates the program.
template <class Function>
void call_back(Function&& function) noexcept
{
#if ETCD_CLIENT_HPP_EXCEPTIONS
    if (running_poll* const running = running_poll::of_this_thread()) {
        try {
            function();
        } catch (...) {
            running->exception = std::current_exception();
        }
        return;
    }
#endif
    function();
}

/// Detects an empty callable, such as an empty std::function or a null function pointer.
template <class Function, class = void>
struct emptiness {
    static bool of(const Function&) noexcept { return false; }
};
template <class Function>
struct emptiness<Function, std::void_t<decltype(std::declval<const Function&>() == nullptr), typename Function::result_type>> {
    static bool of(const Function& function) noexcept { return function == nullptr; }
};
template <class Function>
struct emptiness<Function*, void> {
    static bool of(Function* function) noexcept { return function == nullptr; }
};

/// Returns the C callback for `function`, or null if it is empty, which the C API then rejects.
template <class Call, class Function>
Call* call_of(const Function& function, Call* call) noexcept
{
    return emptiness<std::decay_t<Function>>::of(function) ? nullptr : call;
}

/// The etcd_drop_fn of every callback.
template <class Function>
void drop(void* function) noexcept
{
    delete static_cast<Function*>(function);
}

inline void freer::operator()(etcd_queue* object) const noexcept
{
    running_poll* const running = running_poll::of_this_thread();
    if (running != nullptr && running->queue == object) running->is_queue_freed = true;
    etcd_queue_free(object);
}

} // namespace detail

/// A queue of callbacks that the application runs on its own thread.
class queue : public detail::owner<etcd_queue> {
public:
    queue() : owner(detail::allocated(etcd_queue_new())) {}
    explicit queue(etcd_queue* adopted) noexcept : owner(adopted) {}

    /// A descriptor for poll, epoll and similar, readable while callbacks are pending. -1 if none is available.
    int fd() const noexcept { return etcd_queue_fd(get()); }

#if defined(_WIN32)
    /// A HANDLE for WaitForMultipleObjects and similar, signalled while callbacks are pending. NULL if none is
    /// available.
    void* handle() const noexcept { return etcd_queue_handle(get()); }
#endif

    /// Runs up to `most` pending callbacks (1000 if it is 0) without waiting, and returns the number that ran.
    ///
    /// Rethrows an exception thrown by a callback. The remaining callbacks stay queued for the next poll.
    result<int> poll(int most = 0) const { return run(0, most); }

    /// Like poll, but waits up to `time` for the first callback.
    result<int> poll_for(duration time, int most = 0) const
    {
        return run(time.milliseconds() > 0 ? time.milliseconds() : 0, most);
    }

    /// Like poll, but waits indefinitely for the first callback or for wakeup.
    result<int> poll_or_wait(int most = 0) const { return run(-1, most); }

    /// Makes one poll return. May be called from any thread and inside callbacks.
    void wakeup() const noexcept { etcd_queue_wakeup(get()); }

private:
    result<int> run(std::int64_t milliseconds, int most) const
    {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        detail::running_poll running{get()};
        struct restored {
            detail::running_poll* before;
            ~restored() { detail::running_poll::of_this_thread() = before; }
        } const restored{std::exchange(detail::running_poll::of_this_thread(), &running)};

        if (most <= 0) most = 1000;
        int all = 0;
        // One at a time, so that nothing runs after a callback throws. A callback may also free the queue.
        while (all < most && !running.is_queue_freed) {
            const int count = etcd_queue_poll(const_cast<etcd_queue*>(running.queue), all == 0 ? milliseconds : 0, 1);
            if (running.exception != nullptr) std::rethrow_exception(running.exception);
            if (count < 0) return etcd::error(-count, nullptr, "etcd_queue_poll");
            if (count == 0) break;
            all += count;
        }
#else
        const int all = etcd_queue_poll(get(), milliseconds, most);
        if (all < 0) return etcd::error(-all, nullptr, "etcd_queue_poll");
#endif
        return all;
    }
};

// --- Configuration ---

/// A client configuration. It records the first rejected setting, and client::make returns that error, with the reason
/// if the C API reports one.
class config : public detail::options<etcd_config> {
public:
    config() : options(detail::allocated(etcd_config_new())) {}
    explicit config(etcd_config* adopted) noexcept : options(adopted) {}

    /// Adds an endpoint or a comma-separated list of endpoints. Default: http://127.0.0.1:2379.
    config& add_endpoint(std::string_view url) &
    {
        const bool was_fine = refused().status == ETCD_OK;
        pass("etcd_config_add_endpoint", etcd_config_add_endpoint, url);
        if (was_fine && refused().status != ETCD_OK && refused().message == nullptr) endpoint_error_ = error_of(url);
        return *this;
    }
    config&& add_endpoint(std::string_view url) && { return std::move(add_endpoint(url)); }

    /// Credentials for Basic authentication over v2, or for the login over v3. An empty user name means none.
    config& credentials(std::string_view username, std::string_view password) &
    {
        return pass("etcd_config_set_credentials", etcd_config_set_credentials, username, password);
    }
    config&& credentials(std::string_view username, std::string_view password) &&
    {
        return std::move(credentials(username, password));
    }

    /// The timeout for calls without a context; 0 = none. Default: 5 seconds.
    config& request_timeout(duration time) &
    {
        return noted("etcd_config_set_request_timeout_ms", etcd_config_set_request_timeout_ms(get(), time.milliseconds()));
    }
    config&& request_timeout(duration time) && { return std::move(request_timeout(time)); }

    /// The timeout for one attempt at one endpoint, until the response headers arrive; 0 = none.
    config& header_timeout(duration time) &
    {
        return noted("etcd_config_set_header_timeout_ms", etcd_config_set_header_timeout_ms(get(), time.milliseconds()));
    }
    config&& header_timeout(duration time) && { return std::move(header_timeout(time)); }

    /// The timeout for establishing a connection; 0 = none. Default: 30 seconds.
    config& connect_timeout(duration time) &
    {
        return noted("etcd_config_set_connect_timeout_ms", etcd_config_set_connect_timeout_ms(get(), time.milliseconds()));
    }
    config&& connect_timeout(duration time) && { return std::move(connect_timeout(time)); }

    /// How the pinned endpoint is chosen.
    config& selection_mode(etcd::selection_mode mode) &
    {
        return noted("etcd_config_set_selection_mode",
                     etcd_config_set_selection_mode(get(), static_cast<etcd_selection_mode>(mode)));
    }
    config&& selection_mode(etcd::selection_mode mode) && { return std::move(selection_mode(mode)); }

    /// The maximum number of redirects to follow per endpoint. Default: 10.
    config& max_redirects(int most) &
    {
        return noted("etcd_config_set_max_redirects", etcd_config_set_max_redirects(get(), most));
    }
    config&& max_redirects(int most) && { return std::move(max_redirects(most)); }

    /// The maximum size of a response, in bytes. Default: 256 MiB.
    config& max_response_bytes(std::int64_t bytes) &
    {
        return noted("etcd_config_set_max_response_bytes", etcd_config_set_max_response_bytes(get(), bytes));
    }
    config&& max_response_bytes(std::int64_t bytes) && { return std::move(max_response_bytes(bytes)); }

    /// The URL path that precedes every key. Default: "/v2/keys".
    config& keys_prefix(std::string_view prefix) &
    {
        return pass("etcd_config_set_keys_prefix", etcd_config_set_keys_prefix, prefix);
    }
    config&& keys_prefix(std::string_view prefix) && { return std::move(keys_prefix(prefix)); }

    /// The prefix under which this client stores its keys in etcd v3, such as "/team/app". Default: none.
    config& v3_root(std::string_view root) & { return pass("etcd_config_set_v3_root", etcd_config_set_v3_root, root); }
    config&& v3_root(std::string_view root) && { return std::move(v3_root(root)); }

    /// The HTTP proxy for all endpoints. By default it is read from the environment.
    config& proxy(std::string_view url) & { return pass("etcd_config_set_proxy", etcd_config_set_proxy, url); }
    config&& proxy(std::string_view url) && { return std::move(proxy(url)); }

    /// Disables the proxy, regardless of the environment.
    config& no_proxy() & { return noted("etcd_config_set_proxy", etcd_config_set_proxy(get(), nullptr)); }
    config&& no_proxy() && { return std::move(no_proxy()); }

    /// Sends log messages to `receive(log_level, std::string_view)`. It runs on calling threads and library threads, so
    /// it must be thread-safe. It is destroyed when neither this configuration nor a client created from it can log any
    /// more. If it throws, std::terminate is called.
    template <class Receive>
    config& log(log_level level, Receive&& receive) &
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, log_level, std::string_view>,
                      "a log callback takes an etcd::log_level and a std::string_view");
        return noted("etcd_config_set_log",
                     etcd_config_set_log(get(), static_cast<etcd_log_level>(level), detail::call_of(receive, pass_message<function>),
                                         new function(std::forward<Receive>(receive)), detail::drop<function>));
    }
    template <class Receive>
    config&& log(log_level level, Receive&& receive) &&
    {
        return std::move(log(level, std::forward<Receive>(receive)));
    }

    /// Disables logging. This is the default.
    config& no_log() &
    {
        return noted("etcd_config_set_log", etcd_config_set_log(get(), ETCD_LOG_ERROR, nullptr, nullptr, nullptr));
    }
    config&& no_log() && { return std::move(no_log()); }

    /// Selects the etcd API. By default the first call detects it.
    config& protocol(etcd::protocol protocol) &
    {
        return noted("etcd_config_set_protocol",
                     etcd_config_set_protocol(get(), static_cast<etcd_protocol>(protocol)));
    }
    config&& protocol(etcd::protocol protocol) && { return std::move(this->protocol(protocol)); }

    /// Trusts the certificate authorities in this PEM file, and no others; see system_roots.
    config& add_ca_file(std::string_view path) & { return pass("etcd_config_add_ca_file", etcd_config_add_ca_file, path); }
    config&& add_ca_file(std::string_view path) && { return std::move(add_ca_file(path)); }

    /// Like add_ca_file, but takes PEM text.
    config& add_ca_pem(std::string_view pem) &
    {
        return noted("etcd_config_add_ca_pem", etcd_config_add_ca_pem(get(), pem.data(), pem.size()));
    }
    config&& add_ca_pem(std::string_view pem) && { return std::move(add_ca_pem(pem)); }

    /// Whether the system's certificate authorities are trusted. By default they are, unless a CA was added.
    config& system_roots(bool on = true) &
    {
        return noted("etcd_config_set_system_roots", etcd_config_set_system_roots(get(), detail::flag(on)));
    }
    config&& system_roots(bool on = true) && { return std::move(system_roots(on)); }

    /// The PEM files of the client certificate and its key.
    config& client_cert_files(std::string_view certificate_path, std::string_view key_path) &
    {
        return pass("etcd_config_set_client_cert_files", etcd_config_set_client_cert_files, certificate_path, key_path);
    }
    config&& client_cert_files(std::string_view certificate_path, std::string_view key_path) &&
    {
        return std::move(client_cert_files(certificate_path, key_path));
    }

    /// One PEM file with both the client certificate and its key.
    config& client_cert_file(std::string_view path) &
    {
        return pass("etcd_config_set_client_cert_files",
                    [](etcd_config* settings, const char* text) { return etcd_config_set_client_cert_files(settings, text, nullptr); },
                    path);
    }
    config&& client_cert_file(std::string_view path) && { return std::move(client_cert_file(path)); }

    /// No client certificate, which is the default.
    config& no_client_cert() &
    {
        return noted("etcd_config_set_client_cert_files", etcd_config_set_client_cert_files(get(), nullptr, nullptr));
    }
    config&& no_client_cert() && { return std::move(no_client_cert()); }

    /// The client certificate and its key as PEM text.
    config& client_cert_pem(std::string_view certificate, std::string_view key) &
    {
        return noted("etcd_config_set_client_cert_pem",
                     etcd_config_set_client_cert_pem(get(), certificate.data(), certificate.size(), key.data(), key.size()));
    }
    config&& client_cert_pem(std::string_view certificate, std::string_view key) &&
    {
        return std::move(client_cert_pem(certificate, key));
    }

    /// The name that server certificates must match, instead of each endpoint's host. "" selects that host.
    config& server_name(std::string_view name) &
    {
        return pass("etcd_config_set_server_name", etcd_config_set_server_name, name);
    }
    config&& server_name(std::string_view name) && { return std::move(server_name(name)); }

    /// Accepts any server certificate. Use this only for tests.
    config& insecure_skip_verify(bool on = true) &
    {
        return noted("etcd_config_set_insecure_skip_verify",
                     etcd_config_set_insecure_skip_verify(get(), detail::flag(on)));
    }
    config&& insecure_skip_verify(bool on = true) && { return std::move(insecure_skip_verify(on)); }

    /// Makes gets quorum reads unless their options override it.
    config& quorum_reads(bool on = true) &
    {
        return noted("etcd_config_set_quorum_reads", etcd_config_set_quorum_reads(get(), detail::flag(on)));
    }
    config&& quorum_reads(bool on = true) && { return std::move(quorum_reads(on)); }

    /// Allows only members of the majority to serve non-quorum gets.
    config& refuse_isolated(bool on = true) &
    {
        return noted("etcd_config_set_refuse_isolated", etcd_config_set_refuse_isolated(get(), detail::flag(on)));
    }
    config&& refuse_isolated(bool on = true) && { return std::move(refuse_isolated(on)); }

    /// Whether unconditional sets may be retried on a second endpoint. Enabled by default.
    config& resend_sets(bool on = true) &
    {
        return noted("etcd_config_set_resend_sets", etcd_config_set_resend_sets(get(), detail::flag(on)));
    }
    config&& resend_sets(bool on = true) && { return std::move(resend_sets(on)); }

    /// The error for an invalid endpoint, if that was the first rejected setting.
    const etcd::error& endpoint_error() const noexcept { return endpoint_error_; }

private:
    /// etcd_client_new reports why a URL is invalid only if the configuration has no other endpoint.
    etcd::error error_of(std::string_view url) const
    {
        const config alone;
        etcd_client* none = nullptr;
        etcd_error* error = nullptr;
        etcd_config_add_endpoint(alone.get(), std::string(url).c_str());
        const etcd_status status = etcd_client_new(alone.get(), &none, &error);
        etcd_client_free(none);
        return etcd::error(status, error, refused().call);
    }

    template <class Function>
    static void pass_message(void* function, etcd_log_level level, const char* message) noexcept
    {
        (*static_cast<Function*>(function))(log_level(level), std::string_view(message));
    }

    config& noted(const char* call, etcd_status status) noexcept
    {
        note(call, status);
        return *this;
    }

    template <class Setter>
    config& pass(const char* call, Setter setter, std::string_view first)
    {
        const detail::text text(first, has_nul);
        if (text.refused().status != ETCD_OK) return refuse(call, text.refused());
        return noted(call, setter(get(), text.c_str()));
    }
    template <class Setter>
    config& pass(const char* call, Setter setter, std::string_view first, std::string_view second)
    {
        const detail::text first_text(first, has_nul), second_text(second, has_nul);
        if (first_text.refused().status != ETCD_OK) return refuse(call, first_text.refused());
        if (second_text.refused().status != ETCD_OK) return refuse(call, second_text.refused());
        return noted(call, setter(get(), first_text.c_str(), second_text.c_str()));
    }

    config& refuse(const char* call, const detail::refusal& refusal) noexcept
    {
        note(call, refusal.status, refusal.message);
        return *this;
    }

    static constexpr const char* has_nul = "the text holds a NUL, which cannot be passed on";

    etcd::error endpoint_error_;
};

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

// --- Futures ---

namespace detail {

template <class Value>
struct taken {
};

inline result<response> take(etcd_future* future, taken<response>)
{
    return call<response>("etcd_future_take_response", [&](auto... out) { return etcd_future_take_response(future, out...); });
}
inline result<void> take(etcd_future* future, taken<void>)
{
    return call<void>("etcd_future_take", [&](auto... out) { return etcd_future_take(future, out...); });
}
inline result<members> take(etcd_future* future, taken<members>)
{
    return call<members>("etcd_future_take_members", [&](auto... out) { return etcd_future_take_members(future, out...); });
}
inline result<strings> take(etcd_future* future, taken<strings>)
{
    return call<strings>("etcd_future_take_strings", [&](auto... out) { return etcd_future_take_strings(future, out...); });
}
inline result<role> take(etcd_future* future, taken<role>)
{
    return call<role>("etcd_future_take_prefixes", [&](auto... out) { return etcd_future_take_prefixes(future, out...); });
}
inline result<bool> take(etcd_future* future, taken<bool>)
{
    return call<bool>("etcd_future_take_bool", [&](auto... out) { return etcd_future_take_bool(future, out...); });
}
inline result<std::string> take(etcd_future* future, taken<std::string>)
{
    return call<std::string>("etcd_future_take_string", [&](auto... out) { return etcd_future_take_string(future, out...); });
}
inline result<server_version> take(etcd_future* future, taken<server_version>)
{
    return call<server_version>("etcd_future_take_version", [&](auto... out) { return etcd_future_take_version(future, out...); });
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
        return detail::take(get(), detail::taken<Value>());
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
        static_assert(std::is_invocable_v<function&, result<Value>>, "a future's callback takes an etcd::result of what the call brings");
        if (is_refused()) return refused_;
        return detail::result_of("etcd_future_on_ready",
                                 etcd_future_on_ready(get(), queue, detail::call_of(receive, pass_result<function>),
                                                      new function(std::forward<Receive>(receive)), detail::drop<function>));
    }

    template <class Function>
    static void pass_result(void* function, etcd_future* future) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(detail::take(future, detail::taken<Value>())); });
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

} // namespace detail

// --- Watchers ---

/// The argument of a watch callback, valid only during the callback: an event, or an error after which the watch
/// continues.
class watch_event {
public:
    watch_event(const etcd_response* response, const etcd_error* error) noexcept : response_(response), error_(error) {}

    bool has_value() const noexcept { return response_.get() != nullptr; }
    explicit operator bool() const noexcept { return has_value(); }

    /// The event; use clone() to keep it. For an error it is empty: "", 0, and no nodes.
    const response_view& response() const noexcept { return response_; }
    const response_view& operator*() const noexcept { return response_; }
    const response_view* operator->() const noexcept { return &response_; }

    /// The error. Its status is ok for an event.
    const error_view& error() const noexcept { return error_; }

private:
    response_view response_;
    error_view error_;
};

/// A watch on one key or tree. Any thread may stop it. It may outlive its client, and stops when it is destroyed.
class watcher : public detail::owner<etcd_watcher> {
public:
    explicit watcher(etcd_watcher* adopted) noexcept : owner(adopted) {}

    /// Waits for the next event, indefinitely if there is no context. After an error, call it again: no event is lost,
    /// and only status::closed is final.
    result<response> next(const context& context = etcd::context()) const
    {
        return detail::call<response>("etcd_watcher_next",
                                      [&](auto... out) { return etcd_watcher_next(get(), context.get(), out...); });
    }

    /// Calls `receive(const etcd::watch_event&)` for each event and error, in order, inside queue::poll on `queue`.
    /// `receive` is destroyed after its last call, or when this call fails, or when the queue is destroyed, which ends
    /// the watch.
    template <class Receive>
    result<void> start(const queue& queue, Receive&& receive) const
    {
        return begin(queue.get(), std::forward<Receive>(receive));
    }

    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> start(Receive&& receive) const
    {
        return begin(nullptr, std::forward<Receive>(receive));
    }

    /// Stops the watch permanently, and waits for a running call or callback to return.
    result<void> stop() const { return detail::result_of("etcd_watcher_stop", etcd_watcher_stop(get(), 0)); }
    /// As above, but waits up to `time` (at least a millisecond), then fails with status::deadline_exceeded.
    result<void> stop(duration time) const
    {
        return detail::result_of("etcd_watcher_stop",
                                 etcd_watcher_stop(get(), time.milliseconds() > 1 ? time.milliseconds() : 1));
    }

private:
    template <class Receive>
    result<void> begin(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, const watch_event&>, "a watch's callback takes a const etcd::watch_event&");
        return detail::call<void>("etcd_watcher_start", [&](auto... out) {
            return etcd_watcher_start(get(), queue, detail::call_of(receive, pass_event<function>),
                                      new function(std::forward<Receive>(receive)), detail::drop<function>, out...);
        });
    }

    template <class Function>
    static void pass_event(void* function, const etcd_response* response, const etcd_error* error) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(watch_event(response, error)); });
    }
};

// --- Clients ---

/// A client for one etcd cluster. It is thread-safe, so its calls are const. The destructor does not block: calls in
/// progress on other threads run to completion.
class client : public detail::owner<etcd_client> {
public:
    explicit client(etcd_client* adopted) noexcept : owner(adopted) {}

    /// Creates a client from a configuration, or with all defaults (etcd_client_new). Sends no request.
    static result<client> make(const config& config = etcd::config())
    {
        if (config.endpoint_error().get() != nullptr) return config.endpoint_error();
        const auto create = [&](auto... out) { return etcd_client_new(config.get(), out...); };
        const detail::refusal& refused = config.refused();
        if (refused.status != ETCD_OK && config.get() != nullptr) {
            // A setter returns only a status. Creating the client fails for the same reason, and supplies the message.
            auto made = detail::call<client>(refused.call, create);
            if (!made && made.error().status() == etcd::status(refused.status)) return made;
        }
        return detail::call<client>("etcd_client_new", create, config);
    }
    /// Creates a client with default settings for a comma-separated list of endpoints.
    static result<client> make(std::string_view endpoints) { return make(config().add_endpoint(endpoints)); }

    // Keys.

    /// Reads a key or lists a directory.
    result<response> get(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_get",
            [&](auto... out) { return etcd_keys_get(c(), context.get(), key_text.c_str(), options.get(), out...); }, key_text, options);
    }
    future<response> get_async(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_get_async",
            [&] { return etcd_keys_get_async(c(), context.get(), key_text.c_str(), options.get()); }, key_text, options);
    }

    /// Sets a key to a value, or creates a directory.
    result<response> set(std::string_view key, std::string_view value, const set_options& options = {},
                         const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_set",
            [&](auto... out) {
                return etcd_keys_set(c(), context.get(), key_text.c_str(), value.data(), value.size(), options.get(), out...);
            },
            key_text, options);
    }
    future<response> set_async(std::string_view key, std::string_view value, const set_options& options = {},
                               const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_set_async",
            [&] {
                return etcd_keys_set_async(c(), context.get(), key_text.c_str(), value.data(), value.size(), options.get());
            },
            key_text, options);
    }

    /// Creates a key that does not exist yet.
    result<response> create(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_create",
            [&](auto... out) {
                return etcd_keys_create(c(), context.get(), key_text.c_str(), value.data(), value.size(), out...);
            },
            key_text);
    }
    future<response> create_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_create_async",
            [&] { return etcd_keys_create_async(c(), context.get(), key_text.c_str(), value.data(), value.size()); },
            key_text);
    }

    /// Updates an existing key and removes its TTL.
    result<response> update(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_update",
            [&](auto... out) {
                return etcd_keys_update(c(), context.get(), key_text.c_str(), value.data(), value.size(), out...);
            },
            key_text);
    }
    future<response> update_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_update_async",
            [&] { return etcd_keys_update_async(c(), context.get(), key_text.c_str(), value.data(), value.size()); },
            key_text);
    }

    /// Creates a key below `dir`, named by the server so that names sort in creation order.
    result<response> create_in_order(std::string_view dir, std::string_view value, const create_in_order_options& options = {},
                                     const context& context = {}) const
    {
        const detail::text dir_text(dir, dir_has_nul);
        return detail::call<response>(
            "etcd_keys_create_in_order",
            [&](auto... out) {
                return etcd_keys_create_in_order(c(), context.get(), dir_text.c_str(), value.data(), value.size(), options.get(),
                                                 out...);
            },
            dir_text, options);
    }
    future<response> create_in_order_async(std::string_view dir, std::string_view value,
                                           const create_in_order_options& options = {}, const context& context = {}) const
    {
        const detail::text dir_text(dir, dir_has_nul);
        return detail::begin<response>(
            "etcd_keys_create_in_order_async",
            [&] {
                return etcd_keys_create_in_order_async(c(), context.get(), dir_text.c_str(), value.data(), value.size(),
                                                       options.get());
            },
            dir_text, options);
    }

    /// Refreshes a key's TTL while it has `prev_value`, or any value if that is empty (etcd_keys_keep_alive). Ends only with an error.
    result<void> keep_alive(std::string_view key, std::string_view prev_value, duration ttl, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<void>(
            "etcd_keys_keep_alive",
            [&](auto... out) {
                return etcd_keys_keep_alive(c(), context.get(), key_text.c_str(), prev_value.data(), prev_value.size(),
                                            ttl.milliseconds(), out...);
            },
            key_text);
    }
    future<void> keep_alive_async(std::string_view key, std::string_view prev_value, duration ttl, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<void>(
            "etcd_keys_keep_alive_async",
            [&] {
                return etcd_keys_keep_alive_async(c(), context.get(), key_text.c_str(), prev_value.data(), prev_value.size(),
                                                  ttl.milliseconds());
            },
            key_text);
    }

    /// Deletes a key, or a directory if the options allow it (etcd_keys_delete).
    result<response> remove(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<response>(
            "etcd_keys_delete",
            [&](auto... out) { return etcd_keys_delete(c(), context.get(), key_text.c_str(), options.get(), out...); }, key_text,
            options);
    }
    future<response> remove_async(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::begin<response>(
            "etcd_keys_delete_async",
            [&] { return etcd_keys_delete_async(c(), context.get(), key_text.c_str(), options.get()); }, key_text, options);
    }

    /// Creates a watcher for the key (etcd_watcher_new). The watch starts with next() or start().
    result<watcher> watch(std::string_view key, const watcher_options& options = {}) const
    {
        const detail::text key_text(key, key_has_nul);
        return detail::call<watcher>(
            "etcd_watcher_new",
            [&](auto... out) { return etcd_watcher_new(c(), key_text.c_str(), options.get(), out...); }, key_text, options);
    }

    // Members.

    result<members> members_list(const context& context = {}) const
    {
        return detail::call<members>("etcd_members_list",
                                     [&](auto... out) { return etcd_members_list(c(), context.get(), out...); });
    }
    future<members> members_list_async(const context& context = {}) const
    {
        return detail::begin<members>("etcd_members_list_async", [&] { return etcd_members_list_async(c(), context.get()); });
    }

    /// Adds a member. Returns a list that holds only the new member, with its assigned id.
    result<members> members_add(std::string_view peer_url, const context& context = {}) const
    {
        const detail::text url(peer_url, url_has_nul);
        return detail::call<members>(
            "etcd_members_add", [&](auto... out) { return etcd_members_add(c(), context.get(), url.c_str(), out...); }, url);
    }
    future<members> members_add_async(std::string_view peer_url, const context& context = {}) const
    {
        const detail::text url(peer_url, url_has_nul);
        return detail::begin<members>(
            "etcd_members_add_async", [&] { return etcd_members_add_async(c(), context.get(), url.c_str()); }, url);
    }

    /// Removes a member permanently.
    result<void> members_remove(std::string_view member_id, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::call<void>(
            "etcd_members_remove", [&](auto... out) { return etcd_members_remove(c(), context.get(), id.c_str(), out...); }, id);
    }
    future<void> members_remove_async(std::string_view member_id, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::begin<void>(
            "etcd_members_remove_async", [&] { return etcd_members_remove_async(c(), context.get(), id.c_str()); }, id);
    }

    /// Replaces the peer URLs of a member.
    result<void> members_update(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::call<void>(
            "etcd_members_update",
            [&](auto... out) { return etcd_members_update(c(), context.get(), id.c_str(), peer_urls.get(), out...); }, id,
            peer_urls);
    }
    future<void> members_update_async(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::begin<void>(
            "etcd_members_update_async",
            [&] { return etcd_members_update_async(c(), context.get(), id.c_str(), peer_urls.get()); }, id, peer_urls);
    }

    /// Returns the leader, as a list with one member.
    result<members> members_leader(const context& context = {}) const
    {
        return detail::call<members>("etcd_members_leader",
                                     [&](auto... out) { return etcd_members_leader(c(), context.get(), out...); });
    }
    future<members> members_leader_async(const context& context = {}) const
    {
        return detail::begin<members>("etcd_members_leader_async", [&] { return etcd_members_leader_async(c(), context.get()); });
    }

    // Auth: users and roles.

    /// Enables authentication in the cluster.
    result<void> auth_enable(const context& context = {}) const
    {
        return detail::call<void>("etcd_auth_enable",
                                  [&](auto... out) { return etcd_auth_enable(c(), context.get(), out...); });
    }
    future<void> auth_enable_async(const context& context = {}) const
    {
        return detail::begin<void>("etcd_auth_enable_async", [&] { return etcd_auth_enable_async(c(), context.get()); });
    }

    result<void> auth_disable(const context& context = {}) const
    {
        return detail::call<void>("etcd_auth_disable",
                                  [&](auto... out) { return etcd_auth_disable(c(), context.get(), out...); });
    }
    future<void> auth_disable_async(const context& context = {}) const
    {
        return detail::begin<void>("etcd_auth_disable_async", [&] { return etcd_auth_disable_async(c(), context.get()); });
    }

    /// Whether auth is enabled.
    result<bool> auth_status(const context& context = {}) const
    {
        return detail::call<bool>("etcd_auth_status",
                                  [&](auto... out) { return etcd_auth_status(c(), context.get(), out...); });
    }
    future<bool> auth_status_async(const context& context = {}) const
    {
        return detail::begin<bool>("etcd_auth_status_async", [&] { return etcd_auth_status_async(c(), context.get()); });
    }

    /// Adds a user. If the user exists, the call fails and the password is kept.
    result<void> auth_user_add(std::string_view user, std::string_view password, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::call<void>(
            "etcd_auth_user_add",
            [&](auto... out) { return etcd_auth_user_add(c(), context.get(), name.c_str(), secret.c_str(), out...); }, name,
            secret);
    }
    future<void> auth_user_add_async(std::string_view user, std::string_view password, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_add_async",
            [&] { return etcd_auth_user_add_async(c(), context.get(), name.c_str(), secret.c_str()); }, name, secret);
    }

    result<void> auth_user_change_password(std::string_view user, std::string_view password, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::call<void>(
            "etcd_auth_user_change_password",
            [&](auto... out) {
                return etcd_auth_user_change_password(c(), context.get(), name.c_str(), secret.c_str(), out...);
            },
            name, secret);
    }
    future<void> auth_user_change_password_async(std::string_view user, std::string_view password,
                                                 const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_change_password_async",
            [&] { return etcd_auth_user_change_password_async(c(), context.get(), name.c_str(), secret.c_str()); }, name,
            secret);
    }

    result<void> auth_user_remove(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<void>(
            "etcd_auth_user_remove", [&](auto... out) { return etcd_auth_user_remove(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<void> auth_user_remove_async(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_remove_async", [&] { return etcd_auth_user_remove_async(c(), context.get(), name.c_str()); }, name);
    }

    /// The names of a user's roles.
    result<strings> auth_user_get(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<strings>(
            "etcd_auth_user_get", [&](auto... out) { return etcd_auth_user_get(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<strings> auth_user_get_async(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<strings>(
            "etcd_auth_user_get_async", [&] { return etcd_auth_user_get_async(c(), context.get(), name.c_str()); }, name);
    }

    /// The names of all users.
    result<strings> auth_user_list(const context& context = {}) const
    {
        return detail::call<strings>("etcd_auth_user_list",
                                     [&](auto... out) { return etcd_auth_user_list(c(), context.get(), out...); });
    }
    future<strings> auth_user_list_async(const context& context = {}) const
    {
        return detail::begin<strings>("etcd_auth_user_list_async", [&] { return etcd_auth_user_list_async(c(), context.get()); });
    }

    /// Grants roles to a user: all of them or, on failure, none.
    result<void> auth_user_grant(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<void>(
            "etcd_auth_user_grant",
            [&](auto... out) { return etcd_auth_user_grant(c(), context.get(), name.c_str(), roles.get(), out...); }, name,
            roles);
    }
    future<void> auth_user_grant_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_grant_async",
            [&] { return etcd_auth_user_grant_async(c(), context.get(), name.c_str(), roles.get()); }, name, roles);
    }

    /// Revokes roles from a user: all of them or, on failure, none.
    result<void> auth_user_revoke(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<void>(
            "etcd_auth_user_revoke",
            [&](auto... out) { return etcd_auth_user_revoke(c(), context.get(), name.c_str(), roles.get(), out...); }, name,
            roles);
    }
    future<void> auth_user_revoke_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_revoke_async",
            [&] { return etcd_auth_user_revoke_async(c(), context.get(), name.c_str(), roles.get()); }, name, roles);
    }

    /// Adds a role without permissions.
    result<void> auth_role_add(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_add", [&](auto... out) { return etcd_auth_role_add(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<void> auth_role_add_async(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_add_async", [&] { return etcd_auth_role_add_async(c(), context.get(), name.c_str()); }, name);
    }

    result<void> auth_role_remove(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_remove", [&](auto... out) { return etcd_auth_role_remove(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<void> auth_role_remove_async(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_remove_async", [&] { return etcd_auth_role_remove_async(c(), context.get(), name.c_str()); }, name);
    }

    /// Lists the keys that a role may read and write.
    result<role> auth_role_get(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<etcd::role>(
            "etcd_auth_role_get", [&](auto... out) { return etcd_auth_role_get(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<role> auth_role_get_async(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<etcd::role>(
            "etcd_auth_role_get_async", [&] { return etcd_auth_role_get_async(c(), context.get(), name.c_str()); }, name);
    }

    /// The names of all roles.
    result<strings> auth_role_list(const context& context = {}) const
    {
        return detail::call<strings>("etcd_auth_role_list",
                                     [&](auto... out) { return etcd_auth_role_list(c(), context.get(), out...); });
    }
    future<strings> auth_role_list_async(const context& context = {}) const
    {
        return detail::begin<strings>("etcd_auth_role_list_async", [&] { return etcd_auth_role_list_async(c(), context.get()); });
    }

    /// Grants a role permission on keys. "/a" matches that key only, and "/a*" every key with that prefix.
    result<void> auth_role_grant_kv(std::string_view role, const strings& prefixes, permission permission,
                                    const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_grant_kv",
            [&](auto... out) {
                return etcd_auth_role_grant_kv(c(), context.get(), name.c_str(), prefixes.get(), number(permission), out...);
            },
            name, prefixes);
    }
    future<void> auth_role_grant_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                          const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_grant_kv_async",
            [&] { return etcd_auth_role_grant_kv_async(c(), context.get(), name.c_str(), prefixes.get(), number(permission)); },
            name, prefixes);
    }

    /// Revokes permissions from a role.
    result<void> auth_role_revoke_kv(std::string_view role, const strings& prefixes, permission permission,
                                     const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_revoke_kv",
            [&](auto... out) {
                return etcd_auth_role_revoke_kv(c(), context.get(), name.c_str(), prefixes.get(), number(permission), out...);
            },
            name, prefixes);
    }
    future<void> auth_role_revoke_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                           const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_revoke_kv_async",
            [&] { return etcd_auth_role_revoke_kv_async(c(), context.get(), name.c_str(), prefixes.get(), number(permission)); },
            name, prefixes);
    }

    // Endpoints and the health of the cluster.

    /// The etcd API that this client uses, or automatic until a call has detected it.
    etcd::protocol protocol() const noexcept { return static_cast<etcd::protocol>(etcd_client_protocol(c())); }

    /// The endpoints in the order in which they are tried.
    result<strings> endpoints() const
    {
        return detail::call<strings>("etcd_client_endpoints", [&](auto... out) { return etcd_client_endpoints(c(), out...); });
    }
    /// Replaces the endpoints. On failure the old ones are kept.
    result<void> set_endpoints(const strings& endpoints) const
    {
        return detail::call<void>(
            "etcd_client_set_endpoints", [&](auto... out) { return etcd_client_set_endpoints(c(), endpoints.get(), out...); },
            endpoints);
    }

    /// Replaces the endpoints with those that the members advertise.
    result<void> sync(const context& context = {}) const
    {
        return detail::call<void>("etcd_client_sync",
                                  [&](auto... out) { return etcd_client_sync(c(), context.get(), out...); });
    }
    future<void> sync_async(const context& context = {}) const
    {
        return detail::begin<void>("etcd_client_sync_async", [&] { return etcd_client_sync_async(c(), context.get()); });
    }

    /// Syncs immediately and then every `interval`, on this thread. Returns only with an error.
    result<void> auto_sync(duration interval, const context& context = {}) const
    {
        return detail::call<void>("etcd_client_auto_sync", [&](auto... out) {
            return etcd_client_auto_sync(c(), context.get(), interval.milliseconds(), out...);
        });
    }
    /// Syncs immediately and then every `interval` on the background thread, and continues after failures.
    result<void> start_auto_sync(duration interval) const
    {
        return detail::call<void>("etcd_client_start_auto_sync", [&](auto... out) {
            return etcd_client_start_auto_sync(c(), interval.milliseconds(), out...);
        });
    }
    result<void> stop_auto_sync() const
    {
        return detail::result_of("etcd_client_stop_auto_sync", etcd_client_stop_auto_sync(c()));
    }

    /// The versions of the responding server and its cluster.
    result<server_version> version(const context& context = {}) const
    {
        return detail::call<server_version>("etcd_client_version",
                                            [&](auto... out) { return etcd_client_version(c(), context.get(), out...); });
    }
    future<server_version> version_async(const context& context = {}) const
    {
        return detail::begin<server_version>("etcd_client_version_async",
                                             [&] { return etcd_client_version_async(c(), context.get()); });
    }

    /// Whether the first member that responds has a leader and can commit.
    result<bool> health(const context& context = {}) const
    {
        return detail::call<bool>("etcd_client_health",
                                  [&](auto... out) { return etcd_client_health(c(), context.get(), nullptr, out...); });
    }
    future<bool> health_async(const context& context = {}) const
    {
        return detail::begin<bool>("etcd_client_health_async",
                                   [&] { return etcd_client_health_async(c(), context.get(), nullptr); });
    }

    /// Like health, for the member at this endpoint, which need not be one of the client's.
    result<bool> health_of(std::string_view endpoint, const context& context = {}) const
    {
        const detail::text url(endpoint, url_has_nul);
        return detail::call<bool>(
            "etcd_client_health", [&](auto... out) { return etcd_client_health(c(), context.get(), url.c_str(), out...); }, url);
    }
    future<bool> health_of_async(std::string_view endpoint, const context& context = {}) const
    {
        const detail::text url(endpoint, url_has_nul);
        return detail::begin<bool>(
            "etcd_client_health_async", [&] { return etcd_client_health_async(c(), context.get(), url.c_str()); }, url);
    }

    /// The server's statistics as JSON. `kind` is "self", "store" or "leader".
    result<std::string> stats(std::string_view kind, const context& context = {}) const
    {
        const detail::text kind_text(kind, kind_has_nul);
        return detail::call<std::string>(
            "etcd_client_stats", [&](auto... out) { return etcd_client_stats(c(), context.get(), kind_text.c_str(), out...); },
            kind_text);
    }
    future<std::string> stats_async(std::string_view kind, const context& context = {}) const
    {
        const detail::text kind_text(kind, kind_has_nul);
        return detail::begin<std::string>(
            "etcd_client_stats_async", [&] { return etcd_client_stats_async(c(), context.get(), kind_text.c_str()); },
            kind_text);
    }

    // Closing.

    /// Ends all calls with status::closed, and waits until they have returned and the library's threads have exited.
    result<void> close() const
    {
        return detail::call<void>("etcd_client_close", [&](auto... out) { return etcd_client_close(c(), 0, out...); });
    }
    /// As above, but waits up to `time` (at least a millisecond), then fails with status::deadline_exceeded.
    result<void> close(duration time) const
    {
        return detail::call<void>("etcd_client_close", [&](auto... out) {
            return etcd_client_close(c(), time.milliseconds() > 1 ? time.milliseconds() : 1, out...);
        });
    }

    /// The C object. (get(key) reads a key.)
    using owner::get;

private:
    etcd_client* c() const noexcept { return owner::get(); }
    static etcd_permission number(permission permission) noexcept { return static_cast<etcd_permission>(permission); }

    static constexpr const char* key_has_nul = "key: it holds a NUL, which cannot be passed on";
    static constexpr const char* dir_has_nul = "dir: it holds a NUL, which cannot be passed on";
    static constexpr const char* url_has_nul = "URL: it holds a NUL, which cannot be passed on";
    static constexpr const char* id_has_nul = "member_id: it holds a NUL, which cannot be passed on";
    static constexpr const char* user_has_nul = "user: it holds a NUL, which cannot be passed on";
    static constexpr const char* password_has_nul = "password: it holds a NUL, which cannot be passed on";
    static constexpr const char* role_has_nul = "role: it holds a NUL, which cannot be passed on";
    static constexpr const char* kind_has_nul = "kind: it holds a NUL, which cannot be passed on";
};

// --- Discovery ---

/// Looks up endpoints in the SRV records of `domain`, using the system's name servers. Without a context, the timeout
/// is 5 seconds.
inline result<strings> discover_srv(std::string_view domain, std::string_view service_name = {},
                                    const context& context = etcd::context())
{
    const detail::text domain_text(domain, "domain: it holds a NUL, which cannot be passed on");
    const detail::text service_text(service_name, "service_name: it holds a NUL, which cannot be passed on");
    return detail::call<strings>(
        "etcd_discover_srv",
        [&](auto... out) { return etcd_discover_srv(context.get(), domain_text.c_str(), service_text.c_str(), out...); },
        domain_text, service_text);
}

/// Like discover_srv, but queries the given name servers, such as "127.0.0.1:5353".
inline result<strings> discover_srv_at(const strings& name_servers, std::string_view domain, std::string_view service_name = {},
                                       const context& context = etcd::context())
{
    const detail::text domain_text(domain, "domain: it holds a NUL, which cannot be passed on");
    const detail::text service_text(service_name, "service_name: it holds a NUL, which cannot be passed on");
    return detail::call<strings>(
        "etcd_discover_srv_at",
        [&](auto... out) {
            return etcd_discover_srv_at(context.get(), name_servers.get(), domain_text.c_str(), service_text.c_str(), out...);
        },
        name_servers, domain_text, service_text);
}

} // namespace ETCD_CLIENT_HPP_NAMESPACE
} // namespace etcd

#if defined(__cpp_lib_ranges)
// Iterators do not refer to their range, so they may outlive it, and a temporary range can start a pipeline:
// node.children() | std::views::...
template <class Access>
inline constexpr bool std::ranges::enable_borrowed_range<etcd::detail::borrowed_range<Access>> = true;
template <class Access>
inline constexpr bool std::ranges::enable_view<etcd::detail::borrowed_range<Access>> = true;
#endif

#undef ETCD_CLIENT_HPP_EXCEPTIONS
#undef ETCD_CLIENT_HPP_NAMESPACE
#undef ETCD_CLIENT_HPP_VISIBLE

#endif // ETCD_CLIENT_HPP
