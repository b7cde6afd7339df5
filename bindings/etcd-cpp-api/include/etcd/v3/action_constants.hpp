// The values of Response::action() and Response::error_code().
#pragma once

#include <string>

namespace etcdv3 {

constexpr const char* GET_ACTION = "get";
constexpr const char* SET_ACTION = "set";
constexpr const char* PUT_ACTION = SET_ACTION;
constexpr const char* CREATE_ACTION = "create";
constexpr const char* UPDATE_ACTION = "update";
constexpr const char* DELETE_ACTION = "delete";
constexpr const char* COMPARESWAP_ACTION = "compareAndSwap";
constexpr const char* COMPAREDELETE_ACTION = "compareAndDelete";
constexpr const char* TXN_ACTION = "txn";
constexpr const char* WATCH_ACTION = "watch";

constexpr const char* LEASEGRANT = "leasegrant";
constexpr const char* LEASEKEEPALIVE = "leasekeepalive";
constexpr const char* LEASETIMETOLIVE = "leasetimetolive";
constexpr const char* LEASELEASES = "leaseleases";
constexpr const char* LEASEREVOKE = "leaserevoke";

constexpr const char* LISTMEMBER = "listmember";
constexpr const char* ADDMEMBER = "addmember";
constexpr const char* REMOVEMEMBER = "removemember";

constexpr const char* LOCK_ACTION = "lock";
constexpr const char* UNLOCK_ACTION = "unlock";
constexpr const char* CAMPAIGN_ACTION = "campaign";
constexpr const char* LEADER_ACTION = "leader";
constexpr const char* RESIGN_ACTION = "resign";
// etcd-cpp-apiv3 spells these two in this way.
constexpr const char* PROCLAIM_ACTION = "preclaim";
constexpr const char* OBSERVE_ACTION = "obverse";

/// One zero byte. As the end of a range, it means all keys from the first one on.
const std::string NUL(1, '\0'); // NOLINT(cert-err58-cpp): one byte needs no allocation

// gRPC's status codes.
constexpr int ERROR_GRPC_OK = 0;
constexpr int ERROR_GRPC_CANCELLED = 1;
constexpr int ERROR_GRPC_UNKNOWN = 2;
constexpr int ERROR_GRPC_INVALID_ARGUMENT = 3;
constexpr int ERROR_GRPC_DEADLINE_EXCEEDED = 4;
constexpr int ERROR_GRPC_NOT_FOUND = 5;
constexpr int ERROR_GRPC_ALREADY_EXISTS = 6;
constexpr int ERROR_GRPC_PERMISSION_DENIED = 7;
constexpr int ERROR_GRPC_RESOURCE_EXHAUSTED = 8;
constexpr int ERROR_GRPC_FAILED_PRECONDITION = 9;
constexpr int ERROR_GRPC_ABORTED = 10;
constexpr int ERROR_GRPC_OUT_OF_RANGE = 11;
constexpr int ERROR_GRPC_UNIMPLEMENTED = 12;
constexpr int ERROR_GRPC_INTERNAL = 13;
constexpr int ERROR_GRPC_UNAVAILABLE = 14;
constexpr int ERROR_GRPC_DATA_LOSS = 15;
constexpr int ERROR_GRPC_UNAUTHENTICATED = 16;

// etcd has answered, and the state of the key was not the one that the call needs.
constexpr int ERROR_KEY_NOT_FOUND = 100;
constexpr int ERROR_COMPARE_FAILED = 101;
constexpr int ERROR_KEY_ALREADY_EXISTS = 105;

/// No call returns this code.
constexpr int ERROR_ACTION_CANCELLED = 106;

} // namespace etcdv3
