// etcd_client.hpp - a header-only wrapper of etcd_client.h for C++17 and later. See docs/cpp.md for a guide.
//
// Seven rules
//
//  1. Everything is in the namespace etcd. A function is named after its C function, without etcd_ and the object's
//     name: etcd_kv_get is client.kv().get, etcd_keys_delete is client.remove, etcd_lease_grant is client.lease_grant.
//     The documentation in etcd_client.h also applies here, and is not repeated.
//  2. Owning classes are move-only and free their C object. get() returns the C pointer, release() gives up ownership,
//     and the explicit constructor takes ownership. Only error is copyable: errors are immutable, so copies share one
//     object.
//  3. Functions that can fail return a [[nodiscard]] result<T>. if (result) tests for success; value(), * and -> return
//     the value or throw etcd::exception; error() returns the error. The only other exceptions are std::bad_alloc and
//     those thrown by callbacks. With -fno-exceptions, value() on an error prints it and calls std::terminate. RTTI is
//     not required. A mirror's [], contains and size call value() for you.
//  4. Strings and bytes are std::string_view, and may contain any byte that etcd accepts. A returned view is valid as
//     long as the object it was read from. It is followed by a NUL, so its data() is a C string. Accessors whose result
//     would dangle do not compile on temporaries: store the object in a variable first.
//  5. Times are std::chrono durations of any unit, rounded up to milliseconds. A wait with a negative duration does not
//     wait; settings reject negative durations.
//  6. Options and a context come last and are optional. Options record the first rejected setting, and the call that
//     receives them returns that error. No context, or etcd::context(), means the client's request timeout, or no limit
//     where a call waits for a change or a lock.
//  7. A callback is any callable, and may be move-only. It is destroyed once, after its last call. If it throws inside
//     queue::poll, poll rethrows the exception. Anywhere else std::terminate is called, as in a std::thread.
//     The exception of a hook is only reported, and that of a job, an update or a transact reaches the caller.
//
// This header is not part of the ABI: each program compiles its own copy of it. It is joined from the files in
// bindings/cpp/src: change those, and run `make generate`.

#ifndef ETCD_CLIENT_HPP
#define ETCD_CLIENT_HPP

#if !(defined(_MSVC_LANG) ? _MSVC_LANG >= 201703L : __cplusplus >= 201703L)
#error "etcd_client.hpp needs C++17: compile with -std=c++17 or later."
#endif

#include <etcd_client.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <exception>
#include <initializer_list>
#include <iosfwd>
#include <iterator>
#include <memory>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>
#include <vector>
#if __cplusplus > 201703L && __has_include(<ranges>)
#include <ranges>
#endif
#if (__cplusplus > 201703L || (defined(_MSVC_LANG) && _MSVC_LANG > 201703L)) && __has_include(<span>)
#include <span>
#endif
#if defined(__cpp_impl_coroutine) && __has_include(<coroutine>)
#include <coroutine>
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

// Two arguments: the name of a C function, for errors, and the function.
#define ETCD_CLIENT_HPP_NAMED(function) #function, function

namespace etcd {
// Separate symbol names let one program mix files compiled with and without exceptions.
inline namespace ETCD_CLIENT_HPP_NAMESPACE {

// --- The enumerations, generated from etcd_client.h by `make generate`. Do not edit them. ---
// ETCD_ERR_CANCELED is status::canceled, and so on. Errors and logs of this header use language::cpp.
// A later library may return other values, which are passed through.

/// Whether a write was applied. See etcd_outcome.
enum class outcome : etcd_outcome {
    not_applied = ETCD_NOT_APPLIED,
    maybe_applied = ETCD_MAYBE_APPLIED,
    applied = ETCD_APPLIED,
};

/// The language or command whose user reads a message. See etcd_language.
enum class language : etcd_language {
    c = ETCD_LANGUAGE_C,
    cpp = ETCD_LANGUAGE_CPP,
    go = ETCD_LANGUAGE_GO,
    python = ETCD_LANGUAGE_PYTHON,
    ruby = ETCD_LANGUAGE_RUBY,
    etcdc = ETCD_LANGUAGE_ETCDC,
};

/// How a client chooses its pinned endpoint, the one that calls try first. See etcd_selection_mode.
enum class selection_mode : etcd_selection_mode {
    random = ETCD_SELECT_RANDOM,
    leader = ETCD_SELECT_LEADER,
    nearest = ETCD_SELECT_NEAREST,
    balanced = ETCD_SELECT_BALANCED,
};

/// The etcd API that a client uses. See etcd_protocol.
enum class protocol : etcd_protocol {
    automatic = ETCD_PROTOCOL_AUTO,
    v2 = ETCD_PROTOCOL_V2,
    v3 = ETCD_PROTOCOL_V3,
};

/// A field of a key-value, to sort by or to compare. See etcd_kv_field.
enum class kv_field : etcd_kv_field {
    key = ETCD_KV_KEY,
    version = ETCD_KV_VERSION,
    create_revision = ETCD_KV_CREATE_REVISION,
    mod_revision = ETCD_KV_MOD_REVISION,
    value = ETCD_KV_VALUE,
    lease = ETCD_KV_LEASE,
};

/// How a field in the store must relate to the operand of a comparison. See etcd_compare.
enum class compare : etcd_compare {
    equal = ETCD_EQUAL,
    greater = ETCD_GREATER,
    less = ETCD_LESS,
    not_equal = ETCD_NOT_EQUAL,
};

/// A kind of change to a key in etcd v3. See etcd_event_type.
enum class event_type : etcd_event_type {
    put = ETCD_EVENT_PUT,
    remove = ETCD_EVENT_DELETE,
};

/// The operation that a response or event describes. See etcd_action.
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

/// Whether a key must exist before it is set. See etcd_prev_exist.
enum class prev_exist : etcd_prev_exist {
    ignore = ETCD_PREV_IGNORE,
    exist = ETCD_PREV_EXIST,
    no_exist = ETCD_PREV_NO_EXIST,
};

/// A log level. See etcd_log_level.
enum class log_level : etcd_log_level {
    error = ETCD_LOG_ERROR,
    warn = ETCD_LOG_WARN,
    info = ETCD_LOG_INFO,
    debug = ETCD_LOG_DEBUG,
};

/// The permission to grant or revoke. See etcd_permission.
enum class permission : etcd_permission {
    read = ETCD_READ,
    write = ETCD_WRITE,
    read_write = ETCD_READ_WRITE,
};

/// A kind of alarm that a member of etcd v3 can raise. See etcd_alarm_type.
enum class alarm_type : etcd_alarm_type {
    none = ETCD_ALARM_NONE,
    no_space = ETCD_ALARM_NOSPACE,
    corrupt = ETCD_ALARM_CORRUPT,
};

/// A step of a downgrade. See etcd_downgrade_action.
enum class downgrade_action : etcd_downgrade_action {
    validate = ETCD_DOWNGRADE_VALIDATE,
    enable = ETCD_DOWNGRADE_ENABLE,
    cancel = ETCD_DOWNGRADE_CANCEL,
};

/// The result of a call. See etcd_status.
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
    condition = ETCD_ERR_CONDITION,
    locked = ETCD_ERR_LOCKED,
    lease_lost = ETCD_ERR_LEASE_LOST,
    no_memory = ETCD_ERR_NO_MEMORY,
    panic = ETCD_ERR_PANIC,
    internal = ETCD_ERR_INTERNAL,
};

/// etcd's own error codes: from 1000 on, those of v3. ETCD_API_KEY_NOT_FOUND is api_code::key_not_found, and so on.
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
    empty_key = ETCD_API_EMPTY_KEY,
    key_missing = ETCD_API_KEY_MISSING,
    value_provided = ETCD_API_VALUE_PROVIDED,
    lease_provided = ETCD_API_LEASE_PROVIDED,
    too_many_ops = ETCD_API_TOO_MANY_OPS,
    duplicate_key = ETCD_API_DUPLICATE_KEY,
    invalid_client_api_version = ETCD_API_INVALID_CLIENT_API_VERSION,
    invalid_sort_option = ETCD_API_INVALID_SORT_OPTION,
    member_bad_urls = ETCD_API_MEMBER_BAD_URLS,
    request_too_large = ETCD_API_REQUEST_TOO_LARGE,
    user_empty = ETCD_API_USER_EMPTY,
    role_empty = ETCD_API_ROLE_EMPTY,
    auth_failed = ETCD_API_AUTH_FAILED,
    permission_not_given = ETCD_API_PERMISSION_NOT_GIVEN,
    invalid_auth_management = ETCD_API_INVALID_AUTH_MANAGEMENT,
    auth_old_revision = ETCD_API_AUTH_OLD_REVISION,
    downgrade_version_format = ETCD_API_DOWNGRADE_VERSION_FORMAT,
    downgrade_target_version = ETCD_API_DOWNGRADE_TARGET_VERSION,
    compacted = ETCD_API_COMPACTED,
    future_revision = ETCD_API_FUTURE_REVISION,
    lease_ttl_too_large = ETCD_API_LEASE_TTL_TOO_LARGE,
    no_space = ETCD_API_NO_SPACE,
    too_many_requests = ETCD_API_TOO_MANY_REQUESTS,
    lease_not_found = ETCD_API_LEASE_NOT_FOUND,
    member_not_found = ETCD_API_MEMBER_NOT_FOUND,
    lease_exists = ETCD_API_LEASE_EXISTS,
    member_exists = ETCD_API_MEMBER_EXISTS,
    peer_url_exists = ETCD_API_PEER_URL_EXISTS,
    member_not_enough_started = ETCD_API_MEMBER_NOT_ENOUGH_STARTED,
    member_not_learner = ETCD_API_MEMBER_NOT_LEARNER,
    learner_not_ready = ETCD_API_LEARNER_NOT_READY,
    too_many_learners = ETCD_API_TOO_MANY_LEARNERS,
    cluster_id_mismatch = ETCD_API_CLUSTER_ID_MISMATCH,
    root_user_missing = ETCD_API_ROOT_USER_MISSING,
    root_role_missing = ETCD_API_ROOT_ROLE_MISSING,
    user_exists = ETCD_API_USER_EXISTS,
    user_not_found = ETCD_API_USER_NOT_FOUND,
    role_exists = ETCD_API_ROLE_EXISTS,
    role_not_found = ETCD_API_ROLE_NOT_FOUND,
    role_not_granted = ETCD_API_ROLE_NOT_GRANTED,
    permission_not_granted = ETCD_API_PERMISSION_NOT_GRANTED,
    auth_not_enabled = ETCD_API_AUTH_NOT_ENABLED,
    not_leader = ETCD_API_NOT_LEADER,
    not_capable = ETCD_API_NOT_CAPABLE,
    not_supported_for_learner = ETCD_API_NOT_SUPPORTED_FOR_LEARNER,
    bad_leader_transferee = ETCD_API_BAD_LEADER_TRANSFEREE,
    cluster_version_unavailable = ETCD_API_CLUSTER_VERSION_UNAVAILABLE,
    downgrade_in_process = ETCD_API_DOWNGRADE_IN_PROCESS,
    no_inflight_downgrade = ETCD_API_NO_INFLIGHT_DOWNGRADE,
    permission_denied = ETCD_API_PERMISSION_DENIED,
    invalid_auth_token = ETCD_API_INVALID_AUTH_TOKEN,
    corrupt = ETCD_API_CORRUPT,
    unhealthy_cluster = ETCD_API_UNHEALTHY_CLUSTER,
};

} // namespace ETCD_CLIENT_HPP_NAMESPACE
} // namespace etcd

// It must precede the first conversion of a status.
template <>
struct std::is_error_code_enum<etcd::status> : std::true_type {};

namespace etcd {
inline namespace ETCD_CLIENT_HPP_NAMESPACE {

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
    void operator()(etcd_alarms* object) const noexcept { etcd_alarms_free(object); }
    void operator()(etcd_client* object) const noexcept { etcd_client_free(object); }
    void operator()(etcd_config* object) const noexcept { etcd_config_free(object); }
    void operator()(etcd_context* object) const noexcept { etcd_context_free(object); }
    void operator()(etcd_create_in_order_options* object) const noexcept { etcd_create_in_order_options_free(object); }
    void operator()(etcd_delete_options* object) const noexcept { etcd_delete_options_free(object); }
    void operator()(etcd_error* object) const noexcept { etcd_error_free(object); }
    void operator()(etcd_future* object) const noexcept { etcd_future_free(object); }
    void operator()(etcd_get_options* object) const noexcept { etcd_get_options_free(object); }
    void operator()(etcd_kv_delete_options* object) const noexcept { etcd_kv_delete_options_free(object); }
    void operator()(etcd_kv_events* object) const noexcept { etcd_kv_events_free(object); }
    void operator()(etcd_kv_get_options* object) const noexcept { etcd_kv_get_options_free(object); }
    void operator()(etcd_kv_put_options* object) const noexcept { etcd_kv_put_options_free(object); }
    void operator()(etcd_kv_response* object) const noexcept { etcd_kv_response_free(object); }
    void operator()(etcd_kv_scan* object) const noexcept { etcd_kv_scan_free(object); }
    void operator()(etcd_kv_stm* object) const noexcept { etcd_kv_stm_free(object); }
    void operator()(etcd_kv_txn* object) const noexcept { etcd_kv_txn_free(object); }
    void operator()(etcd_kv_watcher* object) const noexcept { etcd_kv_watcher_free(object); }
    void operator()(etcd_kv_watcher_options* object) const noexcept { etcd_kv_watcher_options_free(object); }
    void operator()(etcd_lease_info* object) const noexcept { etcd_lease_info_free(object); }
    void operator()(etcd_leases* object) const noexcept { etcd_leases_free(object); }
    void operator()(etcd_member_status* object) const noexcept { etcd_member_status_free(object); }
    void operator()(etcd_members* object) const noexcept { etcd_members_free(object); }
    void operator()(etcd_mirror* object) const noexcept { etcd_mirror_free(object); }
    void operator()(etcd_ranges* object) const noexcept { etcd_ranges_free(object); }
    void operator()(etcd_registration* object) const noexcept { etcd_registration_free(object); }
    void operator()(etcd_response* object) const noexcept { etcd_response_free(object); }
    void operator()(etcd_server_version* object) const noexcept { etcd_server_version_free(object); }
    void operator()(etcd_session* object) const noexcept { etcd_session_free(object); }
    void operator()(etcd_set_options* object) const noexcept { etcd_set_options_free(object); }
    void operator()(etcd_strings* object) const noexcept { etcd_strings_free(object); }
    void operator()(etcd_watcher* object) const noexcept { etcd_watcher_free(object); }
    void operator()(etcd_watcher_options* object) const noexcept { etcd_watcher_options_free(object); }
    void operator()(char* text) const noexcept { etcd_string_free(text); }
    inline void operator()(etcd_lock* object) const noexcept;
    inline void operator()(etcd_queue* object) const noexcept;
};

/// The base of every owning class: a C pointer that the destructor frees. A std::unique_ptr of each type would slow
/// down the compilation of every program.
template <class Type>
class owner {
public:
    using c_type = Type;

    /// Returns the C object and keeps ownership. NULL after a move or a release.
    Type* get() const noexcept { return pointer_; }

    /// Transfers ownership of the C object to the caller.
    [[nodiscard]] Type* release() noexcept { return std::exchange(pointer_, nullptr); }

protected:
    owner() noexcept = default;
    explicit owner(Type* pointer) noexcept : pointer_(pointer) {}
    owner(owner&& other) noexcept : pointer_(other.release()) {}
    owner& operator=(owner&& other) noexcept
    {
        adopt(other.release());
        return *this;
    }
    ~owner() { adopt(nullptr); }

