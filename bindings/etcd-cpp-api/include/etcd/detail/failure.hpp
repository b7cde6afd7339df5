// From the errors of the C API to the codes and messages of a Response.
#pragma once

#include "../v3/action_constants.hpp"
#include "handles.hpp"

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
    /// The cluster was out of reach, so the same call may succeed later.
    bool is_outage = false;
    bool maybe_applied = false;
    int32_t api_code = 0;
    uint64_t api_index = 0;
};

/// The library finds some refusals by itself, and then has no code from etcd.
inline int code_of_refusal(const etcd_error* error)
{
    if (etcd_error_grpc_code(error) != 0) return etcd_error_grpc_code(error);
    switch (etcd_error_api_code(error)) {
    case ETCD_API_COMPACTED:
    case ETCD_API_FUTURE_REVISION: return ERROR_GRPC_OUT_OF_RANGE;
    case ETCD_API_LEASE_NOT_FOUND:
    case ETCD_API_MEMBER_NOT_FOUND: return ERROR_GRPC_NOT_FOUND;
    case ETCD_API_PERMISSION_DENIED: return ERROR_GRPC_PERMISSION_DENIED;
    default: return ERROR_GRPC_UNKNOWN;
    }
}

/// Null if there is none. The library words the refusals of members as etcd v2 does.
inline const char* text_of_refusal(const etcd_error* error)
{
    switch (etcd_error_api_code(error)) {
    case ETCD_API_MEMBER_NOT_FOUND: return "etcdserver: member not found";
    case ETCD_API_MEMBER_EXISTS: return "etcdserver: member ID already exist";
    case ETCD_API_PEER_URL_EXISTS: return "etcdserver: Peer URLs already exists";
    default: return etcd_error_api_message(error);
    }
}

inline int code_of_status(etcd_status status)
{
    switch (status) {
    case ETCD_ERR_INVALID_ARGUMENT: return ERROR_GRPC_INVALID_ARGUMENT;
    case ETCD_ERR_CANCELED: return ERROR_GRPC_CANCELLED;
    case ETCD_ERR_DEADLINE_EXCEEDED: return ERROR_GRPC_DEADLINE_EXCEEDED;
    case ETCD_ERR_CLOSED:
    case ETCD_ERR_FORKED:
    case ETCD_ERR_WOULD_DEADLOCK: return ERROR_GRPC_FAILED_PRECONDITION;
    case ETCD_ERR_UNSUPPORTED:
    case ETCD_ERR_API_NOT_SERVED: return ERROR_GRPC_UNIMPLEMENTED;
    case ETCD_ERR_TOO_LARGE:
    case ETCD_ERR_NO_MEMORY: return ERROR_GRPC_RESOURCE_EXHAUSTED;
    default: return status >= ETCD_ERR_CLUSTER && status < ETCD_ERR_API ? ERROR_GRPC_UNAVAILABLE : ERROR_GRPC_INTERNAL;
    }
}

/// `error` may be null.
inline Failure failure_of(etcd_status status, const etcd_error* error)
{
    if (status == ETCD_OK) return {};
    const bool refused = status == ETCD_ERR_API || status == ETCD_ERR_AUTH || status == ETCD_ERR_MEMBERS;
    const char* message = refused ? text_of_refusal(error) : nullptr;
    if (message == nullptr) message = error != nullptr ? etcd_error_message(error) : etcd_status_text(status);

    Failure failure(refused ? code_of_refusal(error) : code_of_status(status), message);
    failure.api_code = etcd_error_api_code(error);
    failure.api_index = etcd_error_api_index(error);
    failure.is_outage = failure.code == ERROR_GRPC_UNAVAILABLE || failure.api_code == ETCD_API_TOO_MANY_REQUESTS;
    failure.maybe_applied = etcd_error_outcome(error) != ETCD_NOT_APPLIED;
    return failure;
}

// Programs compare these texts.
inline Failure key_not_found() { return {ERROR_KEY_NOT_FOUND, "etcd-cpp-apiv3: key not found"}; }
inline Failure compare_failed() { return {ERROR_COMPARE_FAILED, "etcd-cpp-apiv3: compare failed"}; }
inline Failure key_already_exists() { return {ERROR_KEY_ALREADY_EXISTS, "etcd-cpp-apiv3: key already exists"}; }

} // namespace detail
} // namespace etcdv3
