//! Statuses, etcd's error codes, and outcomes.

use std::ffi::c_char;

use crate::api::raw::Status;

/// The result of a call: ETCD_OK or one of the ETCD_ERR_ constants. The range identifies the source of an error: 1 to
/// 99 the caller, 100 to 199 the context, 200 to 299 the cluster, 300 to 399 one endpoint, 400 to 499 the response, 900
/// to 999 the library. Later versions may add statuses; handle an unknown one by its range.
pub type etcd_status = i32;

/// Success.
pub const ETCD_OK: etcd_status = 0;
/// An argument is invalid; the message starts with its name. Nothing was sent.
///
/// Correct the argument.
pub const ETCD_ERR_INVALID_ARGUMENT: etcd_status = 1;
/// The client was closed, or the object of the call was closed, stopped, detached or freed.
///
/// Stop using the object, and free it.
pub const ETCD_ERR_CLOSED: etcd_status = 2;
/// A blocking call was refused because it was made inside a library callback.
///
/// Use the call's asynchronous form, or make it after the callback has returned.
pub const ETCD_ERR_WOULD_DEADLOCK: etcd_status = 3;
/// The object was created before fork(); the child can only free it.
///
/// Create a new client in the child.
pub const ETCD_ERR_FORKED: etcd_status = 4;
/// Another call of this kind is running on the same object.
///
/// Let one thread or callback at a time read from the object.
pub const ETCD_ERR_BUSY: etcd_status = 5;
/// The result was already taken.
///
/// Keep the result of the first call.
pub const ETCD_ERR_ALREADY_TAKEN: etcd_status = 6;
/// The result is not available yet.
///
/// Wait for it, or try later.
pub const ETCD_ERR_NOT_READY: etcd_status = 7;
/// Not supported by this version, this server or this system; the message says which.
///
/// Do without the feature, or upgrade etcd.
pub const ETCD_ERR_UNSUPPORTED: etcd_status = 8;
/// The context was cancelled.
///
/// After a write, check etcd_error_outcome.
pub const ETCD_ERR_CANCELED: etcd_status = 100;
/// The context's deadline or the client's request timeout expired.
///
/// After a write, check etcd_error_outcome. Then try with more time, or check that the cluster has a quorum.
pub const ETCD_ERR_DEADLINE_EXCEEDED: etcd_status = 101;
/// No endpoint returned a usable response. The error's list gives the reason for each endpoint.
///
/// Every endpoint has been tried, so pause before the next call. If it lasts, correct what etcd_error_detail names.
pub const ETCD_ERR_CLUSTER: etcd_status = 200;
/// The list of endpoints is empty.
///
/// Give at least one endpoint.
pub const ETCD_ERR_NO_ENDPOINTS: etcd_status = 201;
/// The leader's endpoint could not be found.
///
/// Try again after the election, and check the leader's --advertise-client-urls.
pub const ETCD_ERR_NO_LEADER_ENDPOINT: etcd_status = 202;
/// No responding server serves the API that the client uses (etcd_config_set_protocol); the message says what to do.
///
/// Check that the endpoint is etcd's client port, and that the protocol suits the server.
pub const ETCD_ERR_API_NOT_SERVED: etcd_status = 203;
/// The connection could not be established.
///
/// Check that etcd runs, and that its --listen-client-urls include this address.
pub const ETCD_ERR_CONNECT: etcd_status = 300;
/// The endpoint's host name could not be resolved.
///
/// Check the name and the system's resolver.
pub const ETCD_ERR_DNS: etcd_status = 301;
/// TLS failed: the client or the server rejected a certificate, a certificate file is unusable, or only one side uses
/// TLS.
///
/// The message names the certificate, file or scheme to change.
pub const ETCD_ERR_TLS: etcd_status = 302;
/// The connection was lost.
///
/// After a write, check etcd_error_outcome. The next call connects again.
pub const ETCD_ERR_IO: etcd_status = 303;
/// The endpoint did not respond within the attempt's time limit: see etcd_config_set_header_timeout_ms.
///
/// After a write, check etcd_error_outcome. If it recurs, check the member's disk and network.
pub const ETCD_ERR_TIMEOUT: etcd_status = 304;
/// The endpoint returned an HTTP status of 500 or above.
///
/// After a write, check etcd_error_outcome. Read the log of the member, or of a proxy in front of it.
pub const ETCD_ERR_HTTP_STATUS: etcd_status = 305;
/// The endpoint reported that it has no leader.
///
/// Try again after the election. If it lasts, check that a majority of the members can reach each other.
pub const ETCD_ERR_NO_LEADER: etcd_status = 306;
/// The endpoint redirected more often than the configuration allows.
///
/// Look for a loop between proxies, or raise etcd_config_set_max_redirects.
pub const ETCD_ERR_TOO_MANY_REDIRECTS: etcd_status = 307;
/// The endpoint redirected to a location that is unusable or not allowed.
///
/// Use the member's own URL, or correct the proxy.
pub const ETCD_ERR_BAD_REDIRECT: etcd_status = 308;
/// etcd refused the request; etcd_error_api_code returns the reason.
///
/// Handle that code.
pub const ETCD_ERR_API: etcd_status = 400;
/// etcd's auth API refused the request.
///
/// Read etcd_error_api_message, and over v3 etcd_error_api_code.
pub const ETCD_ERR_AUTH: etcd_status = 401;
/// etcd's members API refused the request.
///
/// Read etcd_error_api_message, and over v3 etcd_error_api_code.
pub const ETCD_ERR_MEMBERS: etcd_status = 402;
/// The response is malformed; the endpoint is probably not etcd. Or it comes from another cluster.
///
/// Check the endpoint's port, and any proxy on the way.
pub const ETCD_ERR_INVALID_RESPONSE: etcd_status = 403;
/// The response has an empty body.
///
/// After a write, check etcd_error_outcome. Check any proxy on the way.
pub const ETCD_ERR_EMPTY_BODY: etcd_status = 404;
/// The response exceeds the size limit.
///
/// Read less at once, as with etcd_kv_scan_new, or raise etcd_config_set_max_response_bytes.
pub const ETCD_ERR_TOO_LARGE: etcd_status = 405;
/// A guarded write found another state and changed nothing; etcd_error_kv returns that state.
///
/// Decide again from that state, and use its mod revision as the next guard.
pub const ETCD_ERR_CONDITION: etcd_status = 406;
/// Somebody else holds the lock.
///
/// Try later, or wait for it with etcd_lock_acquire.
pub const ETCD_ERR_LOCKED: etcd_status = 407;
/// The session has ended, or the lock is no longer held.
///
/// Stop the work that it protects. Then get a new session or lock.
pub const ETCD_ERR_LEASE_LOST: etcd_status = 408;
/// Out of memory for an argument or a response. The outcome says whether a write was applied.
///
/// Free memory, or send and read less at once. The client remains usable.
pub const ETCD_ERR_NO_MEMORY: etcd_status = 900;
/// The library caught an internal bug. Further calls on the affected client fail with this status.
///
/// Create a new client, and report the message.
pub const ETCD_ERR_PANIC: etcd_status = 901;
/// An internal error, such as running out of file descriptors.
///
/// Raise the limit that the message names, or else report it.
pub const ETCD_ERR_INTERNAL: etcd_status = 902;