    void adopt(Type* pointer) noexcept
    {
        Type* const old = std::exchange(pointer_, pointer);
        if (old != nullptr) freer()(old);
    }

private:
    Type* pointer_ = nullptr;
};

/// Stands for a throw where there are no exceptions, since std::terminate alone gives no reason.
[[noreturn]] inline void terminate_with(const char* what, const char* why) noexcept
{
    std::fprintf(stderr, "etcd: %s: %s\n", what, why);
    std::terminate();
}

/// Handles a failed allocation in the C library like any other failed allocation in C++.
template <class Type>
Type* allocated(Type* pointer)
{
    if (pointer == nullptr) {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        throw std::bad_alloc();
#else
        terminate_with("an object could not be created", "out of memory");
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

/// Calls an accessor that returns bytes, and their number through its last parameter.
template <class Accessor, class... Arguments>
std::string_view read_bytes(Accessor* accessor, Arguments... arguments) noexcept
{
    std::size_t length = 0;
    const char* const data = accessor(arguments..., &length);
    return view_of(data, length);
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

/// A text that is passed as NULL if it is empty.
class optional_text : public text {
public:
    using text::text;

    const char* c_str() const noexcept { return *text::c_str() == '\0' ? nullptr : text::c_str(); }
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

/// A range over a C collection that it owns.
template <class Access>
class owned_range : public owner<typename Access::parent>, public indexed<owned_range<Access>, Access> {
public:
    explicit owned_range(typename Access::parent* adopted) noexcept : owner<typename Access::parent>(adopted) {}

    /// The element at the index. Past the end it is empty: "", 0 or absent.
    typename Access::element operator[](std::size_t index) const& noexcept { return Access::at(this->get(), index); }
    typename Access::element operator[](std::size_t index) const&& = delete;
    typename Access::element front() const& noexcept { return (*this)[0]; }
    typename Access::element front() const&& = delete;
};

struct strings_access {
    using parent = etcd_strings;
    using element = std::string_view;
    static std::size_t size(const parent* strings) noexcept { return etcd_strings_len(strings); }
    static element at(const parent* strings, std::size_t index) noexcept { return view_of(etcd_strings_get(strings, index)); }
};

} // namespace detail

/// A key of etcd v3 with its value, borrowed from a response, a batch or an error. An absent one converts to false and
/// returns "" and 0.
class key_value {
public:
    explicit key_value(const etcd_kv* borrowed) noexcept : kv_(borrowed) {}

    const etcd_kv* get() const noexcept { return kv_; }
    explicit operator bool() const noexcept { return kv_ != nullptr; }

    std::string_view key() const noexcept { return detail::read_bytes(etcd_kv_key, kv_); }
    std::string_view value() const noexcept { return detail::read_bytes(etcd_kv_value, kv_); }
#if defined(__cpp_lib_span)
    std::span<const std::byte> value_bytes() const noexcept
    {
        const std::string_view all = value();
        return {reinterpret_cast<const std::byte*>(all.data()), all.size()};
    }
#endif
    /// The number of puts since the key was created.
    std::int64_t version() const noexcept { return etcd_kv_version(kv_); }
    /// The revision that created the key.
    std::int64_t create_revision() const noexcept { return etcd_kv_create_revision(kv_); }
    /// The revision of the last change. prev_revision is compared with it.
    std::int64_t mod_revision() const noexcept { return etcd_kv_mod_revision(kv_); }
    /// The id of the key's lease, or 0.
    std::int64_t lease() const noexcept { return etcd_kv_lease(kv_); }

    /// For auto [key, value]. Only argument-dependent lookup finds it, so it hides no other `get`.
    template <std::size_t Index>
    friend std::string_view get(const key_value& pair) noexcept
    {
        static_assert(Index < 2, "a key_value has a key and a value");
        return Index == 0 ? pair.key() : pair.value();
    }

private:
    const etcd_kv* kv_;
};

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
    /// Whether ttl() and expiration() are a guess, which happens only over v3. Do not write such a TTL back, or plan a
    /// renewal by it, but read the key again.
    bool ttl_is_guessed() const noexcept { return etcd_node_ttl_is_guessed(node_); }
    /// The expiration time by the server's clock, clamped to the latest representable time. Empty if the node has no
    /// TTL.
    std::optional<std::chrono::system_clock::time_point> expiration() const noexcept
    {
        using clock = std::chrono::system_clock;
        std::int64_t seconds = 0;
        std::int32_t nanoseconds = 0;
        if (!etcd_node_expiration(node_, &seconds, &nanoseconds)) return std::nullopt;
        // The parentheses keep the macros min and max of <windows.h> from expanding.
        constexpr auto latest = std::chrono::duration_cast<std::chrono::seconds>((clock::duration::max)()).count() - 1;
        if (seconds > latest) return (clock::time_point::max)();
        if (seconds < -latest) return (clock::time_point::min)();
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
    bool is_learner() const noexcept { return etcd_member_is_learner(member_); }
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

// --- Options: pass them as temporaries, or reuse them for many calls ---

namespace detail {

inline void make(etcd_get_options*& options) { options = allocated(etcd_get_options_new()); }
inline void make(etcd_set_options*& options) { options = allocated(etcd_set_options_new()); }
inline void make(etcd_delete_options*& options) { options = allocated(etcd_delete_options_new()); }
inline void make(etcd_create_in_order_options*& options) { options = allocated(etcd_create_in_order_options_new()); }
inline void make(etcd_watcher_options*& options) { options = allocated(etcd_watcher_options_new()); }
inline void make(etcd_kv_get_options*& options) { options = etcd_kv_get_options_new(); }
inline void make(etcd_kv_put_options*& options) { options = etcd_kv_put_options_new(); }
inline void make(etcd_kv_delete_options*& options) { options = etcd_kv_delete_options_new(); }
inline void make(etcd_kv_watcher_options*& options) { options = etcd_kv_watcher_options_new(); }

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
    void note_invalid(const char* call, const char* if_invalid, etcd_status status) noexcept
    {
        note(call, status, status == ETCD_ERR_INVALID_ARGUMENT ? if_invalid : nullptr);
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

namespace detail {

// The setters of the keys API return a status without a reason.
inline constexpr const char* empty_prev_value = "prev_value(): is empty, and etcd cannot compare with an empty value";
inline constexpr const char* zero_prev_index = "prev_index(): is 0, which no key has; to set a key that must not exist, use prev_exist()";
inline constexpr const char* bad_ttl = "ttl(): must be positive and at most 200 years; leave it out for a key that stays";
inline constexpr const char* bad_idle_timeout = "idle_timeout(): must not be negative; 0 turns it off";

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

    /// Over v3, saves a request for each key with a TTL. Such a node then has none, and ttl_is_guessed().
    get_options& no_ttls(bool on = true) &
    {
        note("etcd_get_options_set_no_ttls", etcd_get_options_set_no_ttls(made(), detail::flag(on)));
        return *this;
    }
    get_options&& no_ttls(bool on = true) && { return std::move(no_ttls(on)); }

    /// Overrides config::quorum_reads. With false, one member answers from its own copy, which can be old.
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
        note_invalid("etcd_set_options_set_prev_value", detail::empty_prev_value,
                     etcd_set_options_set_prev_value(made(), value.data(), value.size()));
        return *this;
    }
    set_options&& prev_value(std::string_view value) && { return std::move(prev_value(value)); }

    /// Sets the key only if it was last modified at this index (compare-and-swap). 0 is refused.
    set_options& prev_index(std::uint64_t index) &
    {
        if (index == 0) note("etcd_set_options_set_prev_index", ETCD_ERR_INVALID_ARGUMENT, detail::zero_prev_index);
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
        note_invalid("etcd_set_options_set_ttl_ms", detail::bad_ttl,
                     etcd_set_options_set_ttl_ms(made(), time.milliseconds()));
        return *this;
    }
    set_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Overrides config::resend_sets: whether an unconditional set may be applied twice.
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
        note_invalid("etcd_delete_options_set_prev_value", detail::empty_prev_value,
                     etcd_delete_options_set_prev_value(made(), value.data(), value.size()));
        return *this;
    }
    delete_options&& prev_value(std::string_view value) && { return std::move(prev_value(value)); }

    /// Deletes the key only if it was last modified at this index (compare-and-delete). 0 is refused.
    delete_options& prev_index(std::uint64_t index) &
    {
        if (index == 0) note("etcd_delete_options_set_prev_index", ETCD_ERR_INVALID_ARGUMENT, detail::zero_prev_index);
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
        note_invalid("etcd_create_in_order_options_set_ttl_ms", detail::bad_ttl,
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
        note_invalid("etcd_watcher_options_set_idle_timeout_ms", detail::bad_idle_timeout,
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

/// Returns the C callback for `function`, or null if it is empty, which the C API then rejects. Call it in a
/// statement before the one that moves `function`: arguments are evaluated in any order.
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

/// A callback on its way to another thread. The library orders the two threads, but a program's thread sanitizer cannot
/// see into it.
template <class Function>
class handed_over {
public:
    template <class Given>
    handed_over(std::in_place_t, Given&& given) : function_(std::forward<Given>(given))
    {
        is_complete_.store(true, std::memory_order_release);
    }
    ~handed_over() { static_cast<void>(take_over()); }

    Function& take_over() noexcept
    {
        static_cast<void>(is_complete_.load(std::memory_order_acquire));
        return function_;
    }

private:
    Function function_;
    std::atomic<bool> is_complete_{false};
};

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
            auto* const polled = const_cast<etcd_queue*>(running.queue);
            const int count = all == 0 ? etcd_queue_poll(polled, milliseconds, 1) : etcd_queue_run_pending(polled, 1);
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

    /// ok while active, canceled, deadline_exceeded or lease_lost after it has ended, and forked in a child process.
    etcd::status status() const noexcept
    {
        return get() == nullptr ? etcd::status::ok : etcd::status(etcd_context_status(get()));
    }

    /// Waits indefinitely for the context to end.
    result<void> wait() const { return detail::result_of("etcd_context_wait", etcd_context_wait(get(), -1)); }
    /// Waits up to `time`, then fails with status::not_ready. `while (!context.wait_for(1s))` runs once a second.
    result<void> wait_for(duration time) const
    {
        return detail::result_of("etcd_context_wait", etcd_context_wait(get(),
                                 time.milliseconds() > 0 ? time.milliseconds() : 0));
    }

    /// Calls `receive(etcd::error_view reason)` once when the context ends, inside queue::poll on `queue`. Destroying
    /// the context before that removes the callback.
    template <class Receive>
    result<void> on_end(const queue& queue, Receive&& receive) const&
    {
        return register_callback(queue.get(), std::forward<Receive>(receive));
    }
    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> on_end(Receive&& receive) const&
    {
        return register_callback(nullptr, std::forward<Receive>(receive));
    }
    template <class... Arguments>
    result<void> on_end(Arguments&&...) const&& = delete;

private:
    template <class Receive>
    result<void> register_callback(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, error_view>, "a context's callback takes an etcd::error_view");
        const auto callback = detail::call_of(receive, pass_reason<function>);
        auto* const kept = new function(std::forward<Receive>(receive));
        return detail::result_of("etcd_context_on_end", etcd_context_on_end(get(), queue, callback, kept,
                                 detail::drop<function>));
    }

    template <class Function>
    static void pass_reason(void* function, const etcd_error* reason) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(error_view(reason)); });
    }

    // Subtracting from a clock's earliest time point would overflow.
    template <class Clock, class Unit>
    static duration remaining(std::chrono::time_point<Clock, Unit> deadline)
    {
        const auto now = Clock::now();
        if (deadline <= now) return std::chrono::milliseconds(0);
        return deadline - now;
    }
};

// --- The dialer ---

/// The connection that config::dialer is to open.
struct dial_request {
    /// A name, an address without brackets, or the path of a unix socket.
    std::string host;
    /// -1 for a unix socket.
    int port = -1;
    /// Whether the endpoint is https or unixs.
    bool tls = false;
    /// "h2" or "http/1.1". A dialer that does TLS offers only this by ALPN.
    std::string protocol;
};

/// What config::dialer returns: `{socket}`, `{socket, true}` if it has done TLS, or `{-1, false, "the reason"}`.
struct dial_result {
    /// A connected stream socket, which the library then owns, or -1.
    std::int64_t socket = -1;
    /// Whether the application has verified the server, and encrypts what passes the socket.
    bool did_tls = false;
    /// Why there is no socket. It becomes part of the endpoint's error, which has status::connect.
    std::string message = {};
};

namespace detail {

/// An exception must not unwind into C, so it becomes the dialer's message.
template <class Function>
std::int64_t pass_dial(void* function, const etcd_context* wanted, const char* host, std::int32_t port, bool tls,
                       const char* alpn, bool* did_tls, char* message, std::size_t message_size) noexcept
{
    const auto dial = [&] {
        const dial_request request{host, port, tls, alpn};
        const context child(allocated(etcd_context_new(wanted)));
        const dial_result dialed = (*static_cast<Function*>(function))(request, child);
        *did_tls = dialed.did_tls;
        (void)std::snprintf(message, message_size, "%s", dialed.message.c_str());
        return dialed.socket;
    };
#if ETCD_CLIENT_HPP_EXCEPTIONS
    try {
        return dial();
    } catch (const std::exception& thrown) {
        (void)std::snprintf(message, message_size, "%s", thrown.what());
    } catch (...) {
        (void)std::snprintf(message, message_size, "it threw something that is not a std::exception");
    }
    return -1;
#else
    return dial();
#endif
}

} // namespace detail

// --- Configuration ---

namespace detail {

/// Selects an overload for a pointer that may be NULL. With a `const char*`, a class that converts to both would be ambiguous.
template <class Text>
using if_c_string = std::enable_if_t<std::is_scalar_v<Text> && std::is_convertible_v<Text, const char*>, int>;

} // namespace detail

class client;

/// A client configuration. It records the first rejected setting, and client::make returns that error.
class config : public detail::options<etcd_config> {
public:
    config() : options(detail::allocated(etcd_config_new())) {}
    explicit config(etcd_config* adopted) noexcept : options(adopted) {}

    /// Creates a configuration from etcdctl's variables and ETCD_ENDPOINTS (etcd_config_read_env). Setters that follow
    /// replace what was read, but add_endpoint and add_ca_file add to it. Each of `flags`, such as "--endpoints=URL",
    /// replaces its variable. Blocks only to look up ETCDCTL_DISCOVERY_SRV. The error of client::make names a bad variable.
    static config from_env(const strings& flags = {})
    {
        config read;
        read.refuse("etcd_config_read_env", flags.refused());
        etcd_error* reason = nullptr;
        const etcd_status status = etcd_config_read_env(read.get(), flags.get(), &reason);
        read.noted("etcd_config_read_env", status, reason);
        return read;
    }

    /// Takes what was not set so far from those variables (etcd_config_fill_from_env). Call it after the setters.
    config& fill_from_env() &
    {
        etcd_error* reason = nullptr;
        const etcd_status status = etcd_config_fill_from_env(get(), nullptr, &reason);
        return noted("etcd_config_fill_from_env", status, reason);
    }
    config&& fill_from_env() && { return std::move(fill_from_env()); }

    /// Sets a setting by its name, from text, as a configuration file has it: "request_timeout" and "3s" (etcd_config_set).
    config& set(std::string_view name, std::string_view value) &
    {
        const detail::text c_name(name, has_nul);
        if (c_name.refused().status != ETCD_OK) return refuse("etcd_config_set", c_name.refused());
        return set_as("etcd_config_set", c_name.c_str(), value);
    }
    config&& set(std::string_view name, std::string_view value) && { return std::move(set(name, value)); }

    /// The names that `set` takes.
    static result<strings> names() { return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_config_names)); }

    /// The settings that a client would have, as lines of "name = value", with defaults and without secrets.
    result<std::string> describe() const
    {
        if (reason_.status() != etcd::status::ok) return reason_;
        char* lines = nullptr;
        const auto described = detail::call<void>(
            "etcd_config_describe", [&](auto... out) { return etcd_config_describe(get(), &lines, out...); }, *this);
        if (!described) return described.error();
        const std::unique_ptr<char, detail::freer> owned(lines);
        return std::string(lines);
    }

    // Generated from src/client/settings/table.rs by `make generate`. Do not edit.

    /// A call that no endpoint has accepted tries again until its deadline. Otherwise it fails when each endpoint has failed
    /// once. Default: false.
    config& wait_for_ready(bool on = true) &
    {
        return set_as("etcd_config_set_wait_for_ready", "wait_for_ready", on ? "true" : "false");
    }
    config&& wait_for_ready(bool on = true) && { return std::move(wait_for_ready(on)); }

    /// The HTTP proxy for all endpoints. Default: from HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY.
    config& proxy(std::string_view text) &
    {
        return set_as("etcd_config_set_proxy", "proxy", text);
    }
    config&& proxy(std::string_view text) && { return std::move(proxy(text)); }

    /// Headers for every request to an endpoint, as a proxy may need, also authorization and host. Each value adds to the
    /// earlier ones, and an empty one removes all. Default: none.
    config& headers(std::string_view text) &
    {
        return set_as("etcd_config_set", "headers", text);
    }
    config&& headers(std::string_view text) && { return std::move(headers(text)); }

    /// How many redirects to follow at each endpoint. Default: 10.
    config& max_redirects(std::int64_t number) &
    {
        return set_as("etcd_config_set_max_redirects", "max_redirects", std::to_string(number));
    }
    config&& max_redirects(std::int64_t number) && { return std::move(max_redirects(number)); }

    /// The limit of a call that has no context or timeout of its own. Default: 5s.
    config& request_timeout(duration time) &
    {
        return set_as("etcd_config_set_request_timeout_ms", "request_timeout", std::to_string(time.milliseconds()) + "ms");
    }
    config&& request_timeout(duration time) && { return std::move(request_timeout(time)); }

    /// The limit for one connection, including DNS, the proxy and TLS. Default: 30s.
    config& connect_timeout(duration time) &
    {
        return set_as("etcd_config_set_connect_timeout_ms", "connect_timeout", std::to_string(time.milliseconds()) + "ms");
    }
    config&& connect_timeout(duration time) && { return std::move(connect_timeout(time)); }

    /// The limit for one attempt at one endpoint, until the response begins. Default: 0.
    config& header_timeout(duration time) &
    {
        return set_as("etcd_config_set_header_timeout_ms", "header_timeout", std::to_string(time.milliseconds()) + "ms");
    }
    config&& header_timeout(duration time) && { return std::move(header_timeout(time)); }

    /// The limit of one response or watch event. Default: 256MiB.
    config& max_response_bytes(std::int64_t number) &
    {
        return set_as("etcd_config_set_max_response_bytes", "max_response_bytes", std::to_string(number));
    }
    config&& max_response_bytes(std::int64_t number) && { return std::move(max_response_bytes(number)); }

    /// A PEM file with the CAs to trust, which is reloaded when it changes. Each value adds to the earlier ones. Default: none.
    config& add_ca_file(std::string_view path) &
    {
        return set_nonempty("etcd_config_add_ca_file", "ca_file", path);
    }
    config&& add_ca_file(std::string_view path) && { return std::move(add_ca_file(path)); }

    /// The CAs to trust. Each value adds to the earlier ones. Default: none.
    config& add_ca_pem(std::string_view pem) &
    {
        return set_nonempty("etcd_config_add_ca_pem", "ca_pem", pem);
    }
    config&& add_ca_pem(std::string_view pem) && { return std::move(add_ca_pem(pem)); }

    /// Whether the system's CAs are trusted. Default: true, unless a CA is given.
    config& system_roots(bool on = true) &
    {
        return set_as("etcd_config_set_system_roots", "system_roots", on ? "true" : "false");
    }
    config&& system_roots(bool on = true) && { return std::move(system_roots(on)); }

    /// The password of a key that is encrypted in PKCS#8. Default: none.
    config& key_password(std::string_view text) &
    {
        return set_as("etcd_config_set", "key_password", text);
    }
    config&& key_password(std::string_view text) && { return std::move(key_password(text)); }

    /// The name that a server's certificate must have. Default: the endpoint's host.
    config& server_name(std::string_view text) &
    {
        return set_as("etcd_config_set_server_name", "server_name", text);
    }
    config&& server_name(std::string_view text) && { return std::move(server_name(text)); }

    /// Accepts any server certificate. Use it only for tests. Default: false.
    config& insecure_skip_verify(bool on = true) &
    {
        return set_as("etcd_config_set_insecure_skip_verify", "insecure_skip_verify", on ? "true" : "false");
    }
    config&& insecure_skip_verify(bool on = true) && { return std::move(insecure_skip_verify(on)); }

    /// A prefix for all keys, including those of mirrors, locks and registrations. No separator is added. Default: none.
    config& key_namespace(std::string_view bytes) &
    {
        return set_as("etcd_config_set_namespace", "namespace", bytes);
    }
    config&& key_namespace(std::string_view bytes) && { return std::move(key_namespace(bytes)); }

    /// Turns receipts on, and stores them below this key prefix. The client can then retry a write without applying it twice.
    /// Default: none.
    config& receipts(std::string_view bytes) &
    {
        return set_nonempty("etcd_config_set_receipts", "receipts", bytes);
    }
    config&& receipts(std::string_view bytes) && { return std::move(receipts(bytes)); }

    /// Concurrent gets of single keys share a request. Their results are the same, but etcd counts transactions. Default: true.
    config& batch_reads(bool on = true) &
    {
        return set_as("etcd_config_set", "batch_reads", on ? "true" : "false");
    }
    config&& batch_reads(bool on = true) && { return std::move(batch_reads(on)); }

    /// Concurrent puts and deletes of single keys without a condition share a request, and then also a revision. Default:
    /// false.
    config& batch_writes(bool on = true) &
    {
        return set_as("etcd_config_set", "batch_writes", on ? "true" : "false");
    }
    config&& batch_writes(bool on = true) && { return std::move(batch_writes(on)); }

    /// Concurrent conditional writes and small transactions on different keys share a request, and then also a revision.
    /// Default: false.
    config& batch_transactions(bool on = true) &
    {
        return set_as("etcd_config_set", "batch_transactions", on ? "true" : "false");
    }
    config&& batch_transactions(bool on = true) && { return std::move(batch_transactions(on)); }

    /// Concurrent updates of one key build on each other and share a commit. Watchers miss the values in between. Default:
    /// false.
    config& combine_updates(bool on = true) &
    {
        return set_as("etcd_config_set", "combine_updates", on ? "true" : "false");
    }
    config&& combine_updates(bool on = true) && { return std::move(combine_updates(on)); }

    /// How stale a connected mirror may be. A higher age costs etcd fewer requests. Default: 5s.
    config& max_mirror_age(duration time) &
    {
        return set_as("etcd_config_set_max_mirror_age_ms", "max_mirror_age", std::to_string(time.milliseconds()) + "ms");
    }
    config&& max_mirror_age(duration time) && { return std::move(max_mirror_age(time)); }

    /// The library that carries requests over v2. hyper takes less processor time. Default: reqwest.
    config& v2_transport(std::string_view text) &
    {
        return set_as("etcd_config_set", "v2_transport", text);
    }
    config&& v2_transport(std::string_view text) && { return std::move(v2_transport(text)); }

    /// The prefix below which the keys are stored over v3. Default: none.
    config& v3_root(std::string_view prefix) &
    {
        return set_as("etcd_config_set_v3_root", "v3_root", prefix);
    }
    config&& v3_root(std::string_view prefix) && { return std::move(v3_root(prefix)); }

    /// The URL path before every key over v2. Default: /v2/keys.
    config& keys_prefix(std::string_view prefix) &
    {
        return set_as("etcd_config_set_keys_prefix", "keys_prefix", prefix);
    }
    config&& keys_prefix(std::string_view prefix) && { return std::move(keys_prefix(prefix)); }

    /// Over v3, a watcher reports a new key as set, and not as create. Default: false.
    config& new_keys_as_set(bool on = true) &
    {
        return set_as("etcd_config_set_new_keys_as_set", "new_keys_as_set", on ? "true" : "false");
    }
    config&& new_keys_as_set(bool on = true) && { return std::move(new_keys_as_set(on)); }

    /// A get sees every acknowledged write. Otherwise a member answers from its own copy, which can be old. Default: true.
    config& quorum_reads(bool on = true) &
    {
        return set_as("etcd_config_set_quorum_reads", "quorum_reads", on ? "true" : "false");
    }
    config&& quorum_reads(bool on = true) && { return std::move(quorum_reads(on)); }

    /// A get without a quorum skips a member that has been cut off from the majority for 3 s. Default: false.
    config& refuse_isolated(bool on = true) &
    {
        return set_as("etcd_config_set_refuse_isolated", "refuse_isolated", on ? "true" : "false");
    }
    config&& refuse_isolated(bool on = true) && { return std::move(refuse_isolated(on)); }

    /// A plain set is retried after it may have reached a member, so it can be applied twice, or over a newer value. Default:
    /// false.
    config& resend_sets(bool on = true) &
    {
        return set_as("etcd_config_set_resend_sets", "resend_sets", on ? "true" : "false");
    }
    config&& resend_sets(bool on = true) && { return std::move(resend_sets(on)); }

    /// The metrics of calls get a label with the name of their operation. Default: false.
    config& operation_label(bool on = true) &
    {
        return set_as("etcd_config_set_operation_label", "operation_label", on ? "true" : "false");
    }
    config&& operation_label(bool on = true) && { return std::move(operation_label(on)); }

    /// Adds an endpoint or a comma-separated list of endpoints. Default: http://127.0.0.1:2379.
    config& add_endpoint(std::string_view url) &
    {
        return pass("etcd_config_add_endpoint", etcd_config_add_endpoint, url).explain("endpoints", url);
    }
    config&& add_endpoint(std::string_view url) && { return std::move(add_endpoint(url)); }
    /// The same for a C string. NULL, as from std::getenv, is rejected.
    template <class Text, detail::if_c_string<Text> = 0>
    config& add_endpoint(Text url) &
    {
        const char* const text = url;
        if (text != nullptr) return add_endpoint(std::string_view(text));
        return refuse("etcd_config_add_endpoint", {ETCD_ERR_INVALID_ARGUMENT, endpoint_is_null, nullptr});
    }
    template <class Text, detail::if_c_string<Text> = 0>
    config&& add_endpoint(Text url) &&
    {
        return std::move(add_endpoint(url));
    }

    /// Credentials for Basic authentication over v2, or for the login over v3. If both are empty, there are none.
    config& credentials(std::string_view username, std::string_view password) &
    {
        return pass("etcd_config_set_credentials", etcd_config_set_credentials, username, password)
            .explain("username", username)
            .explain("password", password);
    }
    config&& credentials(std::string_view username, std::string_view password) &&
    {
        return std::move(credentials(username, password));
    }

    /// A token for the v3 API, in place of credentials. The client cannot renew it. An empty one means none.
    config& token(std::string_view text) &
    {
        return pass("etcd_config_set_token", etcd_config_set_token, text).explain("token", text);
    }
    config&& token(std::string_view text) && { return std::move(token(text)); }

    /// How the pinned endpoint is chosen.
    config& selection_mode(etcd::selection_mode mode) &
    {
        return noted("etcd_config_set_selection_mode",
                     etcd_config_set_selection_mode(get(), static_cast<etcd_selection_mode>(mode)));
    }
    config&& selection_mode(etcd::selection_mode mode) && { return std::move(selection_mode(mode)); }

    /// Keeps the client away from every server that reports another cluster id.
    config& cluster_id(std::uint64_t id) & { return noted("etcd_config_set_cluster_id", etcd_config_set_cluster_id(get(), id)); }
    config&& cluster_id(std::uint64_t id) && { return std::move(cluster_id(id)); }

    /// Calls `before(etcd::call_view)` and `after(etcd::call_view)` around each call. Either may be nullptr. If `before`
    /// returns something, such as a span, `after` gets a reference to it as a second argument, and it is then destroyed.
    ///
    /// Both must be thread-safe. They run on the calling thread, except that for a future `after` runs where the result
    /// is taken or the future is destroyed. An exception is written to stderr and does not affect the call; if it has
    /// left `after` without its second argument, `after` is skipped.
    template <class Before, class After>
    config& hook(Before&& before, After&& after) &
    {
        using halves = detail::hook<detail::half<Before>, detail::half<After>>;
        auto* const kept = new halves{std::forward<Before>(before), std::forward<After>(after)};
        return noted("etcd_config_set_hook",
                     etcd_config_set_hook(get(), halves::pass_start, halves::pass_end, kept, detail::drop<halves>));
    }
    template <class Before, class After>
    config&& hook(Before&& before, After&& after) &&
    {
        return std::move(hook(std::forward<Before>(before), std::forward<After>(after)));
    }

    /// Opens every connection with `dial(const dial_request&, const context&)`, in place of DNS and of any proxy. It
    /// returns a dial_result, or throws to fail. It runs on up to 64 threads of the library at once, and may block; the
    /// context ends when the library no longer waits for it. It can outlast the client, so it should own what it uses.
    template <class Dial>
    config& dialer(Dial&& dial) &
    {
        using function = std::decay_t<Dial>;
        static_assert(std::is_invocable_r_v<dial_result, function&, const dial_request&, const context&>,
                      "a dialer takes an etcd::dial_request and an etcd::context, and returns an etcd::dial_result");
        const auto callback = detail::call_of(dial, detail::pass_dial<function>);
        auto* const kept = new function(std::forward<Dial>(dial));
        return noted("etcd_config_set_dialer", etcd_config_set_dialer(get(), callback, kept, detail::drop<function>));
    }
    template <class Dial>
    config&& dialer(Dial&& dial) &&
    {
        return std::move(dialer(std::forward<Dial>(dial)));
    }

    /// Disables the proxy, regardless of the environment.
    config& no_proxy() & { return noted("etcd_config_set_proxy", etcd_config_set_proxy(get(), nullptr)); }
    config&& no_proxy() && { return std::move(no_proxy()); }

    /// Sends log messages to `receive(log_level, std::string_view)`. It runs on calling threads and library threads, so
    /// it must be thread-safe. It is destroyed when neither this configuration nor a client created from it can log any
    /// more. If it throws, std::terminate is called.
    template <class Receive>
    config& log(log_level level, Receive&& receive) &
    {
        return set_log(nullptr, level, std::forward<Receive>(receive));
    }
    template <class Receive>
    config&& log(log_level level, Receive&& receive) &&
    {
        return std::move(log(level, std::forward<Receive>(receive)));
    }

    /// As above, but `receive` runs in queue::poll, which rethrows its exception. At most 1000 messages wait there.
    template <class Receive>
    config& log(log_level level, const queue& queue, Receive&& receive) &
    {
        if (queue.get() == nullptr) {
            return refuse("etcd_config_set_log", {ETCD_ERR_INVALID_ARGUMENT, "the queue was moved or given away", nullptr});
        }
        return set_log(queue.get(), level, std::forward<Receive>(receive));
    }
    template <class Receive>
    config&& log(log_level level, const queue& queue, Receive&& receive) &&
    {
        return std::move(log(level, queue, std::forward<Receive>(receive)));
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

    /// The PEM files of the client certificate and its key.
    config& client_cert_files(std::string_view certificate_path, std::string_view key_path) &
    {
        return pass("etcd_config_set_client_cert_files", etcd_config_set_client_cert_files, certificate_path, key_path)
            .explain("cert_file", certificate_path)
            .explain("key_file", key_path);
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
                    path)
            .explain("cert_file", path);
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
        // By name, they are checked when the client is created, so key_password may follow.
        const char* const call = "etcd_config_set_client_cert_pem";
        return set_nonempty(call, "cert_pem", certificate).set_nonempty(call, "key_pem", key);
    }
    config&& client_cert_pem(std::string_view certificate, std::string_view key) &&
    {
        return std::move(client_cert_pem(certificate, key));
    }

private:
    friend class client;

    /// `call` is the function that an error names.
    config& set_as(const char* call, const char* name, std::string_view value)
    {
        etcd_error* reason = nullptr;
        const etcd_status status = etcd_config_set(get(), name, value.empty() ? "" : value.data(), value.size(), &reason);
        return noted(call, status, reason);
    }

    /// Refuses an empty text as the typed setter does, because an empty file must not pass for a setting that is left out.
    config& set_nonempty(const char* call, const char* name, std::string_view value)
    {
        if (!value.empty()) return set_as(call, name, value);
        return refuse(call, {ETCD_ERR_INVALID_ARGUMENT, is_empty, nullptr});
    }

    /// A typed setter returns only a status. If the last one was the first to fail, etcd_config_set tells why.
    config& explain(const char* name, std::string_view value)
    {
        if (!awaits_reason_) return *this;
        config scratch;
        etcd_error* reason = nullptr;
        if (etcd_config_set(scratch.get(), name, value.empty() ? "" : value.data(), value.size(), &reason) != ETCD_OK) {
            reason_ = etcd::error(refused().status, reason, refused().call);
            awaits_reason_ = false;
        }
        return *this;
    }

    template <class Function>
    static void pass_message(void* function, etcd_log_level level, const char* message) noexcept
    {
        (*static_cast<Function*>(function))(log_level(level), std::string_view(message));
    }

    template <class Function>
    static void pass_queued_message(void* function, etcd_log_level level, const char* message) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(log_level(level), std::string_view(message)); });
    }

    template <class Receive>
    config& set_log(etcd_queue* queue, log_level level, Receive&& receive)
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, log_level, std::string_view>,
                      "a log callback takes an etcd::log_level and a std::string_view");
        const auto callback = detail::call_of(receive, queue == nullptr ? &pass_message<function> : &pass_queued_message<function>);
        etcd_config_set_log_language(get(), ETCD_LANGUAGE_CPP);
        return noted("etcd_config_set_log",
                     etcd_config_set_log_on_queue(get(), static_cast<etcd_log_level>(level), queue, callback,
                                                  new function(std::forward<Receive>(receive)), detail::drop<function>));
    }

    /// Takes ownership of `reason`.
    config& noted(const char* call, etcd_status status, etcd_error* reason = nullptr)
    {
        const etcd::error failure(status, reason, call);
        const bool is_first = status != ETCD_OK && refused().status == ETCD_OK;
        if (is_first) reason_ = failure;
        awaits_reason_ = is_first && reason == nullptr;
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
        awaits_reason_ = false;
        note(call, refusal.status, refusal.message);
        return *this;
    }

    static constexpr const char* has_nul = "the text holds a NUL, which cannot be passed on";
    static constexpr const char* is_empty = "the text is empty; leave the call out, or use set(name, value), which takes it for none";
    static constexpr const char* endpoint_is_null =
        "endpoints: is NULL, as std::getenv returns for an unset variable; give a URL, or use client::from_env";

    etcd::error reason_;
    bool awaits_reason_ = false;
};

