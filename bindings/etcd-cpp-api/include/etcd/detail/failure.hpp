// From the errors of the C API to the codes and messages of a Response.
#pragma once

#include "../v3/action_constants.hpp"
#include "handles.hpp"

#include <atomic>
#include <cstdio>
#include <string>
#include <utility>

namespace etcdv3 {
namespace detail {

/// Why a call has failed. It is false after a success.
struct Failure {
    Failure() = default;
    Failure(int error_code, std::string text) : code(error_code), message(std::move(text)) {}
    explicit operator bool() const { return code != 0; }

    int code = 0;
    std::string message;
    /// Waiting can cure it, so the same call may succeed later.
    bool is_transient = false;
    bool maybe_applied = false;
    /// It is transient, and some member is silent or has no leader. The watches of etcd-cpp-apiv3 do not notice that, and keep waiting.
    bool is_stall = false;
    int32_t api_code = 0;
    uint64_t api_index = 0;
};

/// The library finds some refusals by itself, and then has no code from etcd.
inline int code_of_refusal(const etcd_error* error)
{
    if (etcd_error_grpc_code(error) != 0) return etcd_error_grpc_code(error);
    switch (etcd_error_api_code(error)) {
    case c::api_compacted:
    case c::api_future_revision: return ERROR_GRPC_OUT_OF_RANGE;
    case c::api_lease_not_found:
    case c::api_member_not_found: return ERROR_GRPC_NOT_FOUND;
    case c::api_permission_denied: return ERROR_GRPC_PERMISSION_DENIED;
    default: return ERROR_GRPC_UNKNOWN;
    }
}

/// Null if there is none. The library words the refusals of members as etcd v2 does.
inline const char* text_of_refusal(const etcd_error* error)
{
    switch (etcd_error_api_code(error)) {
    case c::api_member_not_found: return "etcdserver: member not found";
    case c::api_member_exists: return "etcdserver: member ID already exist";
    case c::api_peer_url_exists: return "etcdserver: Peer URLs already exists";
    default: return etcd_error_api_message(error);
    }
}

inline int code_of_status(etcd_status status)
{
    switch (status) {
    case c::err_invalid_argument: return ERROR_GRPC_INVALID_ARGUMENT;
    case c::err_canceled: return ERROR_GRPC_CANCELLED;
    case c::err_deadline_exceeded: return ERROR_GRPC_DEADLINE_EXCEEDED;
    case c::err_closed:
    case c::err_forked:
    case c::err_would_deadlock: return ERROR_GRPC_FAILED_PRECONDITION;
    case c::err_unsupported:
    case c::err_api_not_served: return ERROR_GRPC_UNIMPLEMENTED;
    case c::err_too_large:
    case c::err_no_memory: return ERROR_GRPC_RESOURCE_EXHAUSTED;
    default: return status >= c::err_cluster && status < c::err_api ? ERROR_GRPC_UNAVAILABLE : ERROR_GRPC_INTERNAL;
    }
}

/// Programs compare the text of a refusal, so the advice for those that need an operator goes to stderr, once for each kind.
inline void print_advice(const etcd_error* error)
{
    static std::atomic<bool> told_of_space(false), told_of_permission(false);
    const int32_t code = etcd_error_api_code(error);
    if ((code == c::api_no_space && !told_of_space.exchange(true)) ||
        (code == c::api_permission_denied && !told_of_permission.exchange(true)))
        std::fprintf(stderr, "libetcd_client: %s\n", etcd_error_message(error));
}

inline bool has_stalled_member(const etcd_error* error)
{
    for (size_t index = 0; index < etcd_error_list_len(error); ++index) {
        if (has_stalled_member(etcd_error_list_get(error, index))) return true;
    }
    const etcd_status status = etcd_error_status(error);
    return status == c::err_timeout || status == c::err_no_leader || etcd_error_api_code(error) == c::api_raft_internal;
}

/// `error` may be null.
inline Failure failure_of(etcd_status status, const etcd_error* error)
{
    if (status == c::ok) return {};
    const bool refused = status == c::err_api || status == c::err_auth || status == c::err_members;
    if (refused) print_advice(error);
    const char* message = refused ? text_of_refusal(error) : nullptr;
    if (message == nullptr) message = error != nullptr ? etcd_error_message(error) : etcd_status_text(status);

    Failure failure(refused ? code_of_refusal(error) : code_of_status(status), message);
    failure.api_code = etcd_error_api_code(error);
    failure.api_index = etcd_error_api_index(error);
    failure.is_transient = etcd_error_is_transient(error);
    failure.is_stall = failure.is_transient && has_stalled_member(error);
    failure.maybe_applied = etcd_error_outcome(error) != c::not_applied;
    return failure;
}

// Programs compare these texts.
inline Failure key_not_found() { return {ERROR_KEY_NOT_FOUND, "etcd-cpp-apiv3: key not found"}; }
inline Failure compare_failed() { return {ERROR_COMPARE_FAILED, "etcd-cpp-apiv3: compare failed"}; }
inline Failure key_already_exists() { return {ERROR_KEY_ALREADY_EXISTS, "etcd-cpp-apiv3: key already exists"}; }

} // namespace detail
} // namespace etcdv3