/// Key not found.
pub const ETCD_API_KEY_NOT_FOUND: i32 = 100;
/// Compare failed; the cause is "[wanted != actual]". etcd_kv_* returns ETCD_ERR_CONDITION instead.
pub const ETCD_API_COMPARE_FAILED: i32 = 101;
/// Not a file: the key is a directory.
pub const ETCD_API_NOT_FILE: i32 = 102;
/// Reached the max number of peers in the cluster (etcd 0.4).
pub const ETCD_API_NO_MORE_PEER: i32 = 103;
/// Not a directory: a part of the path is a file.
pub const ETCD_API_NOT_DIR: i32 = 104;
/// Key already exists.
pub const ETCD_API_NODE_EXIST: i32 = 105;
/// The prefix of given key is a keyword in etcd (etcd 0.4).
pub const ETCD_API_KEY_IS_PRESERVED: i32 = 106;
/// Root is read only.
pub const ETCD_API_ROOT_READ_ONLY: i32 = 107;
/// Directory not empty.
pub const ETCD_API_DIR_NOT_EMPTY: i32 = 108;
/// Peer address has existed (etcd 0.4).
pub const ETCD_API_EXISTING_PEER_ADDR: i32 = 109;
/// The request requires user authentication: credentials are wrong or missing, or permissions are insufficient.
pub const ETCD_API_UNAUTHORIZED: i32 = 110;
/// Value is Required in POST form (etcd 0.4).
pub const ETCD_API_VALUE_REQUIRED: i32 = 200;
/// PrevValue is Required in POST form.
pub const ETCD_API_PREV_VALUE_REQUIRED: i32 = 201;
/// The given TTL in POST form is not a number.
pub const ETCD_API_TTL_NAN: i32 = 202;
/// The given index in POST form is not a number.
pub const ETCD_API_INDEX_NAN: i32 = 203;
/// Value or TTL is required in POST form (etcd 0.4).
pub const ETCD_API_VALUE_OR_TTL_REQUIRED: i32 = 204;
/// The given timeout in POST form is not a number (etcd 0.4).
pub const ETCD_API_TIMEOUT_NAN: i32 = 205;
/// Name is required in POST form (etcd 0.4).
pub const ETCD_API_NAME_REQUIRED: i32 = 206;
/// Index or value is required (etcd 0.4).
pub const ETCD_API_INDEX_OR_VALUE_REQUIRED: i32 = 207;
/// Index and value cannot both be specified (etcd 0.4).
pub const ETCD_API_INDEX_VALUE_MUTEX: i32 = 208;
/// Invalid field.
pub const ETCD_API_INVALID_FIELD: i32 = 209;
/// Invalid POST form, for example a value larger than etcd accepts.
pub const ETCD_API_INVALID_FORM: i32 = 210;
/// Value provided on refresh.
pub const ETCD_API_REFRESH_VALUE: i32 = 211;
/// A TTL must be provided on refresh.
pub const ETCD_API_REFRESH_TTL_REQUIRED: i32 = 212;
/// Raft Internal Error: the cluster did not reach consensus in time. A write may still be applied, even after a newer
/// one.
pub const ETCD_API_RAFT_INTERNAL: i32 = 300;
/// During Leader Election.
pub const ETCD_API_LEADER_ELECT: i32 = 301;
/// Watcher is cleared due to etcd recovery.
pub const ETCD_API_WATCHER_CLEARED: i32 = 400;
/// The event in requested index is outdated and cleared.
pub const ETCD_API_EVENT_INDEX_CLEARED: i32 = 401;
/// Standby Internal Error (etcd 0.4).
pub const ETCD_API_STANDBY_INTERNAL: i32 = 402;
/// Invalid active size (etcd 0.4).
pub const ETCD_API_INVALID_ACTIVE_SIZE: i32 = 403;
/// Standby remove delay (etcd 0.4).
pub const ETCD_API_INVALID_REMOVE_DELAY: i32 = 404;
/// Client Internal Error (etcd 0.4).
pub const ETCD_API_CLIENT_INTERNAL: i32 = 500;

/// Whether a write was applied: ETCD_NOT_APPLIED, ETCD_MAYBE_APPLIED or ETCD_APPLIED.
pub type etcd_outcome = i32;

/// The write was not applied and never will be, so it is safe to retry. Reads also have this outcome.
pub const ETCD_NOT_APPLIED: etcd_outcome = 0;
/// The write may have been applied, or may be applied later. Check before retrying it.
pub const ETCD_MAYBE_APPLIED: etcd_outcome = 1;
/// The write was applied, but its response could not be used.
pub const ETCD_APPLIED: etcd_outcome = 2;

/// Returns the name of a status constant, such as "ETCD_ERR_CLUSTER", or "ETCD_ERR_UNKNOWN" if this version of the
/// library does not know the number. The string is static and never NULL. May be called from any thread.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_status_name(status: etcd_status) -> *const c_char {
    Status::from_number(status).map_or(c"ETCD_ERR_UNKNOWN", Status::name).as_ptr()
}

/// Returns a short English description of a status. etcd_error_message gives more detail for a specific error. The
/// string is static and never NULL. May be called from any thread.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_status_text(status: etcd_status) -> *const c_char {
    Status::from_number(status).map_or(c"unknown status", Status::text).as_ptr()
}