// --- Futures ---

namespace detail {

/// Selects an overload of take_result, also one that is declared after future.
template <class Value>
struct taken {
};

inline result<response> take_result(etcd_future* future, taken<response>)
{
    return call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_response), future);
}
inline result<void> take_result(etcd_future* future, taken<void>)
{
    return call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_future_take), future);
}
inline result<members> take_result(etcd_future* future, taken<members>)
{
    return call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_members), future);
}
inline result<strings> take_result(etcd_future* future, taken<strings>)
{
    return call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_strings), future);
}
inline result<role> take_result(etcd_future* future, taken<role>)
{
    return call_c<role>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_prefixes), future);
}
inline result<bool> take_result(etcd_future* future, taken<bool>)
{
    return call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_bool), future);
}
inline result<std::int64_t> take_result(etcd_future* future, taken<std::int64_t>)
{
    return call_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_revision), future);
}
inline result<std::uint64_t> take_result(etcd_future* future, taken<std::uint64_t>)
{
    return call_c<std::uint64_t>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_auth_revision), future);
}
inline result<std::string> take_result(etcd_future* future, taken<std::string>)
{
    return call_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_string), future);
}
inline result<server_version> take_result(etcd_future* future, taken<server_version>)
{
    return call_c<server_version>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_version), future);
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
        return take_result(get(), detail::taken<Value>());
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
        static_assert(std::is_invocable_v<function&, result<Value>>,
                      "a future's callback takes an etcd::result of what the call brings");
        if (is_refused()) return refused_;
        const auto callback = detail::call_of(receive, pass_result<function>);
        auto* const kept = new detail::handed_over<function>(std::in_place, std::forward<Receive>(receive));
        return detail::result_of("etcd_future_on_ready",
                                 etcd_future_on_ready(get(), queue, callback, kept, detail::drop<detail::handed_over<function>>));
    }

    template <class Function>
    static void pass_result(void* kept, etcd_future* future) noexcept
    {
        Function& function = static_cast<detail::handed_over<Function>*>(kept)->take_over();
        detail::call_back([&] { function(take_result(future, detail::taken<Value>())); });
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

/// Like call_c, for a function that returns a future.
template <class Value, class Function, class... Arguments>
future<Value> begin_c(const char* name, Function* function, const Arguments&... arguments)
{
    return detail::begin<Value>(name, [&] { return function(to_c(arguments)...); },
                                checked_arguments{refusal_of(&arguments)...});
}

} // namespace detail

// --- Coroutines (C++20) ---

#if defined(__cpp_impl_coroutine) && defined(__cpp_lib_coroutine)
namespace detail {

/// Suspends a coroutine until a future is ready.
template <class Value>
class [[nodiscard]] awaiter {
public:
    awaiter(future<Value> call, etcd_queue* queue) : state_(std::make_shared<state>(std::move(call))), queue_(queue) {}
    awaiter(awaiter&&) noexcept = default;
    ~awaiter()
    {
        if (state_ != nullptr && state_->suspended.exchange(nullptr) != nullptr) state_->call.cancel();
    }

    // A completed call suspends too, so that the thread that resumes does not depend on timing.
    bool await_ready() const noexcept { return state_->call.get() == nullptr; }

    bool await_suspend(std::coroutine_handle<> coroutine)
    {
        // Another thread may resume the coroutine, and destroy this object, before etcd_future_on_ready returns.
        const shared_state kept = state_;
        kept->suspended = coroutine.address();
        const etcd_status status = etcd_future_on_ready(kept->call.get(), queue_, resume, new shared_state(kept),
                                                        drop<shared_state>);
        if (status != ETCD_OK) failure_ = status;
        return status == ETCD_OK;
    }

    result<Value> await_resume() const
    {
        if (failure_ != ETCD_OK) return etcd::error(failure_, nullptr, "etcd_future_on_ready");
        return state_->call.take();
    }

private:
    struct state {
        explicit state(future<Value> started) noexcept : call(std::move(started)) {}

        future<Value> call;
        std::atomic<void*> suspended{nullptr};
    };
    using shared_state = std::shared_ptr<state>;

    static void resume(void* shared, etcd_future*) noexcept
    {
        void* const coroutine = (*static_cast<shared_state*>(shared))->suspended.exchange(nullptr);
        if (coroutine != nullptr) call_back([&] { std::coroutine_handle<>::from_address(coroutine).resume(); });
    }

    shared_state state_;
    etcd_queue* queue_;
    etcd_status failure_ = ETCD_OK;
};

} // namespace detail

/// `co_await` gives a future's result. The coroutine resumes on the library's callback thread, and the rules of callbacks
/// apply to it: blocking calls fail with status::would_deadlock.
template <class Value>
detail::awaiter<Value> operator co_await(future<Value>&& call)
{
    return {std::move(call), nullptr};
}

/// `co_await resume_on(queue, future)` resumes inside queue::poll. The thread that polls may destroy the suspended
/// coroutine, which cancels the call. If the queue is destroyed first, the coroutine stays suspended.
template <class Value>
detail::awaiter<Value> resume_on(const queue& queue, future<Value>&& call)
{
    return {std::move(call), queue.get()};
}
#endif

// --- Loops over the results of repeated calls ---

namespace detail {

struct sequence_end {
};

/// A single-pass iterator. Source::next makes the call, Source::is_end recognizes a result that ends the loop unseen, and
/// Source::is_final an error that is its last element.
template <class Source>
class sequence_iterator {
public:
    using value_type = result<typename Source::element>;
    using difference_type = std::ptrdiff_t;

    sequence_iterator(typename Source::parent* source, const etcd_context* context)
        : source_(source), context_(context), current_(Source::next(source, context)), has_ended_(Source::is_end(current_))
    {
    }

    value_type& operator*() const noexcept { return current_; }
    sequence_iterator& operator++()
    {
        has_ended_ = !current_ && Source::is_final(current_.error());
        if (!has_ended_) *this = sequence_iterator(source_, context_);
        return *this;
    }
    void operator++(int) { ++*this; }

    bool operator==(sequence_end) const noexcept { return has_ended_; }
    bool operator!=(sequence_end) const noexcept { return !has_ended_; }
    // A range of C++20 needs both orders, and a compiler does not reverse an == that has a matching !=.
    friend bool operator==(sequence_end, const sequence_iterator& iterator) noexcept { return iterator.has_ended_; }
    friend bool operator!=(sequence_end, const sequence_iterator& iterator) noexcept { return !iterator.has_ended_; }

private:
    typename Source::parent* source_;
    const etcd_context* context_;
    mutable value_type current_;
    bool has_ended_;
};

/// Owns its context, because a temporary in the head of a range-based for is destroyed before the first round.
template <class Source>
class sequence {
public:
    sequence(typename Source::parent* source, const context& limit)
        : source_(source), context_(limit.get() == nullptr ? context() : context::with_cancel(limit))
    {
    }

    sequence_iterator<Source> begin() const { return {source_, context_.get()}; }
    sequence_end end() const noexcept { return {}; }

private:
    typename Source::parent* source_;
    context context_;
};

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

    /// Waits until etcd has accepted the watch. No later change is missed.
    result<void> ready(const context& context = etcd::context()) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_ready), get(), context);
    }
    future<void> ready_async(const context& context = etcd::context()) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_ready_async), get(), context);
    }

    /// Waits for the next event, indefinitely if there is no context. After an error that is_transient(), call it again.
    /// No event is lost, and only status::closed is final.
    result<response> next(const context& context = etcd::context()) const
    {
        return detail::call<response>("etcd_watcher_next",
                                      [&](auto... out) { return etcd_watcher_next(get(), context.get(), out...); });
    }
    future<response> next_async(const context& context = etcd::context()) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_next_async), get(), context);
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
        const auto callback = detail::call_of(receive, pass_event<function>);
        return detail::call<void>("etcd_watcher_start", [&](auto... out) {
            return etcd_watcher_start(get(), queue, callback,
                                      new function(std::forward<Receive>(receive)), detail::drop<function>, out...);
        });
    }

    template <class Function>
    static void pass_event(void* function, const etcd_response* response, const etcd_error* error) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(watch_event(response, error)); });
    }
};

// --- The v3 API ---

/// A value as an argument: whatever converts to std::string_view, or contiguous bytes such as a std::vector<std::uint8_t>
/// or a std::span<const std::byte>. It borrows them.
class bytes_view {
public:
    bytes_view() noexcept = default;
    template <class Text, std::enable_if_t<std::is_convertible_v<const Text&, std::string_view>, int> = 0>
    bytes_view(const Text& text) : bytes_(text)
    {
    }
    template <class Range, class Byte = decltype(*std::data(std::declval<const Range&>())),
              std::enable_if_t<sizeof(Byte) == 1 && !std::is_convertible_v<const Range&, std::string_view>, int> = 0>
    bytes_view(const Range& range) : bytes_(reinterpret_cast<const char*>(std::data(range)), std::size(range))
    {
    }

    const char* data() const noexcept { return bytes_.data(); }
    std::size_t size() const noexcept { return bytes_.size(); }

private:
    std::string_view bytes_;
};

/// The keys that a comparison or a permission covers.
class key_range {
public:
    /// Only this key.
    static key_range single(std::string_view key) { return {key, {}, false}; }
    /// All keys that begin with `key`.
    static key_range prefix(std::string_view key) { return {key, {}, true}; }
    /// This key and all greater ones.
    static key_range from_key(std::string_view key) { return {key, std::string_view("\0", 1), false}; }
    /// The keys from `key` up to but excluding `range_end`.
    static key_range between(std::string_view key, std::string_view range_end) { return {key, range_end, false}; }

private:
    friend class client;
    friend class txn;

    key_range(std::string_view key, std::string_view end, bool is_prefix) : key_(key), end_(end), is_prefix_(is_prefix) {}

    const char* end_data() const noexcept { return end_.empty() ? nullptr : end_.data(); }
    std::size_t end_size() const noexcept { return is_prefix_ ? ETCD_PREFIX : end_.size(); }

    std::string key_;
    std::string end_;
    bool is_prefix_;
};

namespace detail {

/// Keys or values in one buffer. They are copied, because a range may make each element only for a moment.
class joined_bytes {
public:
    void add(bytes_view bytes)
    {
        buffer_.append(std::string_view(bytes.data(), bytes.size()));
        lengths_.push_back(bytes.size());
    }

    std::size_t size() const noexcept { return lengths_.size(); }
    const std::size_t* lengths() const noexcept { return lengths_.data(); }
    std::vector<const char*> pointers() const
    {
        std::vector<const char*> all;
        all.reserve(size());
        const char* next = buffer_.data();
        for (const std::size_t length : lengths_) all.push_back(std::exchange(next, next + length));
        return all;
    }

private:
    std::string buffer_;
    std::vector<std::size_t> lengths_;
};

template <class Range>
using range_element = decltype(*std::begin(std::declval<Range&>()));

} // namespace detail

/// The keys of get_many: a list in braces, or a range of whatever converts to std::string_view. It copies them.
class key_list {
public:
    key_list(std::initializer_list<std::string_view> keys)
    {
        for (const std::string_view key : keys) keys_.add(key);
    }
    template <class Range, std::enable_if_t<std::is_convertible_v<detail::range_element<Range>, std::string_view>, int> = 0>
    key_list(Range&& keys)
    {
        for (auto&& key : keys) keys_.add(std::string_view(key));
    }

    std::size_t size() const noexcept { return keys_.size(); }

private:
    friend class kv_client;
    detail::joined_bytes keys_;
};

/// The keys and values of put_many: a list of pairs in braces, or a range of pairs such as a std::map. It copies them.
class key_value_list {
public:
    key_value_list(std::initializer_list<std::pair<std::string_view, bytes_view>> pairs)
    {
        for (const auto& [key, value] : pairs) add(key, value);
    }
    template <class Range, std::enable_if_t<std::tuple_size<std::decay_t<detail::range_element<Range>>>::value == 2, int> = 0>
    key_value_list(Range&& pairs)
    {
        for (const auto& [key, value] : pairs) add(key, value);
    }

    std::size_t size() const noexcept { return keys_.size(); }

private:
    friend class kv_client;

    void add(std::string_view key, bytes_view value)
    {
        keys_.add(key);
        values_.add(value);
    }

    detail::joined_bytes keys_;
    detail::joined_bytes values_;
};

class kv_response;
class kv_response_view;

namespace detail {

struct key_values_access {
    using parent = etcd_kv_response;
    using element = key_value;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_response_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return key_value(etcd_kv_response_get(list, index));
    }
};

struct parts_access {
    using parent = etcd_kv_response;
    using element = kv_response_view;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_response_part_count(list); }
    static inline element at(const parent* list, std::size_t index) noexcept;
};

/// The accessors that kv_response and kv_response_view share.
template <class Self>
class kv_response_reader {
public:
    /// The store's revision. After a write, it is the key's new mod revision.
    std::int64_t revision() const noexcept { return etcd_kv_response_revision(object()); }
    /// The id of the cluster that has sent the response. 0 for a response from a mirror, as are the next two.
    std::uint64_t cluster_id() const noexcept { return etcd_kv_response_cluster_id(object()); }
    /// The id of the member that has sent it. member::id has the same number in hexadecimal.
    std::uint64_t member_id() const noexcept { return etcd_kv_response_member_id(object()); }
    /// That member's Raft term, which rises with each election.
    std::uint64_t raft_term() const noexcept { return etcd_kv_response_raft_term(object()); }
    /// Whether all comparisons of a transaction held.
    bool succeeded() const noexcept { return etcd_kv_response_succeeded(object()); }
    /// The number of keys in the range of a get, whatever its limit, or the number of deleted keys.
    std::int64_t count() const noexcept { return etcd_kv_response_count(object()); }
    /// Whether the limit left out keys.
    bool more() const noexcept { return etcd_kv_response_more(object()); }
    /// A copy of the first value, or nothing if there is no key-value.
    std::optional<std::string> first_value() const
    {
        const key_value first = key_values_access::at(object(), 0);
        if (!first) return std::nullopt;
        return std::string(first.value());
    }
    /// Returns another owner of the same response, without copying the data.
    inline kv_response clone() const;

private:
    const etcd_kv_response* object() const noexcept { return static_cast<const Self*>(this)->get(); }
};

} // namespace detail

/// The parts of a transaction's response, as kv_response_views.
using parts_view = detail::borrowed_range<detail::parts_access>;

/// The response to a key-value call: a range of the key-values that a get found or, with prev_kv, that a write replaced.
/// front() is absent if there is none.
class kv_response : public detail::owned_range<detail::key_values_access>, public detail::kv_response_reader<kv_response> {
public:
    using owned_range::owned_range;

    /// The responses to the operations of the transaction's branch that ran, in order.
    parts_view parts() const& noexcept { return parts_view(get()); }
    parts_view parts() const&& = delete;
};

/// A borrowed kv_response, such as a part.
class kv_response_view : public detail::borrowed_range<detail::key_values_access>,
                         public detail::kv_response_reader<kv_response_view> {
public:
    using borrowed_range::borrowed_range;
    kv_response_view(const kv_response& response) noexcept : borrowed_range(response.get()) {}
    kv_response_view(kv_response&&) = delete;

    /// The responses to the operations of the transaction's branch that ran, in order.
    parts_view parts() const noexcept { return parts_view(get()); }
};

namespace detail {

inline kv_response_view parts_access::at(const parent* list, std::size_t index) noexcept
{
    return kv_response_view(etcd_kv_response_part(list, index));
}

template <class Self>
kv_response kv_response_reader<Self>::clone() const
{
    return kv_response(etcd_kv_response_clone(object()));
}

inline result<kv_response> take_result(etcd_future* future, taken<kv_response>)
{
    return call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_kv_response), future);
}

} // namespace detail

// Without the wait, a program that returns from main would leave its lock taken until the TTL expires.
inline void detail::freer::operator()(etcd_lock* object) const noexcept
{
    if (etcd_lock_status(object) == ETCD_OK) {
        const context limit(etcd_context_with_timeout_ms(nullptr, 1000));
        etcd_lock_release(object, limit.get(), nullptr);
    }
    etcd_lock_free(object);
}

/// A lock or leadership, held until the end of the scope. Thread-safe. The destructor unlocks, and waits up to a second
/// for etcd; after that, and inside callbacks, the background thread finishes the work. As in std::unique_lock,
/// release() does not unlock.
class [[nodiscard]] lock : public detail::owner<etcd_lock> {
public:
    explicit lock(etcd_lock* adopted) noexcept : owner(adopted) {}

    /// ok while the lock is held, lease_lost afterwards, and closed after session::detach. Sends nothing.
    etcd::status status() const noexcept { return etcd::status(etcd_lock_status(get())); }
    bool is_held() const noexcept { return status() == etcd::status::ok; }

    /// Creates a context that ends with the lock or with `parent`. After a loss its status is lease_lost.
    etcd::context context(const etcd::context& parent = {}) const
    {
        return etcd::context(detail::allocated(etcd_lock_context(get(), parent.get())));
    }

    std::string_view key() const& noexcept { return detail::read_bytes(etcd_lock_key, get()); }
    std::string_view key() const&& = delete;
    /// A fencing token: it rises from writer to writer. A reader's is none, because others hold the lock too.
    std::int64_t revision() const noexcept { return etcd_lock_revision(get()); }

    /// Publishes another value.
    result<void> set_value(bytes_view value, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_set_value), get(), context, value.data(), value.size());
    }
    future<void> set_value_async(bytes_view value, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_set_value_async), get(), context,
                                     value.data(), value.size());
    }

    /// Gives the lock up (etcd_lock_release). Fails with status::lease_lost if it had been lost, which the destructor
    /// cannot report.
    result<void> unlock(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_release), get(), context);
    }
    /// Keep the lock until the future is ready. Destroying it earlier ends the call with status::closed.
    future<void> unlock_async(const etcd::context& context = {}) const&
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lock_release_async), get(), context);
    }
    future<void> unlock_async(const etcd::context& context = {}) const&& = delete;
};

/// Options for client::lock, client::try_lock and client::with_lock.
class lock_options {
public:
    /// What client::lock_holder shows to others, such as the leader's address. Default: empty.
    lock_options& value(bytes_view published) &
    {
        value_ = std::string_view(published.data(), published.size());
        return *this;
    }
    lock_options&& value(bytes_view published) && { return std::move(value(published)); }

    /// How long the lock may outlast its process. Default: 60 seconds.
    lock_options& ttl(duration time) &
    {
        ttl_ms_ = time.milliseconds();
        return *this;
    }
    lock_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Asks as a reader. Readers hold the lock together, and wait only for the writers that asked before them. There is no
    /// upgrade: a reader that also asks as a writer waits for itself. Default: false.
    lock_options& shared(bool on = true) &
    {
        flags_ = on ? ETCD_LOCK_SHARED : 0;
        return *this;
    }
    lock_options&& shared(bool on = true) && { return std::move(shared(on)); }

private:
    friend class client;

    std::string value_;
    std::int64_t ttl_ms_ = 0;
    etcd_lock_flags flags_ = 0;
};

namespace detail {

inline result<lock> take_result(etcd_future* future, taken<lock>)
{
    return call_c<lock>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_lock), future);
}

} // namespace detail

/// A lease that was granted or renewed, with the TTL that etcd gave it.
struct lease {
    std::int64_t id;
    std::chrono::milliseconds ttl;
};

namespace detail {

template <>
struct output<lease> {
    std::int64_t id = 0;
    std::int64_t ttl_ms = 0;

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&id, &ttl_ms, error);
    }
    result<lease> take() noexcept { return lease{id, std::chrono::milliseconds(ttl_ms)}; }
};

inline result<lease> take_result(etcd_future* future, taken<lease>)
{
    return call_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_lease), future);
}

struct leases_access {
    using parent = etcd_leases;
    using element = std::int64_t;
    static std::size_t size(const parent* list) noexcept { return etcd_leases_len(list); }
    static element at(const parent* list, std::size_t index) noexcept { return etcd_leases_get(list, index); }
};

struct lease_keys_access {
    using parent = etcd_lease_info;
    using element = std::string_view;
    static std::size_t size(const parent* list) noexcept { return etcd_lease_info_key_count(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return read_bytes(etcd_lease_info_key, list, index);
    }
};

} // namespace detail

/// A range of lease ids.
using leases = detail::owned_range<detail::leases_access>;

/// The keys of a lease, borrowed from a lease_info.
using lease_keys_view = detail::borrowed_range<detail::lease_keys_access>;

/// The times and keys of a lease.
class lease_info : public detail::owner<etcd_lease_info> {
public:
    explicit lease_info(etcd_lease_info* adopted) noexcept : owner(adopted) {}

    /// The time that was left, rounded down to seconds.
    std::chrono::milliseconds ttl() const noexcept { return std::chrono::milliseconds(etcd_lease_info_ttl_ms(get())); }
    std::chrono::milliseconds granted_ttl() const noexcept
    {
        return std::chrono::milliseconds(etcd_lease_info_granted_ttl_ms(get()));
    }
    /// Empty unless this came from client::lease_get_with_keys.
    lease_keys_view keys() const& noexcept { return lease_keys_view(get()); }
    lease_keys_view keys() const&& = delete;
};

/// A lease that renews itself. Thread-safe. After the session and its locks are destroyed, its keys stay until the
/// lease expires or the client is closed.
class session : public detail::owner<etcd_session> {
public:
    explicit session(etcd_session* adopted) noexcept : owner(adopted) {}

    /// The id for kv_put_options::lease.
    std::int64_t lease() const noexcept { return etcd_session_lease(get()); }
    /// The time until the session counts as lost if no renewal succeeds.
    std::chrono::milliseconds time_left() const noexcept
    {
        return std::chrono::milliseconds(etcd_session_left_ms(get()));
    }
    /// ok while the session is held, lease_lost afterwards, and closed after session::detach. Sends nothing.
    etcd::status status() const noexcept { return etcd::status(etcd_session_status(get())); }
    bool is_held() const noexcept { return status() == etcd::status::ok; }

    /// Creates a context that ends with the session or with `parent`. After a loss its status is lease_lost.
    etcd::context context(const etcd::context& parent = {}) const
    {
        return etcd::context(detail::allocated(etcd_session_context(get(), parent.get())));
    }

    /// Waits for a lock as a writer (etcd_lock_acquire), indefinitely if there is no context. A leader publishes `value`.
    result<etcd::lock> lock(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire), get(), context, name.data(), name.size(),
                                          value.data(), value.size());
    }
    future<etcd::lock> lock_async(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size());
    }

    /// Like lock, but fails with status::locked if somebody holds it (etcd_lock_try).
    result<etcd::lock> try_lock(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_try), get(), context, name.data(), name.size(),
                                          value.data(), value.size());
    }
    future<etcd::lock> try_lock_async(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_try_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size());
    }

    /// Like lock, but asks as a reader: see lock_options::shared. Threads that share the session can read together.
    result<etcd::lock> lock_shared(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags), get(), context,
                                          name.data(), name.size(), value.data(), value.size(), ETCD_LOCK_SHARED);
    }
    future<etcd::lock> lock_shared_async(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size(), ETCD_LOCK_SHARED);
    }

    /// Like lock_shared, but fails with status::locked if a writer holds the lock or waits for it.
    result<etcd::lock> try_lock_shared(std::string_view name, bytes_view value = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags), get(), context,
                                          name.data(), name.size(), value.data(), value.size(),
                                          ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT);
    }
    future<etcd::lock> try_lock_shared_async(std::string_view name, bytes_view value = {},
                                             const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_lock_acquire_with_flags_async), get(), context,
                                           name.data(), name.size(), value.data(), value.size(),
                                           ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT);
    }

    /// Revokes the lease, which deletes its keys and frees its locks.
    result<void> close(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_session_close), get(), context);
    }
    /// Keep the session until the future is ready. Destroying it earlier ends the call with status::closed.
    future<void> close_async(const etcd::context& context = {}) const&
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_session_close_async), get(), context);
    }
    future<void> close_async(const etcd::context& context = {}) const&& = delete;

    /// Stops the renewal, and leaves the lease in etcd for client::session_resume.
    result<void> detach() const { return detail::result_of("etcd_session_detach", etcd_session_detach(get())); }
};

namespace detail {

inline result<lease_info> take_result(etcd_future* future, taken<lease_info>)
{
    return call_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_lease_info), future);
}
inline result<leases> take_result(etcd_future* future, taken<leases>)
{
    return call_c<leases>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_leases), future);
}
inline result<session> take_result(etcd_future* future, taken<session>)
{
    return call_c<session>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_session), future);
}

} // namespace detail

/// Keeps a key in etcd, and writes it again if it is lost. Thread-safe. After its destruction the key is deleted in the
/// background; client::close waits for that.
class [[nodiscard]] registration : public detail::owner<etcd_registration> {
public:
    explicit registration(etcd_registration* adopted) noexcept : owner(adopted) {}

    /// Waits until etcd has the key with the latest value.
    result<void> wait(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_wait), get(), context);
    }
    future<void> wait_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_wait_async), get(), context);
    }

    /// Changes the value in the background.
    result<void> set_value(bytes_view value) const
    {
        return detail::result_of("etcd_registration_set_value", etcd_registration_set_value(get(), value.data(), value.size()));
    }

    /// Ends the registration and deletes its key.
    result<void> close(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_close), get(), context);
    }
    /// Keep the registration until the future is ready. Destroying it earlier ends the call with status::closed.
    future<void> close_async(const etcd::context& context = {}) const&
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_registration_close_async), get(), context);
    }
    future<void> close_async(const etcd::context& context = {}) const&& = delete;
};

// These C options record a rejected setting themselves, so the status of their setters is not needed.

/// Options for gets and scans.
class kv_get_options : public detail::options<etcd_kv_get_options> {
public:
    kv_get_options() noexcept = default;
    explicit kv_get_options(etcd_kv_get_options* adopted) noexcept : options(adopted) {}

    /// Reads all keys that begin with the key.
    kv_get_options& prefix(bool on = true) &
    {
        etcd_kv_get_options_set_prefix(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& prefix(bool on = true) && { return std::move(prefix(on)); }

    /// Reads the key and all greater keys.
    kv_get_options& from_key(bool on = true) &
    {
        etcd_kv_get_options_set_from_key(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& from_key(bool on = true) && { return std::move(from_key(on)); }

    /// Reads the keys from the key up to but excluding `end`.
    kv_get_options& range_end(std::string_view end) &
    {
        etcd_kv_get_options_set_range_end(made(), end.data(), end.size());
        return *this;
    }
    kv_get_options&& range_end(std::string_view end) && { return std::move(range_end(end)); }

    /// Reads only the keys of the range that are greater than this one.
    kv_get_options& after_key(std::string_view key) &
    {
        etcd_kv_get_options_set_after_key(made(), key.data(), key.size());
        return *this;
    }
    kv_get_options&& after_key(std::string_view key) && { return std::move(after_key(key)); }

    /// Returns at most this many keys; 0 = no limit.
    kv_get_options& limit(std::int64_t number) &
    {
        etcd_kv_get_options_set_limit(made(), number);
        return *this;
    }
    kv_get_options&& limit(std::int64_t number) && { return std::move(limit(number)); }

    /// Reads the store as it was at this revision; 0 = the newest.
    kv_get_options& revision(std::int64_t number) &
    {
        etcd_kv_get_options_set_revision(made(), number);
        return *this;
    }
    kv_get_options&& revision(std::int64_t number) && { return std::move(revision(number)); }

    /// Sorts before the limit applies. By default, keys ascend.
    kv_get_options& sort(kv_field field, sort_order order = sort_order::ascending) &
    {
        etcd_kv_get_options_set_sort(made(), detail::to_c(field), detail::flag(order == sort_order::descending));
        return *this;
    }
    kv_get_options&& sort(kv_field field, sort_order order = sort_order::ascending) &&
    {
        return std::move(sort(field, order));
    }

    /// Lets one member answer without a quorum. The result may be old.
    kv_get_options& serializable(bool on = true) &
    {
        etcd_kv_get_options_set_serializable(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& serializable(bool on = true) && { return std::move(serializable(on)); }

    /// Returns empty values.
    kv_get_options& keys_only(bool on = true) &
    {
        etcd_kv_get_options_set_keys_only(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& keys_only(bool on = true) && { return std::move(keys_only(on)); }

    /// Returns only the count.
    kv_get_options& count_only(bool on = true) &
    {
        etcd_kv_get_options_set_count_only(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& count_only(bool on = true) && { return std::move(count_only(on)); }

    /// Returns only keys whose mod revision is in this closed range. 0 leaves a side open.
    kv_get_options& mod_revisions(std::int64_t first, std::int64_t last) &
    {
        etcd_kv_get_options_set_mod_revisions(made(), first, last);
        return *this;
    }
    kv_get_options&& mod_revisions(std::int64_t first, std::int64_t last) &&
    {
        return std::move(mod_revisions(first, last));
    }

    /// Returns only keys whose create revision is in this closed range. 0 leaves a side open.
    kv_get_options& create_revisions(std::int64_t first, std::int64_t last) &
    {
        etcd_kv_get_options_set_create_revisions(made(), first, last);
        return *this;
    }
    kv_get_options&& create_revisions(std::int64_t first, std::int64_t last) &&
    {
        return std::move(create_revisions(first, last));
    }
};

/// Options for puts.
class kv_put_options : public detail::options<etcd_kv_put_options> {
public:
    kv_put_options() noexcept = default;
    explicit kv_put_options(etcd_kv_put_options* adopted) noexcept : options(adopted) {}

    /// Attaches the key to a lease.
    kv_put_options& lease(std::int64_t id) &
    {
        etcd_kv_put_options_set_lease(made(), id);
        return *this;
    }
    kv_put_options&& lease(std::int64_t id) && { return std::move(lease(id)); }

    /// Attaches the key to a new lease with this TTL, rounded up to whole seconds.
    kv_put_options& ttl(duration time) &
    {
        etcd_kv_put_options_set_ttl_ms(made(), time.milliseconds());
        return *this;
    }
    kv_put_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Returns the key-value that the put replaced.
    kv_put_options& prev_kv(bool on = true) &
    {
        etcd_kv_put_options_set_prev_kv(made(), detail::flag(on));
        return *this;
    }
    kv_put_options&& prev_kv(bool on = true) && { return std::move(prev_kv(on)); }

    /// Keeps the key's value. The put's value must be empty.
    kv_put_options& ignore_value(bool on = true) &
    {
        etcd_kv_put_options_set_ignore_value(made(), detail::flag(on));
        return *this;
    }
    kv_put_options&& ignore_value(bool on = true) && { return std::move(ignore_value(on)); }

    /// Keeps the key's lease.
    kv_put_options& ignore_lease(bool on = true) &
    {
        etcd_kv_put_options_set_ignore_lease(made(), detail::flag(on));
        return *this;
    }
    kv_put_options&& ignore_lease(bool on = true) && { return std::move(ignore_lease(on)); }

    /// Fails with status::condition unless this is the key's mod revision. 0 means that the key must not exist.
    kv_put_options& prev_revision(std::int64_t number) &
    {
        etcd_kv_put_options_set_prev_revision(made(), number);
        return *this;
    }
    kv_put_options&& prev_revision(std::int64_t number) && { return std::move(prev_revision(number)); }

    /// Fails with status::lease_lost unless the lock is still held in the store.
    kv_put_options& lock(const etcd::lock& held) &
    {
        etcd_kv_put_options_set_lock(made(), held.get());
        return *this;
    }
    kv_put_options&& lock(const etcd::lock& held) && { return std::move(lock(held)); }
};

/// Options for deletes.
class kv_delete_options : public detail::options<etcd_kv_delete_options> {
public:
    kv_delete_options() noexcept = default;
    explicit kv_delete_options(etcd_kv_delete_options* adopted) noexcept : options(adopted) {}

    /// Deletes all keys that begin with the key.
    kv_delete_options& prefix(bool on = true) &
    {
        etcd_kv_delete_options_set_prefix(made(), detail::flag(on));
        return *this;
    }
    kv_delete_options&& prefix(bool on = true) && { return std::move(prefix(on)); }

    /// Deletes the key and all greater keys.
    kv_delete_options& from_key(bool on = true) &
    {
        etcd_kv_delete_options_set_from_key(made(), detail::flag(on));
        return *this;
    }
    kv_delete_options&& from_key(bool on = true) && { return std::move(from_key(on)); }

    /// Deletes the keys from the key up to but excluding `end`.
    kv_delete_options& range_end(std::string_view end) &
    {
        etcd_kv_delete_options_set_range_end(made(), end.data(), end.size());
        return *this;
    }
    kv_delete_options&& range_end(std::string_view end) && { return std::move(range_end(end)); }

    /// Returns the deleted key-values.
    kv_delete_options& prev_kv(bool on = true) &
    {
        etcd_kv_delete_options_set_prev_kv(made(), detail::flag(on));
        return *this;
    }
    kv_delete_options&& prev_kv(bool on = true) && { return std::move(prev_kv(on)); }

    /// Fails with status::condition unless this is the key's mod revision. 0 means that the key must not exist.
    kv_delete_options& prev_revision(std::int64_t number) &
    {
        etcd_kv_delete_options_set_prev_revision(made(), number);
        return *this;
    }
    kv_delete_options&& prev_revision(std::int64_t number) && { return std::move(prev_revision(number)); }

    /// Fails with status::lease_lost unless the lock is still held in the store.
    kv_delete_options& lock(const etcd::lock& held) &
    {
        etcd_kv_delete_options_set_lock(made(), held.get());
        return *this;
    }
    kv_delete_options&& lock(const etcd::lock& held) && { return std::move(lock(held)); }
};

/// A transaction for kv_client::commit, written in the order in which it runs:
///
///     etcd::txn().if_missing("owner").put("owner", "me").otherwise().get("owner")
///
/// It copies its arguments, and can be committed many times. commit returns the first mistake in it.
class txn : public detail::options<etcd_kv_txn> {
public:
    txn() noexcept : options(etcd_kv_txn_new()) {}
    explicit txn(etcd_kv_txn* adopted) noexcept : options(adopted) {}

    // Comparisons. All of them must hold. The numbers of a missing key are 0.

    txn& if_exists(std::string_view key) & { return if_version(key, compare::greater, 0); }
    txn&& if_exists(std::string_view key) && { return std::move(if_exists(key)); }

    txn& if_missing(std::string_view key) & { return if_version(key, compare::equal, 0); }
    txn&& if_missing(std::string_view key) && { return std::move(if_missing(key)); }

    /// Never holds for a missing key, not even with compare::not_equal.
    txn& if_value(std::string_view key, compare relation, bytes_view value) &
    {
        return add(etcd_kv_txn_if_value, key.data(), key.size(), relation, value.data(), value.size());
    }
    txn&& if_value(std::string_view key, compare relation, bytes_view value) &&
    {
        return std::move(if_value(key, relation, value));
    }

    txn& if_version(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::version, relation, number);
    }
    txn&& if_version(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_version(key, relation, number));
    }

    txn& if_create_revision(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::create_revision, relation, number);
    }
    txn&& if_create_revision(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_create_revision(key, relation, number));
    }

    txn& if_mod_revision(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::mod_revision, relation, number);
    }
    txn&& if_mod_revision(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_mod_revision(key, relation, number));
    }

    txn& if_lease(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::lease, relation, number);
    }
    txn&& if_lease(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_lease(key, relation, number));
    }

    /// Holds if it holds for every key of the range.
    txn& if_range(const key_range& range, kv_field field, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if_range, range.key_.data(), range.key_.size(), range.end_data(), range.end_size(), field,
                   relation, number);
    }
    txn&& if_range(const key_range& range, kv_field field, compare relation, std::int64_t number) &&
    {
        return std::move(if_range(range, field, relation, number));
    }

    /// Holds if it holds for the value of every key of the range. Never holds for a range without keys.
    txn& if_range_value(const key_range& range, compare relation, bytes_view value) &
    {
        return add(etcd_kv_txn_if_range_value, range.key_.data(), range.key_.size(), range.end_data(), range.end_size(),
                   relation, value.data(), value.size());
    }
    txn&& if_range_value(const key_range& range, compare relation, bytes_view value) &&
    {
        return std::move(if_range_value(range, relation, value));
    }

    // Operations.

    txn& get(std::string_view key, const kv_get_options& settings = {}) &
    {
        return add(etcd_kv_txn_get, key.data(), key.size(), settings);
    }
    txn&& get(std::string_view key, const kv_get_options& settings = {}) && { return std::move(get(key, settings)); }

    txn& put(std::string_view key, bytes_view value, const kv_put_options& settings = {}) &
    {
        return add(etcd_kv_txn_put, key.data(), key.size(), value.data(), value.size(), settings);
    }
    txn&& put(std::string_view key, bytes_view value, const kv_put_options& settings = {}) &&
    {
        return std::move(put(key, value, settings));
    }

    txn& remove(std::string_view key, const kv_delete_options& settings = {}) &
    {
        return add(etcd_kv_txn_delete, key.data(), key.size(), settings);
    }
    txn&& remove(std::string_view key, const kv_delete_options& settings = {}) &&
    {
        return std::move(remove(key, settings));
    }

    /// Adds a copy of another transaction as one operation.
    txn& nested(const txn& inner) & { return add(etcd_kv_txn_txn, inner); }
    txn&& nested(const txn& inner) && { return std::move(nested(inner)); }

    /// The operations that follow run if a comparison does not hold.
    txn& otherwise() & { return add(etcd_kv_txn_else); }
    txn&& otherwise() && { return std::move(otherwise()); }

    /// Runs neither branch, and fails with status::lease_lost, unless the lock is still held in the store.
    txn& lock(const etcd::lock& held) & { return add(etcd_kv_txn_set_lock, held); }
    txn&& lock(const etcd::lock& held) && { return std::move(lock(held)); }

    /// The C object. (get(key) adds a read.)
    etcd_kv_txn* get() const noexcept { return options::get(); }

private:
    // The C transaction records a failed call itself, but cannot know that an argument was moved from.
    template <class Function, class... Arguments>
    txn& add(Function* function, const Arguments&... arguments) noexcept
    {
        const detail::checked_arguments checked{refused(), detail::refusal_of(&arguments)...};
        note(checked.refused().call, checked.refused().status, checked.refused().message);
        function(get(), detail::to_c(arguments)...);
        return *this;
    }
};

/// Reads at one revision, and writes that wait for a commit, from kv_client::stm. It is for a program that runs the loop
/// of kv_client::transact itself, as in a coroutine: read, write and commit, and all that again while the commit fails
/// with status::condition. Commit also after a failed read: the commit reports it, or begins the next run.
///
/// Pass the same context to all its calls. Without one, they share the client's request timeout, measured from the
/// creation. put, remove and discard must not run at the same time as another of its functions.
class stm : public detail::options<etcd_kv_stm> {
public:
    explicit stm(etcd_kv_stm* adopted) noexcept : options(adopted) {}

    /// Reads one key, as the puts and removes of this run have left it. A missing key gives an empty response.
    result<kv_response> get(std::string_view key, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_get), *this, context, key.data(), key.size());
    }
    future<kv_response> get_async(std::string_view key, const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_get_async), *this, context,
                                            key.data(), key.size());
    }

    /// Sets the value of a key at the commit, which also reports a mistake. The key keeps its lease, unless the options
    /// have a lease or a TTL.
    void put(std::string_view key, bytes_view value, const kv_put_options& settings = {}) noexcept
    {
        // The C object records a failed call itself, but cannot know that the options were moved from.
        note("etcd_kv_stm_put", settings.refused().status, settings.refused().message);
        etcd_kv_stm_put(get(), key.data(), key.size(), value.data(), value.size(), settings.get());
    }

    /// Deletes a key at the commit, which also reports a mistake (etcd_kv_stm_delete).
    void remove(std::string_view key) noexcept { etcd_kv_stm_delete(get(), key.data(), key.size()); }

    /// Forgets the writes of this run, to give up. Returns true if the run has read a value that is not committed, as it
    /// can with config::combine_updates. Then commit before you act on that value, and run again after status::condition.
    [[nodiscard]] bool discard() noexcept { return etcd_kv_stm_discard(get()); }

    /// Applies the writes, if none of the keys that were read has changed. Otherwise it pauses, fails with
    /// status::condition, and leaves the STM empty for the next run. Any other result ends the STM.
    result<kv_response> commit(const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_commit), *this, context);
    }
    future<kv_response> commit_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_commit_async), *this, context);
    }

    /// The C object. (get(key) reads a key.)
    etcd_kv_stm* get() const noexcept { return options::get(); }
};

namespace detail {

/// The result for a function that returns a value, void or a result.
template <class Returned>
struct as_result {
    static_assert(!std::is_same_v<Returned, error>, "to return an error, declare that the function returns an etcd::result");
    using type = result<Returned>;
};
template <class Value>
struct as_result<result<Value>> {
    using type = result<Value>;
};

template <class Function, class Argument>
using result_for = typename as_result<std::decay_t<std::invoke_result_t<Function&, Argument>>>::type;

} // namespace detail

/// One run of the function of kv_client::transact, which must not keep it or share it between threads. Its functions are
/// those of stm, with the context of the whole call.
class stm_run {
public:
    stm_run(const stm_run&) = delete;
    stm_run& operator=(const stm_run&) = delete;

    /// If it fails, return its error, or let value() throw it.
    result<kv_response> get(std::string_view key)
    {
        auto found = stm_.get(key, context_);
        if (found.error().status() == status::condition) is_outdated_ = true;
        return found;
    }
    void put(std::string_view key, bytes_view value, const kv_put_options& options = {}) noexcept
    {
        stm_.put(key, value, options);
    }
    void remove(std::string_view key) noexcept { stm_.remove(key); }

private:
    friend class kv_client;
    using maybe_value = std::optional<std::string>;

    stm_run(stm& changes, const context& limit) noexcept : stm_(changes), context_(limit) {}

    // The loop is here and not in etcd_kv_transact, so that no C frame lies between the function and its caller.
    template <class Function>
    static detail::result_for<Function, stm_run&> repeat(result<stm> made, Function& function, const context& limit)
    {
        if (!made) return made.error();
        for (;;) {
            stm_run run(*made, limit);
            auto returned = run.result_of(function);
            // The status alone would not do: the function's own calls can fail with status::condition too.
            if (!returned.has_value() && !run.is_outdated_ && !run.unconfirmed_ && !made->discard()) return returned;
            const auto committed = made->commit(limit);
#if ETCD_CLIENT_HPP_EXCEPTIONS
            if (committed && run.unconfirmed_) std::rethrow_exception(run.unconfirmed_);
#endif
            if (committed) return returned;
            if (committed.error().status() != status::condition) return committed.error();
        }
    }

    template <class Function>
    detail::result_for<Function, stm_run&> result_of(Function& function)
    {
#if ETCD_CLIENT_HPP_EXCEPTIONS
        try {
#endif
            if constexpr (std::is_void_v<std::invoke_result_t<Function&, stm_run&>>) {
                function(*this);
                return {};
            } else {
                return function(*this);
            }
#if ETCD_CLIENT_HPP_EXCEPTIONS
        } catch (const exception& thrown) {
            if (!is_outdated_ && !postpone_exception()) throw;
            return thrown.error();
        } catch (...) {
            if (!postpone_exception()) throw;
            return error(ETCD_ERR_CANCELED, nullptr);
        }
#endif
    }

    /// Keeps the current exception, if a commit has to confirm the value on which the function has thrown it.
    bool postpone_exception() noexcept
    {
        // The cancellation of a thread has no exception_ptr, so it passes at once.
        if (stm_.discard()) unconfirmed_ = std::current_exception();
        return unconfirmed_ != nullptr;
    }

    /// Turns the function of kv_client::update into one for kv_client::transact.
    template <class Function>
    static auto updating(std::string_view key, Function& function) noexcept
    {
        static_assert(std::is_invocable_v<Function&, maybe_value>, "the function of update takes a std::optional<std::string>");
        return [key, &function](stm_run& run) -> result<maybe_value> {
            const auto found = run.get(key);
            if (!found) return found.error();
            // It has a name, because the function may return a view of it.
            maybe_value current = found->first_value();
            return run.store(key, function(std::move(current)));
        };
    }

    template <class Value>
    result<maybe_value> store(std::string_view key, Value value)
    {
        maybe_value stored(std::move(value));
        if (stored) put(key, *stored);
        else remove(key);
        return stored;
    }
    template <class Value>
    result<maybe_value> store(std::string_view key, result<Value> returned)
    {
        if (!returned.has_value()) return returned.error();
        return store(key, std::move(returned).value());
    }

    stm& stm_;
    const context& context_;
    bool is_outdated_ = false;
    std::exception_ptr unconfirmed_;
};

namespace detail {

struct page_source {
    using parent = etcd_kv_scan;
    using element = kv_response;
    static result<element> next(parent* source, const etcd_context* context)
    {
        return call_c<element>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_next), source, context);
    }
    static bool is_end(const result<element>& page) { return page && page->empty(); }
    static bool is_final(const error&) noexcept { return true; }
};

} // namespace detail

/// Reads a range of any size page by page, at one revision. Use it from one thread at a time.
class kv_scan : public detail::owner<etcd_kv_scan> {
public:
    explicit kv_scan(etcd_kv_scan* adopted) noexcept : owner(adopted) {}

    /// Reads the next page. An empty page means the end. After an error, the next call goes on at the same key.
    result<kv_response> next(const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_next), get(), context);
    }
    future<kv_response> next_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_next_async), get(), context);
    }

    /// A loop over the scan gives a result<kv_response> for each page. An error is the last element; another loop
    /// continues with the page that failed.
    detail::sequence_iterator<detail::page_source> begin() const { return {get(), nullptr}; }
    detail::sequence_end end() const noexcept { return {}; }
    /// The same loop, limited as a whole by a context.
    detail::sequence<detail::page_source> pages(const context& context) const& { return {get(), context}; }
    detail::sequence<detail::page_source> pages(const context& context) const&& = delete;
};

/// Options for kv_client::watch.
class kv_watcher_options : public detail::options<etcd_kv_watcher_options> {
public:
    kv_watcher_options() noexcept = default;
    explicit kv_watcher_options(etcd_kv_watcher_options* adopted) noexcept : options(adopted) {}

    /// Watches all keys that begin with the key.
    kv_watcher_options& prefix(bool on = true) &
    {
        etcd_kv_watcher_options_set_prefix(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& prefix(bool on = true) && { return std::move(prefix(on)); }

    /// Watches the key and all greater keys.
    kv_watcher_options& from_key(bool on = true) &
    {
        etcd_kv_watcher_options_set_from_key(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& from_key(bool on = true) && { return std::move(from_key(on)); }

    /// Watches the keys from the key up to but excluding `end`.
    kv_watcher_options& range_end(std::string_view end) &
    {
        etcd_kv_watcher_options_set_range_end(made(), end.data(), end.size());
        return *this;
    }
    kv_watcher_options&& range_end(std::string_view end) && { return std::move(range_end(end)); }

    /// Starts with the first change after this revision.
    kv_watcher_options& after_revision(std::int64_t number) &
    {
        etcd_kv_watcher_options_set_after_revision(made(), number);
        return *this;
    }
    kv_watcher_options&& after_revision(std::int64_t number) && { return std::move(after_revision(number)); }

    /// Starts with the changes of this revision itself, and waits for it if need be. 1 means the whole history. It is
    /// rejected together with after_revision.
    kv_watcher_options& start_revision(std::int64_t number) &
    {
        etcd_kv_watcher_options_set_start_revision(made(), number);
        return *this;
    }
    kv_watcher_options&& start_revision(std::int64_t number) && { return std::move(start_revision(number)); }

    /// Delivers the whole state first, and again instead of an error if the history is lost.
    kv_watcher_options& state(bool on = true) &
    {
        etcd_kv_watcher_options_set_state(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& state(bool on = true) && { return std::move(state(on)); }

    /// Delivers the previous key-value with each change.
    kv_watcher_options& prev_kv(bool on = true) &
    {
        etcd_kv_watcher_options_set_prev_kv(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& prev_kv(bool on = true) && { return std::move(prev_kv(on)); }

    /// Omits puts.
    kv_watcher_options& skip_puts(bool on = true) &
    {
        etcd_kv_watcher_options_set_skip_puts(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& skip_puts(bool on = true) && { return std::move(skip_puts(on)); }

    /// Omits deletes.
    kv_watcher_options& skip_deletes(bool on = true) &
    {
        etcd_kv_watcher_options_set_skip_deletes(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& skip_deletes(bool on = true) && { return std::move(skip_deletes(on)); }

    /// The time within which a watch leaves a stopped or partitioned member. 0 = never.
    kv_watcher_options& idle_timeout(duration time) &
    {
        etcd_kv_watcher_options_set_idle_timeout_ms(made(), time.milliseconds());
        return *this;
    }
    kv_watcher_options&& idle_timeout(duration time) && { return std::move(idle_timeout(time)); }
};

/// One change, borrowed from its batch. After a delete it has only the key and the mod revision.
class kv_event : public key_value {
public:
    kv_event(const etcd_kv_events* batch, std::size_t index) noexcept
        : key_value(etcd_kv_events_kv(batch, index)), batch_(batch), index_(index)
    {
    }

    event_type type() const noexcept { return event_type(etcd_kv_events_type(batch_, index_)); }
    /// The key-value before the change. Absent for a new key, and without kv_watcher_options::prev_kv.
    key_value prev_kv() const noexcept { return key_value(etcd_kv_events_prev_kv(batch_, index_)); }

private:
    const etcd_kv_events* batch_;
    std::size_t index_;
};

namespace detail {

struct events_access {
    using parent = etcd_kv_events;
    using element = kv_event;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_events_len(list); }
    static element at(const parent* list, std::size_t index) noexcept { return kv_event(list, index); }
};

} // namespace detail

/// A batch: a range of all changes of one or more revisions, or the whole state.
class kv_events : public detail::owned_range<detail::events_access> {
public:
    using owned_range::owned_range;

    /// Whether this is the whole state, which replaces everything known before.
    bool is_state() const noexcept { return etcd_kv_events_is_state(get()); }
    /// Another watch can start after this revision.
    std::int64_t revision() const noexcept { return etcd_kv_events_revision(get()); }
    /// Returns another owner of the same batch, without copying the data.
    kv_events clone() const noexcept { return kv_events(etcd_kv_events_clone(get())); }
};

/// The argument of a kv_watcher's callback, valid only during the callback: a batch or an error.
class kv_watch_event {
public:
    kv_watch_event(const etcd_kv_events* batch, const etcd_error* error) noexcept
        : batch_(etcd_kv_events_clone(batch)), error_(error)
    {
    }

    bool has_value() const noexcept { return batch_.get() != nullptr; }
    explicit operator bool() const noexcept { return has_value(); }

    /// The batch; use clone() to keep it. It is empty for an error.
    const kv_events& operator*() const noexcept { return batch_; }
    const kv_events* operator->() const noexcept { return &batch_; }

    /// The error. Its status is ok for a batch.
    const error_view& error() const noexcept { return error_; }

private:
    kv_events batch_;
    error_view error_;
};

namespace detail {

inline result<kv_events> take_result(etcd_future* future, taken<kv_events>)
{
    return call_c<kv_events>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_kv_events), future);
}

struct batch_source {
    using parent = etcd_kv_watcher;
    using element = kv_events;
    static result<element> next(parent* source, const etcd_context* context)
    {
        return call_c<element>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_next), source, context);
    }
    static bool is_end(const result<element>& batch) noexcept
    {
        return batch.error().status() == status::closed || batch.error().status() == status::canceled;
    }
    static bool is_final(const error& error) noexcept { return !error.is_transient(); }
};

} // namespace detail

/// A watch on a key or range. Any thread may stop it. It may outlive its client, and stops when it is destroyed.
class kv_watcher : public detail::owner<etcd_kv_watcher> {
public:
    explicit kv_watcher(etcd_kv_watcher* adopted) noexcept : owner(adopted) {}

    /// Waits until etcd has accepted the watch. No later change is missed.
    result<void> ready(const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_ready), get(), context);
    }
    future<void> ready_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_ready_async), get(), context);
    }

    /// Waits for the next batch, indefinitely if there is no context.
    result<kv_events> next(const etcd::context& context = {}) const
    {
        return detail::call_c<kv_events>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_next), get(), context);
    }
    future<kv_events> next_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_events>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_next_async), get(), context);
    }

    /// A loop over the watcher gives a result<kv_events> for each batch and error. It ends when the watcher is stopped,
    /// the client closed or the context cancelled, and after an error that waiting cannot cure (error::is_transient).
    detail::sequence_iterator<detail::batch_source> begin() const { return {get(), nullptr}; }
    detail::sequence_end end() const noexcept { return {}; }
    /// The same loop, limited as a whole by a context.
    detail::sequence<detail::batch_source> batches(const context& context) const& { return {get(), context}; }
    detail::sequence<detail::batch_source> batches(const context& context) const&& = delete;

    /// Calls `receive(const etcd::kv_watch_event&)` for each batch and error, in order, inside queue::poll on `queue`.
    template <class Receive>
    result<void> start(const queue& queue, Receive&& receive) const
    {
        return register_callback(queue.get(), std::forward<Receive>(receive));
    }
    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> start(Receive&& receive) const
    {
        return register_callback(nullptr, std::forward<Receive>(receive));
    }

    /// Stops the watch permanently, and waits for a running call or callback to return.
    result<void> stop() const { return stop_ms(0); }
    /// As above, but waits up to `time` (at least a millisecond), then fails with status::deadline_exceeded.
    result<void> stop(duration time) const { return stop_ms(time.milliseconds() > 1 ? time.milliseconds() : 1); }

    /// The revision up to which all changes were delivered. Save it for kv_watcher_options::after_revision.
    std::int64_t revision() const noexcept { return etcd_kv_watcher_revision(get()); }

private:
    result<void> stop_ms(std::int64_t milliseconds) const
    {
        return detail::result_of("etcd_kv_watcher_stop", etcd_kv_watcher_stop(get(), milliseconds));
    }

    template <class Receive>
    result<void> register_callback(etcd_queue* queue, Receive&& receive) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, const kv_watch_event&>,
                      "the callback takes a const etcd::kv_watch_event&");
        const auto callback = detail::call_of(receive, pass_batch<function>);
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_start), get(), queue, callback,
                                    new function(std::forward<Receive>(receive)), &detail::drop<function>);
    }

    template <class Function>
    static void pass_batch(void* function, const etcd_kv_events* batch, const etcd_error* error) noexcept
    {
        detail::call_back([&] { (*static_cast<Function*>(function))(kv_watch_event(batch, error)); });
    }
};

namespace detail {

struct pairs_access {
    using parent = etcd_kv_response;
    using element = std::pair<std::string_view, std::string_view>;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_response_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return {key_values_access::at(list, index).key(), key_values_access::at(list, index).value()};
    }
};

} // namespace detail

/// All keys of a mirror at one revision, as a sorted map of views. Immutable. It may outlive the mirror.
class mirror_snapshot : public detail::owner<etcd_kv_response>, public detail::indexed<mirror_snapshot, detail::pairs_access> {
public:
    /// The keys of the response must ascend.
    explicit mirror_snapshot(etcd_kv_response* adopted) noexcept : owner(adopted) {}

    std::int64_t revision() const noexcept { return etcd_kv_response_revision(get()); }

    /// The pair of key and value, or end().
    const_iterator find(std::string_view key) const& noexcept
    {
        for (const_iterator first = begin(), last = end(); first != last;) {
            const const_iterator middle = first + (last - first) / 2;
            const int order = middle->first.compare(key);
            if (order == 0) return middle;
            if (order < 0) first = middle + 1;
            else last = middle;
        }
        return end();
    }
    const_iterator find(std::string_view key) const&& = delete;

    bool contains(std::string_view key) const noexcept { return find(key) != end(); }

    /// The value, or nothing if the key is missing.
    std::optional<std::string_view> operator[](std::string_view key) const& noexcept
    {
        const const_iterator found = find(key);
        if (found == end()) return std::nullopt;
        return found->second;
    }
    std::optional<std::string_view> operator[](std::string_view key) const&& = delete;
};

/// A copy in memory of all keys below a prefix, which follows etcd. Thread-safe. Keys include the prefix. Reads never
/// block, and fail with status::not_ready until the first state has arrived.
class mirror : public detail::owner<etcd_mirror> {
public:
    /// `prefix` is the one that etcd_mirror_new was given.
    mirror(etcd_mirror* adopted, std::string prefix) noexcept : owner(adopted), prefix_(std::move(prefix)) {}

    /// Waits for the first state, or for all changes up to a revision. Without a context there is no time limit.
    result<void> wait(std::int64_t revision = 0, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_wait), get(), context, revision);
    }
    future<void> wait_async(std::int64_t revision = 0, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_wait_async), get(), context, revision);
    }

    /// Waits until the mirror has all that was committed before this call.
    result<void> sync(const etcd::context& context = {}) const { return wait(-1, context); }
    future<void> sync_async(const etcd::context& context = {}) const { return wait_async(-1, context); }

    /// Waits until a key has changed after `known_revision`, and returns the mirror's revision. 0 waits for the first
    /// state.
    result<std::int64_t> changed(std::int64_t known_revision, const etcd::context& context = {}) const
    {
        return detail::call_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_changed), get(), context, known_revision);
    }
    future<std::int64_t> changed_async(std::int64_t known_revision, const etcd::context& context = {}) const
    {
        return detail::begin_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_changed_async), get(), context, known_revision);
    }

    /// Like kv_client::get, but from memory.
    result<kv_response> get(std::string_view key, const kv_get_options& options = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_get), get(), key.data(), key.size(), options);
    }

    /// Copies all keys at one revision. Two separate reads can show two revisions.
    result<mirror_snapshot> snapshot() const
    {
        return detail::call_c<mirror_snapshot>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_get), get(), prefix_.data(), prefix_.size(),
                                               kv_get_options().prefix());
    }

    /// A linearizable read of the prefix from memory: sync, and then snapshot. Without a context there is no time limit.
    /// A coroutine awaits sync_async instead, and then takes the snapshot.
    result<mirror_snapshot> current(const etcd::context& context = {}) const
    {
        const auto synced = sync(context);
        if (!synced) return synced.error();
        return snapshot();
    }

    /// The value, or nothing if the key is missing. This, contains and size throw, like result::value, where get would
    /// fail: before the first state, for a key outside the prefix, and after client::close.
    std::optional<std::string> operator[](std::string_view key) const { return get(key).value().first_value(); }
    bool contains(std::string_view key) const { return !get(key, kv_get_options().keys_only()).value().empty(); }
    std::size_t size() const
    {
        return static_cast<std::size_t>(get(prefix_, kv_get_options().prefix().count_only()).value().count());
    }

    /// The revision up to which the mirror has all changes; 0 before the first state.
    std::int64_t revision() const noexcept { return etcd_mirror_revision(get()); }
    /// Counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones.
    std::int64_t replacements() const noexcept { return etcd_mirror_replacements(get()); }
    /// The time since the mirror was last known to be current. Empty before the first state.
    std::optional<std::chrono::milliseconds> age() const noexcept
    {
        const std::int64_t milliseconds = etcd_mirror_age_ms(get());
        if (milliseconds < 0) return std::nullopt;
        return std::chrono::milliseconds(milliseconds);
    }

    /// The C object. (get(key) reads a key.)
    using owner::get;

private:
    std::string prefix_;
};

/// The key-value calls of a client, from client::kv. Thread-safe and cheap to copy. It must not outlive the client.
class kv_client {
public:
    explicit kv_client(etcd_client* borrowed) noexcept : client_(borrowed) {}

    /// Reads a key, or with options a range. A missing key gives an empty response.
    result<kv_response> get(std::string_view key, const kv_get_options& options = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get), client_, context, key.data(), key.size(),
                                           options);
    }
    future<kv_response> get_async(std::string_view key, const kv_get_options& options = {},
                                  const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get_async), client_, context, key.data(), key.size(),
                                            options);
    }

    /// Sets the value of a key.
    result<kv_response> put(std::string_view key, bytes_view value, const kv_put_options& options = {},
                            const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put), client_, context, key.data(), key.size(),
                                           value.data(), value.size(), options);
    }
    future<kv_response> put_async(std::string_view key, bytes_view value, const kv_put_options& options = {},
                                  const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put_async), client_, context, key.data(), key.size(),
                                            value.data(), value.size(), options);
    }

    /// Reads any number of keys at one revision. The response has a key_value for each key in order, which is absent if the
    /// key is missing. Without a deadline, each request has the request timeout.
    result<kv_response> get_many(const key_list& keys, const kv_get_options& options = {},
                                 const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get_many), client_, context,
                                           keys.keys_.pointers().data(), keys.keys_.lengths(), keys.size(), options);
    }
    future<kv_response> get_many_async(const key_list& keys, const kv_get_options& options = {},
                                       const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_get_many_async), client_, context,
                                            keys.keys_.pointers().data(), keys.keys_.lengths(), keys.size(), options);
    }

    /// Sets any number of keys in their order. It is not atomic: see error::written_count. Time is limited as for get_many.
    /// Of the options it takes `lease`, and `lock`, which fences each request.
    result<kv_response> put_many(const key_value_list& pairs, const kv_put_options& options = {},
                                 const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put_many), client_, context,
                                           pairs.keys_.pointers().data(), pairs.keys_.lengths(),
                                           pairs.values_.pointers().data(), pairs.values_.lengths(), pairs.size(), options);
    }
    future<kv_response> put_many_async(const key_value_list& pairs, const kv_put_options& options = {},
                                       const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_put_many_async), client_, context,
                                            pairs.keys_.pointers().data(), pairs.keys_.lengths(),
                                            pairs.values_.pointers().data(), pairs.values_.lengths(), pairs.size(), options);
    }

    /// Deletes a key, or with options a range (etcd_kv_delete). A missing key is not an error.
    result<kv_response> remove(std::string_view key, const kv_delete_options& options = {},
                               const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_delete), client_, context, key.data(), key.size(),
                                           options);
    }
    future<kv_response> remove_async(std::string_view key, const kv_delete_options& options = {},
                                     const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_delete_async), client_, context,
                                            key.data(), key.size(), options);
    }

    /// Runs a transaction. A comparison that does not hold is not an error: see kv_response::succeeded.
    result<kv_response> commit(const txn& transaction, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_commit), client_, context, transaction);
    }
    future<kv_response> commit_async(const txn& transaction, const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_kv_commit_async), client_, context, transaction);
    }

    /// Passes the key's value to `function(std::optional<std::string>)`, stores what that returns, and returns it too.
    /// Nothing stands for a missing key: returning it deletes. The key keeps its lease. Otherwise like transact.
    template <class Function>
    result<std::optional<std::string>> update(std::string_view key, Function&& function,
                                              const etcd::context& context = {}) const
    {
        return transact(stm_run::updating(key, function), context);
    }
    template <class Function>
    result<std::optional<std::string>> update(std::string_view key, Function&& function, const lock& held,
                                              const etcd::context& context = {}) const
    {
        return transact(stm_run::updating(key, function), held, context);
    }

    /// Calls `function(etcd::stm_run&)` on this thread, applies its writes together, and returns what it returns. If a
    /// key that it has read has changed meanwhile, it runs again, so it should have no other effect. The context, or
    /// else the request timeout, limits all runs together.
    ///
    /// The function may return a value, void or a result. Its error or exception is passed on, and nothing is written.
    ///
    /// With config::combine_updates it may read the uncommitted result of another update, whose revisions and version are
    /// 0. Then its error or exception, too, waits for that commit. If that fails, it runs again or the call fails.
    template <class Function>
    detail::result_for<Function, stm_run&> transact(Function&& function, const etcd::context& context = {}) const
    {
        return stm_run::repeat(stm(), function, context);
    }
    /// As above, but writes nothing, and fails with status::lease_lost, unless the lock is still held in the store.
    template <class Function>
    detail::result_for<Function, stm_run&> transact(Function&& function, const lock& held,
                                                    const etcd::context& context = {}) const
    {
        return stm_run::repeat(stm(held), function, context);
    }

    /// Creates an STM, the form of transact for coroutines and event loops. Sends nothing.
    result<etcd::stm> stm() const
    {
        return detail::call_c<etcd::stm>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_new), client_, nullptr);
    }
    /// As above, with a lock that fences the commit.
    result<etcd::stm> stm(const lock& held) const
    {
        // C would take it for "no lock", and write without a fence.
        if (held.get() == nullptr) {
            return error(detail::refusal{ETCD_ERR_INVALID_ARGUMENT, "the lock was moved or given away", "etcd_kv_stm_new"});
        }
        return detail::call_c<etcd::stm>(ETCD_CLIENT_HPP_NAMED(etcd_kv_stm_new), client_, held);
    }

    /// Discards the history of the whole store before a revision. `physical` waits until it has left the database.
    result<void> compact(std::int64_t revision, bool physical = false, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_compact), client_, context, revision, detail::flag(physical));
    }
    future<void> compact_async(std::int64_t revision, bool physical = false, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_kv_compact_async), client_, context, revision,
                                     detail::flag(physical));
    }

    /// Creates a scan of the keys that get would return. `page_size` is the most keys of a page; 0 lets the library
    /// choose.
    result<kv_scan> scan(std::string_view key, const kv_get_options& options, std::int64_t page_size = 0) const
    {
        return detail::call_c<kv_scan>(ETCD_CLIENT_HPP_NAMED(etcd_kv_scan_new), client_, key.data(), key.size(), options,
                                       page_size);
    }

    /// Creates a watcher. The watch starts with ready(), next(), start() or a loop.
    result<kv_watcher> watch(std::string_view key, const kv_watcher_options& options = {}) const
    {
        return detail::call_c<kv_watcher>(ETCD_CLIENT_HPP_NAMED(etcd_kv_watcher_new), client_, key.data(), key.size(), options);
    }

private:
    etcd_client* client_;
};

/// A role's permission on a range of keys, borrowed from its list.
struct range_permission {
    std::string_view key;
    /// "" for a single key, and one zero byte for a range without an end.
    std::string_view range_end;
    etcd::permission permission;
};

namespace detail {

struct permissions_access {
    using parent = etcd_ranges;
    using element = range_permission;
    static std::size_t size(const parent* list) noexcept { return etcd_ranges_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return {read_bytes(etcd_ranges_key, list, index), read_bytes(etcd_ranges_range_end, list, index),
                permission(etcd_ranges_permission(list, index))};
    }
};

} // namespace detail

/// The permissions of a role, ordered by key.
using range_permissions = detail::owned_range<detail::permissions_access>;

namespace detail {

inline result<range_permissions> take_result(etcd_future* future, taken<range_permissions>)
{
    return call_c<range_permissions>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_ranges), future);
}

} // namespace detail

// --- Maintenance ---

/// What a member reports about itself. Ids are hexadecimal, and sizes are bytes.
class member_status : public detail::owner<etcd_member_status> {
public:
    explicit member_status(etcd_member_status* adopted) noexcept : owner(adopted) {}

    std::string_view member_id() const& noexcept { return detail::view_of(etcd_member_status_member_id(get())); }
    std::string_view member_id() const&& = delete;
    std::string_view cluster_id() const& noexcept { return detail::view_of(etcd_member_status_cluster_id(get())); }
    std::string_view cluster_id() const&& = delete;
    std::string_view leader_id() const& noexcept { return detail::view_of(etcd_member_status_leader_id(get())); }
    std::string_view leader_id() const&& = delete;
    std::string_view version() const& noexcept { return detail::view_of(etcd_member_status_version(get())); }
    std::string_view version() const&& = delete;
    std::string_view storage_version() const& noexcept
    {
        return detail::view_of(etcd_member_status_storage_version(get()));
    }
    std::string_view storage_version() const&& = delete;
    std::string_view downgrade_version() const& noexcept
    {
        return detail::view_of(etcd_member_status_downgrade_version(get()));
    }
    std::string_view downgrade_version() const&& = delete;
    /// Problems such as alarms or a missing leader.
    strings_view errors() const& noexcept { return strings_view(etcd_member_status_errors(get())); }
    strings_view errors() const&& = delete;

    std::int64_t revision() const noexcept { return etcd_member_status_revision(get()); }
    std::int64_t db_size() const noexcept { return etcd_member_status_db_size(get()); }
    std::int64_t db_size_in_use() const noexcept { return etcd_member_status_db_size_in_use(get()); }
    std::int64_t db_quota() const noexcept { return etcd_member_status_db_quota(get()); }
    std::uint64_t raft_index() const noexcept { return etcd_member_status_raft_index(get()); }
    std::uint64_t raft_term() const noexcept { return etcd_member_status_raft_term(get()); }
    std::uint64_t raft_applied_index() const noexcept { return etcd_member_status_raft_applied_index(get()); }
    bool is_learner() const noexcept { return etcd_member_status_is_learner(get()); }
    bool is_downgrading() const noexcept { return etcd_member_status_is_downgrading(get()); }
};

/// The hash of a member's keys. Members that agree on both revisions but not on the hash have different data.
struct kv_hash {
    std::uint32_t hash;
    std::int64_t revision;
    std::int64_t compact_revision;
};

/// A raised alarm, borrowed from its list.
struct member_alarm {
    std::string_view member_id;
    alarm_type type;
};

namespace detail {

template <>
struct output<kv_hash> {
    kv_hash value{};

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&value.hash, &value.revision, &value.compact_revision, error);
    }
    result<kv_hash> take() noexcept { return value; }
};

struct alarms_access {
    using parent = etcd_alarms;
    using element = member_alarm;
    static std::size_t size(const parent* list) noexcept { return etcd_alarms_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return {view_of(etcd_alarms_member_id(list, index)), alarm_type(etcd_alarms_type(list, index))};
    }
};

} // namespace detail

/// The raised alarms of a cluster.
using alarms = detail::owned_range<detail::alarms_access>;

namespace detail {

inline result<member_status> take_result(etcd_future* future, taken<member_status>)
{
    return call_c<member_status>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_member_status), future);
}
inline result<kv_hash> take_result(etcd_future* future, taken<kv_hash>)
{
    return call_c<kv_hash>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_hash), future);
}
inline result<alarms> take_result(etcd_future* future, taken<alarms>)
{
    return call_c<alarms>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_alarms), future);
}

} // namespace detail

// --- Clients ---

/// A client for one etcd cluster. It is thread-safe, so its calls are const. The destructor does not block: calls in
/// progress on other threads run to completion.
class client : public detail::owner<etcd_client> {
public:
    explicit client(etcd_client* adopted) noexcept : owner(adopted) {}

    /// Creates a client from a configuration, or with all defaults (etcd_client_new). Sends no request.
    static result<client> make(const config& config = etcd::config())
    {
        if (config.reason_.status() != etcd::status::ok) return config.reason_;
        const auto create = [&](auto... out) { return etcd_client_new(config.get(), out...); };
        return detail::call<client>("etcd_client_new", create, config);
    }
    /// Creates a client with default settings for a comma-separated list of endpoints.
    static result<client> make(std::string_view endpoints) { return make(config().add_endpoint(endpoints)); }
    /// The same for a C string. NULL, as from std::getenv, is an error.
    template <class Text, detail::if_c_string<Text> = 0>
    static result<client> make(Text endpoints)
    {
        return make(config().add_endpoint(endpoints));
    }
    /// Creates a client from etcdctl's variables and ETCD_ENDPOINTS. To add other settings, use config::from_env.
    static result<client> from_env() { return detail::call_c<client>(ETCD_CLIENT_HPP_NAMED(etcd_client_from_env)); }

    /// Replaces the user name and password. Sessions, locks and watchers go on. Sends nothing, so a wrong password shows
    /// in the next call.
    result<void> set_credentials(std::string_view username, std::string_view password) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_credentials), c(),
                                    detail::text(username, user_has_nul), detail::text(password, password_has_nul));
    }

    /// Replaces the token, or the user name and password. Call it before the old token expires. Sessions, locks and watchers
    /// go on. An empty token means no credentials.
    result<void> set_token(std::string_view token) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_token), c(), detail::text(token, token_has_nul));
    }

    /// Sets or replaces one of the headers, such as an authorization that is about to expire. Sessions, locks and watchers go
    /// on. An empty value removes the header.
    result<void> set_header(std::string_view name, std::string_view value) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_header), c(), detail::text(name, header_has_nul),
                                    detail::text(value, header_has_nul));
    }

    // Key-values and mirrors.

    /// The v3 API.
    kv_client kv() const& noexcept { return kv_client(c()); }
    kv_client kv() const&& = delete;

    /// Creates a mirror of all keys that begin with `prefix`. Does not block: see mirror::wait.
    result<etcd::mirror> mirror(std::string_view prefix) const
    {
        std::string copy(prefix);
        etcd_mirror* made = nullptr;
        const auto created = detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_new), c(), prefix.data(), prefix.size(),
                                                  &made);
        if (!created) return created.error();
        return etcd::mirror(made, std::move(copy));
    }

    // Leases, sessions and registrations.

    /// Grants a lease that expires unless it is renewed. The id 0 lets etcd choose one.
    result<lease> lease_grant(duration ttl, std::int64_t id = 0, const etcd::context& context = {}) const
    {
        return detail::call_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_lease_grant), c(), context, ttl, id);
    }
    future<lease> lease_grant_async(duration ttl, std::int64_t id = 0, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_lease_grant_async), c(), context, ttl, id);
    }

    /// Ends a lease and deletes its keys.
    result<void> lease_revoke(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lease_revoke), c(), context, id);
    }
    future<void> lease_revoke_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_lease_revoke_async), c(), context, id);
    }

    /// Renews a lease once.
    result<lease> lease_keep_alive(std::int64_t id, const etcd::context& context = {}) const
    {
        const auto ttl_ms = detail::call_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_lease_keep_alive), c(), context, id);
        if (!ttl_ms) return ttl_ms.error();
        return lease{id, std::chrono::milliseconds(*ttl_ms)};
    }
    future<lease> lease_keep_alive_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease>(ETCD_CLIENT_HPP_NAMED(etcd_lease_keep_alive_async), c(), context, id);
    }

    /// Reads how long a lease lasts.
    result<lease_info> lease_get(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get), c(), context, id, 0);
    }
    future<lease_info> lease_get_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get_async), c(), context, id, 0);
    }

    /// Like lease_get, and lists the lease's keys.
    result<lease_info> lease_get_with_keys(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get), c(), context, id, 1);
    }
    future<lease_info> lease_get_with_keys_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<lease_info>(ETCD_CLIENT_HPP_NAMED(etcd_lease_get_async), c(), context, id, 1);
    }

    /// The ids of all leases.
    result<leases> lease_list(const etcd::context& context = {}) const
    {
        return detail::call_c<leases>(ETCD_CLIENT_HPP_NAMED(etcd_lease_list), c(), context);
    }
    future<leases> lease_list_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<leases>(ETCD_CLIENT_HPP_NAMED(etcd_lease_list_async), c(), context);
    }

    /// Grants a lease that renews itself (etcd_session_new). The context limits this call, not the session.
    result<etcd::session> session(duration ttl = std::chrono::seconds(60), const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_new), c(), context, ttl);
    }
    future<etcd::session> session_async(duration ttl = std::chrono::seconds(60), const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_new_async), c(), context, ttl);
    }

    /// Like session, for a lease that exists.
    result<etcd::session> session_resume(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_resume), c(), context, id);
    }
    future<etcd::session> session_resume_async(std::int64_t id, const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::session>(ETCD_CLIENT_HPP_NAMED(etcd_session_resume_async), c(), context, id);
    }

    /// Keeps a key in etcd while the registration lives (etcd_registration_new). Does not block.
    result<registration> register_key(std::string_view key, bytes_view value, duration ttl = std::chrono::seconds(60)) const
    {
        return detail::call_c<registration>(ETCD_CLIENT_HPP_NAMED(etcd_registration_new), c(), key.data(), key.size(),
                                            value.data(), value.size(), ttl);
    }

    // Locks and leaders.

    /// Waits for a lock, with a session of its own. The context limits the wait; without one there is no limit.
    result<etcd::lock> lock(std::string_view name, const lock_options& options = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags), c(), context,
                                          name.data(), name.size(), options.value_.data(), options.value_.size(),
                                          options.ttl_ms_, options.flags_);
    }
    future<etcd::lock> lock_async(std::string_view name, const lock_options& options = {},
                                  const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags_async), c(), context,
                                           name.data(), name.size(), options.value_.data(), options.value_.size(),
                                           options.ttl_ms_, options.flags_);
    }

    /// Like lock, but fails with status::locked if somebody holds it. error::kv is the holder. A reader fails only if a
    /// writer holds the lock or waits for it, and error::kv is then the oldest writer.
    result<etcd::lock> try_lock(std::string_view name, const lock_options& options = {},
                                const etcd::context& context = {}) const
    {
        return detail::call_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags), c(), context,
                                          name.data(), name.size(), options.value_.data(), options.value_.size(),
                                          options.ttl_ms_, options.flags_ | ETCD_LOCK_NO_WAIT);
    }
    future<etcd::lock> try_lock_async(std::string_view name, const lock_options& options = {},
                                      const etcd::context& context = {}) const
    {
        return detail::begin_c<etcd::lock>(ETCD_CLIENT_HPP_NAMED(etcd_client_lock_with_flags_async), c(), context,
                                           name.data(), name.size(), options.value_.data(), options.value_.size(),
                                           options.ttl_ms_, options.flags_ | ETCD_LOCK_NO_WAIT);
    }

    /// Locks, calls `job(const etcd::lock&)`, and unlocks, also if the job throws. Fails with status::lease_lost if the
    /// lock was lost meanwhile. The context limits only the wait for the lock. The job returns void.
    template <class Job>
    result<void> with_lock(std::string_view name, Job&& job, const lock_options& options = {},
                           const etcd::context& context = {}) const
    {
        static_assert(std::is_void_v<std::invoke_result_t<Job, const etcd::lock&>>,
                      "the job must return void: call value() on a result, or store it in a captured variable");
        const auto held = lock(name, options, context);
        if (!held) return held.error();
        std::forward<Job>(job)(*held);
        return held->unlock();
    }

    /// Reads the holder's key-value, or that of the oldest reader. The response is empty if nobody holds the lock.
    result<kv_response> lock_holder(std::string_view name, const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_holder), c(), context, name.data(), name.size());
    }
    future<kv_response> lock_holder_async(std::string_view name, const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_holder_async), c(), context,
                                            name.data(), name.size());
    }

    /// Like lock_holder, but waits until the holder or its value has changed. `known_revision` is 0 at first, and then
    /// front().mod_revision() of the last response.
    result<kv_response> lock_observe(std::string_view name, std::int64_t known_revision,
                                     const etcd::context& context = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_observe), c(), context, name.data(), name.size(),
                                           known_revision);
    }
    future<kv_response> lock_observe_async(std::string_view name, std::int64_t known_revision,
                                           const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_lock_observe_async), c(), context,
                                            name.data(), name.size(), known_revision);
    }

    // Keys.

    /// Reads a key or lists a directory.
    result<response> get(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_get), c(), context, detail::text(key, key_has_nul),
                                        options);
    }
    future<response> get_async(std::string_view key, const get_options& options = {}, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_get_async), c(), context,
                                         detail::text(key, key_has_nul), options);
    }

    /// Sets a key to a value, or creates a directory.
    result<response> set(std::string_view key, std::string_view value, const set_options& options = {},
                         const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_set), c(), context, detail::text(key, key_has_nul),
                                        value.data(), value.size(), options);
    }
    future<response> set_async(std::string_view key, std::string_view value, const set_options& options = {},
                               const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_set_async), c(), context,
                                         detail::text(key, key_has_nul), value.data(), value.size(), options);
    }

    /// Creates a key that does not exist yet.
    result<response> create(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create), c(), context, detail::text(key, key_has_nul),
                                        value.data(), value.size());
    }
    future<response> create_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create_async), c(), context,
                                         detail::text(key, key_has_nul), value.data(), value.size());
    }

    /// Updates an existing key and removes its TTL.
    result<response> update(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_update), c(), context, detail::text(key, key_has_nul),
                                        value.data(), value.size());
    }
    future<response> update_async(std::string_view key, std::string_view value, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_update_async), c(), context,
                                         detail::text(key, key_has_nul), value.data(), value.size());
    }

    /// Creates a key below `dir`, named by the server so that names sort in creation order.
    result<response> create_in_order(std::string_view dir, std::string_view value, const create_in_order_options& options = {},
                                     const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create_in_order), c(), context,
                                        detail::text(dir, dir_has_nul), value.data(), value.size(), options);
    }
    future<response> create_in_order_async(std::string_view dir, std::string_view value,
                                           const create_in_order_options& options = {}, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_create_in_order_async), c(), context,
                                         detail::text(dir, dir_has_nul), value.data(), value.size(), options);
    }

    /// Refreshes a key's TTL while it has `prev_value`, or any value if that is empty. Ends only with an error.
    result<void> keep_alive(std::string_view key, std::string_view prev_value, duration ttl, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_keys_keep_alive), c(), context, detail::text(key, key_has_nul),
                                    prev_value.data(), prev_value.size(), ttl);
    }
    future<void> keep_alive_async(std::string_view key, std::string_view prev_value, duration ttl,
                                  const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_keys_keep_alive_async), c(), context,
                                     detail::text(key, key_has_nul), prev_value.data(), prev_value.size(), ttl);
    }

    /// Deletes a key, or a directory if the options allow it (etcd_keys_delete).
    result<response> remove(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        return detail::call_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_delete), c(), context, detail::text(key, key_has_nul),
                                        options);
    }
    future<response> remove_async(std::string_view key, const delete_options& options = {}, const context& context = {}) const
    {
        return detail::begin_c<response>(ETCD_CLIENT_HPP_NAMED(etcd_keys_delete_async), c(), context,
                                         detail::text(key, key_has_nul), options);
    }

    /// Creates a watcher for the key (etcd_watcher_new). The watch starts with next() or start().
    result<watcher> watch(std::string_view key, const watcher_options& options = {}) const
    {
        return detail::call_c<watcher>(ETCD_CLIENT_HPP_NAMED(etcd_watcher_new), c(), detail::text(key, key_has_nul), options);
    }

    // Members.

    result<members> members_list(const context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_list), c(), context);
    }
    future<members> members_list_async(const context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_list_async), c(), context);
    }

    /// Adds a member. Returns a list that holds only the new member, with its assigned id.
    result<members> members_add(std::string_view peer_url, const context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add), c(), context,
                                       detail::text(peer_url, url_has_nul));
    }
    future<members> members_add_async(std::string_view peer_url, const context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_async), c(), context,
                                        detail::text(peer_url, url_has_nul));
    }

    /// Removes a member permanently.
    result<void> members_remove(std::string_view member_id, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_remove), c(), context,
                                    detail::text(member_id, id_has_nul));
    }
    future<void> members_remove_async(std::string_view member_id, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_remove_async), c(), context,
                                     detail::text(member_id, id_has_nul));
    }

    /// Replaces the peer URLs of a member.
    result<void> members_update(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_update), c(), context,
                                    detail::text(member_id, id_has_nul), peer_urls);
    }
    future<void> members_update_async(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_update_async), c(), context,
                                     detail::text(member_id, id_has_nul), peer_urls);
    }

    /// Returns the leader, as a list with one member.
    result<members> members_leader(const context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_leader), c(), context);
    }
    future<members> members_leader_async(const context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_leader_async), c(), context);
    }

    /// Like members_add, for a member that does not vote until it is promoted.
    result<members> members_add_learner(std::string_view peer_url, const etcd::context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_learner), c(), context,
                                       detail::text(peer_url, url_has_nul));
    }
    future<members> members_add_learner_async(std::string_view peer_url, const etcd::context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_learner_async), c(), context,
                                        detail::text(peer_url, url_has_nul));
    }

    /// Like members_add, or with `learner` like members_add_learner, for a member with several peer URLs.
    result<members> members_add_with_urls(const strings& peer_urls, bool learner = false,
                                          const etcd::context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_with_urls), c(), context, peer_urls,
                                       detail::flag(learner));
    }
    future<members> members_add_with_urls_async(const strings& peer_urls, bool learner = false,
                                                const etcd::context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_with_urls_async), c(), context, peer_urls,
                                        detail::flag(learner));
    }

    /// Makes a learner a voting member.
    result<void> members_promote(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_promote), c(), context,
                                    detail::text(member_id, id_has_nul));
    }
    future<void> members_promote_async(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_promote_async), c(), context,
                                     detail::text(member_id, id_has_nul));
    }

    // Auth: users and roles.

    /// Enables authentication in the cluster.
    result<void> auth_enable(const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_enable), c(), context);
    }
    future<void> auth_enable_async(const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_enable_async), c(), context);
    }

    result<void> auth_disable(const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_disable), c(), context);
    }
    future<void> auth_disable_async(const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_disable_async), c(), context);
    }

    /// Whether auth is enabled.
    result<bool> auth_status(const context& context = {}) const
    {
        return detail::call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_auth_status), c(), context);
    }
    future<bool> auth_status_async(const context& context = {}) const
    {
        return detail::begin_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_auth_status_async), c(), context);
    }

    /// Adds a user. If the user exists, the call fails and the password is kept.
    result<void> auth_user_add(std::string_view user, std::string_view password, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add), c(), context, detail::text(user, user_has_nul),
                                    detail::text(password, password_has_nul));
    }
    future<void> auth_user_add_async(std::string_view user, std::string_view password, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add_async), c(), context,
                                     detail::text(user, user_has_nul), detail::text(password, password_has_nul));
    }

    result<void> auth_user_change_password(std::string_view user, std::string_view password, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_change_password), c(), context,
                                    detail::text(user, user_has_nul), detail::text(password, password_has_nul));
    }
    future<void> auth_user_change_password_async(std::string_view user, std::string_view password,
                                                 const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_change_password_async), c(), context,
                                     detail::text(user, user_has_nul), detail::text(password, password_has_nul));
    }

    result<void> auth_user_remove(std::string_view user, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_remove), c(), context,
                                    detail::text(user, user_has_nul));
    }
    future<void> auth_user_remove_async(std::string_view user, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_remove_async), c(), context,
                                     detail::text(user, user_has_nul));
    }

    /// The names of a user's roles.
    result<strings> auth_user_get(std::string_view user, const context& context = {}) const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_get), c(), context,
                                       detail::text(user, user_has_nul));
    }
    future<strings> auth_user_get_async(std::string_view user, const context& context = {}) const
    {
        return detail::begin_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_get_async), c(), context,
                                        detail::text(user, user_has_nul));
    }

    /// The names of all users.
    result<strings> auth_user_list(const context& context = {}) const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_list), c(), context);
    }
    future<strings> auth_user_list_async(const context& context = {}) const
    {
        return detail::begin_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_list_async), c(), context);
    }

    /// Grants roles to a user: all of them or, on failure, none.
    result<void> auth_user_grant(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_grant), c(), context,
                                    detail::text(user, user_has_nul), roles);
    }
    future<void> auth_user_grant_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_grant_async), c(), context,
                                     detail::text(user, user_has_nul), roles);
    }

    /// Revokes roles from a user: all of them or, on failure, none.
    result<void> auth_user_revoke(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_revoke), c(), context,
                                    detail::text(user, user_has_nul), roles);
    }
    future<void> auth_user_revoke_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_revoke_async), c(), context,
                                     detail::text(user, user_has_nul), roles);
    }

    /// Adds a role without permissions.
    result<void> auth_role_add(std::string_view role, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_add), c(), context, detail::text(role, role_has_nul));
    }
    future<void> auth_role_add_async(std::string_view role, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_add_async), c(), context,
                                     detail::text(role, role_has_nul));
    }

    result<void> auth_role_remove(std::string_view role, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_remove), c(), context,
                                    detail::text(role, role_has_nul));
    }
    future<void> auth_role_remove_async(std::string_view role, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_remove_async), c(), context,
                                     detail::text(role, role_has_nul));
    }

    /// Lists the keys that a role may read and write.
    result<role> auth_role_get(std::string_view role, const context& context = {}) const
    {
        return detail::call_c<etcd::role>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_get), c(), context,
                                          detail::text(role, role_has_nul));
    }
    future<role> auth_role_get_async(std::string_view role, const context& context = {}) const
    {
        return detail::begin_c<etcd::role>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_get_async), c(), context,
                                           detail::text(role, role_has_nul));
    }

    /// The names of all roles.
    result<strings> auth_role_list(const context& context = {}) const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_list), c(), context);
    }
    future<strings> auth_role_list_async(const context& context = {}) const
    {
        return detail::begin_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_list_async), c(), context);
    }

    /// Grants a role permission on keys. "/a" matches that key only, and "/a*" every key with that prefix.
    result<void> auth_role_grant_kv(std::string_view role, const strings& prefixes, permission permission,
                                    const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_kv), c(), context,
                                    detail::text(role, role_has_nul), prefixes, permission);
    }
    future<void> auth_role_grant_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                          const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_kv_async), c(), context,
                                     detail::text(role, role_has_nul), prefixes, permission);
    }

    /// Revokes permissions from a role.
    result<void> auth_role_revoke_kv(std::string_view role, const strings& prefixes, permission permission,
                                     const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_kv), c(), context,
                                    detail::text(role, role_has_nul), prefixes, permission);
    }
    future<void> auth_role_revoke_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                           const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_kv_async), c(), context,
                                     detail::text(role, role_has_nul), prefixes, permission);
    }

    /// The revision of the users and roles. Needs etcd 3.5.
    result<std::uint64_t> auth_revision(const etcd::context& context = {}) const
    {
        return detail::call_c<std::uint64_t>(ETCD_CLIENT_HPP_NAMED(etcd_auth_revision), c(), context);
    }
    future<std::uint64_t> auth_revision_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<std::uint64_t>(ETCD_CLIENT_HPP_NAMED(etcd_auth_revision_async), c(), context);
    }

    /// Adds a user who logs in with the common name of a certificate.
    result<void> auth_user_add_without_password(std::string_view user, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add_without_password), c(), context,
                                    detail::text(user, user_has_nul));
    }
    future<void> auth_user_add_without_password_async(std::string_view user, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add_without_password_async), c(), context,
                                     detail::text(user, user_has_nul));
    }

    /// Grants a role of v3 a permission on whole keys: the namespace does not apply.
    result<void> auth_role_grant_range(std::string_view role, const key_range& range, permission permission,
                                       const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_range), c(), context,
                                    detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                    range.end_size(), permission);
    }
    future<void> auth_role_grant_range_async(std::string_view role, const key_range& range, permission permission,
                                             const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_range_async), c(), context,
                                     detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                     range.end_size(), permission);
    }

    /// Revokes a role's permission on exactly this range.
    result<void> auth_role_revoke_range(std::string_view role, const key_range& range, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_range), c(), context,
                                    detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                    range.end_size());
    }
    future<void> auth_role_revoke_range_async(std::string_view role, const key_range& range,
                                              const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_range_async), c(), context,
                                     detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                     range.end_size());
    }

    /// Lists a role's permissions.
    result<range_permissions> auth_role_ranges(std::string_view role, const etcd::context& context = {}) const
    {
        return detail::call_c<range_permissions>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_ranges), c(), context,
                                                 detail::text(role, role_has_nul));
    }
    future<range_permissions> auth_role_ranges_async(std::string_view role, const etcd::context& context = {}) const
    {
        return detail::begin_c<range_permissions>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_ranges_async), c(), context,
                                                  detail::text(role, role_has_nul));
    }

    // Endpoints and the health of the cluster.

    /// The etcd API that this client uses, or automatic until a call has detected it.
    etcd::protocol protocol() const noexcept { return static_cast<etcd::protocol>(etcd_client_protocol(c())); }

    /// The endpoints in the order in which they are tried.
    result<strings> endpoints() const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_client_endpoints), c());
    }
    /// Replaces the endpoints. On failure the old ones are kept.
    result<void> set_endpoints(const strings& endpoints) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_set_endpoints), c(), endpoints);
    }

    /// Replaces the endpoints with those that the members advertise.
    result<void> sync(const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_sync), c(), context);
    }
    future<void> sync_async(const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_sync_async), c(), context);
    }

    /// Syncs immediately and then every `interval`, on this thread. Returns only with an error.
    result<void> auto_sync(duration interval, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_auto_sync), c(), context, interval);
    }
    /// Syncs immediately and then every `interval` on the background thread, and continues after failures.
    result<void> start_auto_sync(duration interval) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_start_auto_sync), c(), interval);
    }
    result<void> stop_auto_sync() const
    {
        return detail::result_of("etcd_client_stop_auto_sync", etcd_client_stop_auto_sync(c()));
    }

    /// The versions of the responding server and its cluster.
    result<server_version> version(const context& context = {}) const
    {
        return detail::call_c<server_version>(ETCD_CLIENT_HPP_NAMED(etcd_client_version), c(), context);
    }
    future<server_version> version_async(const context& context = {}) const
    {
        return detail::begin_c<server_version>(ETCD_CLIENT_HPP_NAMED(etcd_client_version_async), c(), context);
    }

    /// Whether the first member that responds has a leader and can commit.
    result<bool> health(const context& context = {}) const
    {
        return detail::call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health), c(), context, nullptr);
    }
    future<bool> health_async(const context& context = {}) const
    {
        return detail::begin_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health_async), c(), context, nullptr);
    }

    /// Like health, for the member at this endpoint, which need not be one of the client's.
    result<bool> health_of(std::string_view endpoint, const context& context = {}) const
    {
        return detail::call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health), c(), context,
                                    detail::text(endpoint, url_has_nul));
    }
    future<bool> health_of_async(std::string_view endpoint, const context& context = {}) const
    {
        return detail::begin_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_client_health_async), c(), context,
                                     detail::text(endpoint, url_has_nul));
    }

    /// The server's statistics as JSON. `kind` is "self", "store" or "leader".
    result<std::string> stats(std::string_view kind, const context& context = {}) const
    {
        return detail::call_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_client_stats), c(), context,
                                           detail::text(kind, kind_has_nul));
    }
    future<std::string> stats_async(std::string_view kind, const context& context = {}) const
    {
        return detail::begin_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_client_stats_async), c(), context,
                                            detail::text(kind, kind_has_nul));
    }

    // Maintenance.

    /// What the member at this endpoint reports about itself; "" = the first that responds.
    result<member_status> maintenance_status(std::string_view endpoint = {}, const etcd::context& context = {}) const
    {
        return detail::call_c<member_status>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_status), c(), context,
                                             detail::optional_text(endpoint, url_has_nul));
    }
    future<member_status> maintenance_status_async(std::string_view endpoint = {}, const etcd::context& context = {}) const
    {
        return detail::begin_c<member_status>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_status_async), c(), context,
                                              detail::optional_text(endpoint, url_has_nul));
    }

    /// Rewrites a member's database. The member serves nothing meanwhile. Without a context there is no time limit.
    result<void> maintenance_defragment(std::string_view endpoint, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_defragment), c(), context,
                                    detail::text(endpoint, url_has_nul));
    }
    future<void> maintenance_defragment_async(std::string_view endpoint, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_defragment_async), c(), context,
                                     detail::text(endpoint, url_has_nul));
    }

    /// Hashes a member's keys up to a revision; 0 = the newest.
    result<kv_hash> maintenance_hash_kv(std::string_view endpoint = {}, std::int64_t revision = 0,
                                        const etcd::context& context = {}) const
    {
        return detail::call_c<kv_hash>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_hash_kv), c(), context,
                                       detail::optional_text(endpoint, url_has_nul), revision);
    }
    future<kv_hash> maintenance_hash_kv_async(std::string_view endpoint = {}, std::int64_t revision = 0,
                                              const etcd::context& context = {}) const
    {
        return detail::begin_c<kv_hash>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_hash_kv_async), c(), context,
                                        detail::optional_text(endpoint, url_has_nul), revision);
    }

    /// Makes a member the leader of the cluster.
    result<void> maintenance_move_leader(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_move_leader), c(), context,
                                    detail::text(member_id, id_has_nul));
    }
    future<void> maintenance_move_leader_async(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_move_leader_async), c(), context,
                                     detail::text(member_id, id_has_nul));
    }

    /// Checks, starts or cancels a downgrade to a version such as "3.6". Returns the cluster's version.
    result<std::string> maintenance_downgrade(downgrade_action action, std::string_view version = {},
                                              const etcd::context& context = {}) const
    {
        const detail::text target(version, "version: it holds a NUL, which cannot be passed on");
        const auto run = [&](char** text, std::size_t* length, etcd_error** error) {
            const etcd_status status = etcd_maintenance_downgrade(c(), context.get(), detail::to_c(action), target.c_str(), text, error);
            if (status == ETCD_OK) *length = std::char_traits<char>::length(*text);
            return status;
        };
        return detail::call<std::string>("etcd_maintenance_downgrade", run, target);
    }
    future<std::string> maintenance_downgrade_async(downgrade_action action, std::string_view version = {},
                                                    const etcd::context& context = {}) const
    {
        return detail::begin_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_downgrade_async), c(), context, action,
                                            detail::text(version, "version: it holds a NUL, which cannot be passed on"));
    }

    /// Lists the raised alarms.
    result<alarms> maintenance_alarms(const etcd::context& context = {}) const
    {
        return detail::call_c<alarms>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_alarms), c(), context);
    }
    future<alarms> maintenance_alarms_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<alarms>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_alarms_async), c(), context);
    }

    /// Disarms alarms. "" means every member, and alarm_type::none every type.
    result<void> maintenance_disarm(std::string_view member_id = {}, alarm_type type = alarm_type::none,
                                    const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_disarm), c(), context,
                                    detail::optional_text(member_id, id_has_nul), type);
    }
    future<void> maintenance_disarm_async(std::string_view member_id = {}, alarm_type type = alarm_type::none,
                                          const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_disarm_async), c(), context,
                                     detail::optional_text(member_id, id_has_nul), type);
    }

    /// Saves a member's database in a file, completely or not at all. Without a context there is no time limit.
    result<void> maintenance_snapshot(std::string_view endpoint, std::string_view path, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_snapshot), c(), context,
                                    detail::text(endpoint, url_has_nul), detail::text(path, path_has_nul), nullptr, nullptr);
    }

    /// As above, and calls `progress(received, remaining)` with numbers of bytes, on this thread. To stop, cancel the
    /// context. If `progress` throws, std::terminate is called.
    template <class Progress, class = std::enable_if_t<std::is_invocable_v<Progress&, std::uint64_t, std::uint64_t>>>
    result<void> maintenance_snapshot(std::string_view endpoint, std::string_view path, Progress progress,
                                      const etcd::context& context = {}) const
    {
        const etcd_snapshot_fn pass = [](void* function, std::uint64_t received, std::uint64_t remaining) noexcept {
            (*static_cast<Progress*>(function))(received, remaining);
        };
        const auto callback = detail::call_of(progress, pass);
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_maintenance_snapshot), c(), context,
                                    detail::text(endpoint, url_has_nul), detail::text(path, path_has_nul), callback,
                                    std::addressof(progress));
    }

    // Monitoring.

    /// The client's counters as Prometheus text. Their names begin with `prefix`; "" = "etcd_client".
    result<std::string> metrics(std::string_view prefix = {}) const
    {
        return detail::call_c<std::string>(ETCD_CLIENT_HPP_NAMED(etcd_client_metrics), c(),
                                           detail::optional_text(prefix, prefix_has_nul));
    }

    /// Probes the cluster every `interval`, and calls `receive(bool reachable, etcd::error_view reason)` at each
    /// change, inside queue::poll on `queue`. This ends with the context, the client or the queue.
    template <class Receive>
    result<void> on_reachability(const queue& queue, Receive&& receive, duration interval = std::chrono::seconds(1),
                                 const etcd::context& context = {}) const
    {
        return probe(queue.get(), std::forward<Receive>(receive), interval, context);
    }
    /// As above, but on the library's callback thread. If `receive` throws, std::terminate is called.
    template <class Receive>
    result<void> on_reachability(Receive&& receive, duration interval = std::chrono::seconds(1),
                                 const etcd::context& context = {}) const
    {
        return probe(nullptr, std::forward<Receive>(receive), interval, context);
    }

    // Closing.

    /// Ends all calls with status::closed, and waits until they have returned and the library's threads have exited.
    /// Revokes the leases of sessions, locks and registrations.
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

    template <class Receive>
    result<void> probe(etcd_queue* queue, Receive&& receive, duration interval, const context& context) const
    {
        using function = std::decay_t<Receive>;
        static_assert(std::is_invocable_v<function&, bool, error_view>, "the callback takes a bool and an etcd::error_view");
        const etcd_reachability_fn pass = [](void* kept, bool reachable, const etcd_error* reason) noexcept {
            detail::call_back([&] { (*static_cast<function*>(kept))(reachable, error_view(reason)); });
        };
        const auto callback = detail::call_of(receive, pass);
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_client_on_reachability), c(), context, interval, queue,
                                    callback, new function(std::forward<Receive>(receive)), &detail::drop<function>);
    }

    static constexpr const char* key_has_nul = "key: it holds a NUL, which cannot be passed on";
    static constexpr const char* dir_has_nul = "dir: it holds a NUL, which cannot be passed on";
    static constexpr const char* url_has_nul = "URL: it holds a NUL, which cannot be passed on";
    static constexpr const char* id_has_nul = "member_id: it holds a NUL, which cannot be passed on";
    static constexpr const char* user_has_nul = "user: it holds a NUL, which cannot be passed on";
    static constexpr const char* password_has_nul = "password: it holds a NUL, which cannot be passed on";
    static constexpr const char* token_has_nul = "token: it holds a NUL, which cannot be passed on";
    static constexpr const char* header_has_nul = "header: it holds a NUL, which cannot be passed on";
    static constexpr const char* role_has_nul = "role: it holds a NUL, which cannot be passed on";
    static constexpr const char* path_has_nul = "path: it holds a NUL, which cannot be passed on";
    static constexpr const char* prefix_has_nul = "prefix: it holds a NUL, which cannot be passed on";
    static constexpr const char* kind_has_nul = "kind: it holds a NUL, which cannot be passed on";
};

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

// For auto [key, value].
template <>
struct std::tuple_size<etcd::key_value> : std::integral_constant<std::size_t, 2> {};
template <std::size_t Index>
struct std::tuple_element<Index, etcd::key_value> {
    using type = std::string_view;
};
template <>
struct std::tuple_size<etcd::kv_event> : std::tuple_size<etcd::key_value> {};
template <std::size_t Index>
struct std::tuple_element<Index, etcd::kv_event> : std::tuple_element<Index, etcd::key_value> {};

#if defined(__cpp_lib_ranges)
// Iterators do not refer to their range, so they may outlive it, and a temporary range can start a pipeline:
// node.children() | std::views::...
template <class Access>
inline constexpr bool std::ranges::enable_borrowed_range<etcd::detail::borrowed_range<Access>> = true;
template <class Access>
inline constexpr bool std::ranges::enable_view<etcd::detail::borrowed_range<Access>> = true;
#endif

#undef ETCD_CLIENT_HPP_EXCEPTIONS
#undef ETCD_CLIENT_HPP_NAMED
#undef ETCD_CLIENT_HPP_NAMESPACE
#undef ETCD_CLIENT_HPP_VISIBLE

#endif // ETCD_CLIENT_HPP
