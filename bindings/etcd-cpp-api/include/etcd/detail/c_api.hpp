// Generated from include/etcd_client.h by `make generate`. Do not edit.
//
// What the other headers use of the C API. They do not include etcd_client.h, because programs have their own files, macros, types
// and variables with its names. ETCD_ERR_CLOSED is c::err_closed here, and so on.
#pragma once

// NOLINTBEGIN(modernize-deprecated-headers): these declare their types without std::
#include <stddef.h>
#include <stdint.h>
// NOLINTEND(modernize-deprecated-headers)

#ifndef __GNUC__
#include <etcd_client.h>
#endif

namespace etcdv3 {
namespace detail {

namespace c {
constexpr int32_t not_applied = 0;
constexpr int32_t protocol_v3 = 3;
constexpr int32_t kv_version = 1;
constexpr int32_t kv_create_revision = 2;
constexpr int32_t kv_mod_revision = 3;
constexpr int32_t kv_value = 4;
constexpr int32_t kv_lease = 5;
constexpr int32_t equal = 0;
constexpr int32_t greater = 1;
constexpr int32_t less = 2;
constexpr int32_t not_equal = 3;
constexpr int32_t event_delete = 1;
constexpr int32_t ok = 0;
constexpr int32_t err_invalid_argument = 1;
constexpr int32_t err_closed = 2;
constexpr int32_t err_would_deadlock = 3;
constexpr int32_t err_forked = 4;
constexpr int32_t err_unsupported = 8;
constexpr int32_t err_canceled = 100;
constexpr int32_t err_deadline_exceeded = 101;
constexpr int32_t err_cluster = 200;
constexpr int32_t err_api_not_served = 203;
constexpr int32_t err_timeout = 304;
constexpr int32_t err_no_leader = 306;
constexpr int32_t err_api = 400;
constexpr int32_t err_auth = 401;
constexpr int32_t err_members = 402;
constexpr int32_t err_too_large = 405;
constexpr int32_t err_lease_lost = 408;
constexpr int32_t err_no_memory = 900;
constexpr int32_t api_raft_internal = 300;
constexpr int32_t api_compacted = 1019;
constexpr int32_t api_future_revision = 1020;
constexpr int32_t api_no_space = 1022;
constexpr int32_t api_lease_not_found = 1024;
constexpr int32_t api_member_not_found = 1025;
constexpr int32_t api_member_exists = 1027;
constexpr int32_t api_peer_url_exists = 1028;
constexpr int32_t api_permission_denied = 1050;
} // namespace c

using etcd_status = int32_t;
using etcd_outcome = int32_t;
using etcd_protocol = int32_t;
using etcd_kv_field = int32_t;
using etcd_compare = int32_t;
using etcd_event_type = int32_t;

#ifdef __GNUC__
// The program may include etcd_client.h too. Its functions would conflict with these if they were extern "C", and GCC's link-time
// optimizer would warn if their parameters pointed to other structs.
namespace symbols {
#define ETCD_APIV3_QUOTED(text) #text
#define ETCD_APIV3_PREFIXED(prefix, name) ETCD_APIV3_QUOTED(prefix) name
#define ETCD_APIV3_SYMBOL(name) __asm__(ETCD_APIV3_PREFIXED(__USER_LABEL_PREFIX__, name))
const char* etcd_status_text(etcd_status) ETCD_APIV3_SYMBOL("etcd_status_text");
etcd_status etcd_error_status(const void*) ETCD_APIV3_SYMBOL("etcd_error_status");
const char* etcd_error_message(const void*) ETCD_APIV3_SYMBOL("etcd_error_message");
int32_t etcd_error_grpc_code(const void*) ETCD_APIV3_SYMBOL("etcd_error_grpc_code");
int32_t etcd_error_api_code(const void*) ETCD_APIV3_SYMBOL("etcd_error_api_code");
const char* etcd_error_api_message(const void*) ETCD_APIV3_SYMBOL("etcd_error_api_message");
uint64_t etcd_error_api_index(const void*) ETCD_APIV3_SYMBOL("etcd_error_api_index");
etcd_outcome etcd_error_outcome(const void*) ETCD_APIV3_SYMBOL("etcd_error_outcome");
size_t etcd_error_list_len(const void*) ETCD_APIV3_SYMBOL("etcd_error_list_len");
const void* etcd_error_list_get(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_error_list_get");
bool etcd_error_is_transient(const void*) ETCD_APIV3_SYMBOL("etcd_error_is_transient");
void etcd_error_free(void*) ETCD_APIV3_SYMBOL("etcd_error_free");
void* etcd_context_new(const void*) ETCD_APIV3_SYMBOL("etcd_context_new");
void* etcd_context_with_timeout_ms(const void*, int64_t) ETCD_APIV3_SYMBOL("etcd_context_with_timeout_ms");
void etcd_context_cancel(void*) ETCD_APIV3_SYMBOL("etcd_context_cancel");
etcd_status etcd_context_status(const void*) ETCD_APIV3_SYMBOL("etcd_context_status");
etcd_status etcd_context_wait(const void*, int64_t) ETCD_APIV3_SYMBOL("etcd_context_wait");
void etcd_context_free(void*) ETCD_APIV3_SYMBOL("etcd_context_free");
void* etcd_config_new() ETCD_APIV3_SYMBOL("etcd_config_new");
void etcd_config_free(void*) ETCD_APIV3_SYMBOL("etcd_config_free");
etcd_status etcd_config_add_endpoint(void*, const char*) ETCD_APIV3_SYMBOL("etcd_config_add_endpoint");
etcd_status etcd_config_set_credentials(void*, const char*, const char*) ETCD_APIV3_SYMBOL("etcd_config_set_credentials");
etcd_status etcd_config_set_request_timeout_ms(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_config_set_request_timeout_ms");
etcd_status etcd_config_set_max_response_bytes(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_config_set_max_response_bytes");
etcd_status etcd_config_set_protocol(void*, etcd_protocol) ETCD_APIV3_SYMBOL("etcd_config_set_protocol");
etcd_status etcd_config_set(void*, const char*, const char*, size_t, void*) ETCD_APIV3_SYMBOL("etcd_config_set");
etcd_status etcd_config_overrides(const char*, const char*, void*, void*) ETCD_APIV3_SYMBOL("etcd_config_overrides");
etcd_status etcd_config_add_ca_file(void*, const char*) ETCD_APIV3_SYMBOL("etcd_config_add_ca_file");
etcd_status etcd_config_set_client_cert_files(void*, const char*, const char*) ETCD_APIV3_SYMBOL("etcd_config_set_client_cert_files");
etcd_status etcd_config_set_server_name(void*, const char*) ETCD_APIV3_SYMBOL("etcd_config_set_server_name");
etcd_status etcd_config_set_insecure_skip_verify(void*, int) ETCD_APIV3_SYMBOL("etcd_config_set_insecure_skip_verify");
etcd_status etcd_client_new(const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_client_new");
void etcd_client_free(void*) ETCD_APIV3_SYMBOL("etcd_client_free");
etcd_status etcd_client_endpoints(void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_client_endpoints");
int64_t etcd_client_request_timeout_ms(const void*) ETCD_APIV3_SYMBOL("etcd_client_request_timeout_ms");
etcd_status etcd_kv_get(void*, const void*, const char*, size_t, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_kv_get");
void* etcd_kv_get_async(void*, const void*, const char*, size_t, const void*) ETCD_APIV3_SYMBOL("etcd_kv_get_async");
etcd_status etcd_kv_put(void*, const void*, const char*, size_t, const char*, size_t, const void*, void*, void*)
    ETCD_APIV3_SYMBOL("etcd_kv_put");
void* etcd_kv_put_async(void*, const void*, const char*, size_t, const char*, size_t, const void*) ETCD_APIV3_SYMBOL("etcd_kv_put_async");
etcd_status etcd_kv_delete(void*, const void*, const char*, size_t, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_kv_delete");
void* etcd_kv_delete_async(void*, const void*, const char*, size_t, const void*) ETCD_APIV3_SYMBOL("etcd_kv_delete_async");
etcd_status etcd_kv_commit(void*, const void*, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_kv_commit");
void* etcd_kv_commit_async(void*, const void*, const void*) ETCD_APIV3_SYMBOL("etcd_kv_commit_async");
etcd_status etcd_future_take_kv_response(void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_future_take_kv_response");
int64_t etcd_kv_response_revision(const void*) ETCD_APIV3_SYMBOL("etcd_kv_response_revision");
uint64_t etcd_kv_response_cluster_id(const void*) ETCD_APIV3_SYMBOL("etcd_kv_response_cluster_id");
uint64_t etcd_kv_response_member_id(const void*) ETCD_APIV3_SYMBOL("etcd_kv_response_member_id");
uint64_t etcd_kv_response_raft_term(const void*) ETCD_APIV3_SYMBOL("etcd_kv_response_raft_term");
bool etcd_kv_response_succeeded(const void*) ETCD_APIV3_SYMBOL("etcd_kv_response_succeeded");
size_t etcd_kv_response_len(const void*) ETCD_APIV3_SYMBOL("etcd_kv_response_len");
const void* etcd_kv_response_get(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_response_get");
const void* etcd_kv_response_part(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_response_part");
void etcd_kv_response_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_response_free");
const char* etcd_kv_key(const void*, size_t*) ETCD_APIV3_SYMBOL("etcd_kv_key");
const char* etcd_kv_value(const void*, size_t*) ETCD_APIV3_SYMBOL("etcd_kv_value");
int64_t etcd_kv_version(const void*) ETCD_APIV3_SYMBOL("etcd_kv_version");
int64_t etcd_kv_create_revision(const void*) ETCD_APIV3_SYMBOL("etcd_kv_create_revision");
int64_t etcd_kv_mod_revision(const void*) ETCD_APIV3_SYMBOL("etcd_kv_mod_revision");
int64_t etcd_kv_lease(const void*) ETCD_APIV3_SYMBOL("etcd_kv_lease");
void* etcd_kv_get_options_new() ETCD_APIV3_SYMBOL("etcd_kv_get_options_new");
void etcd_kv_get_options_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_get_options_free");
etcd_status etcd_kv_get_options_set_range_end(void*, const char*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_get_options_set_range_end");
etcd_status etcd_kv_get_options_set_limit(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_kv_get_options_set_limit");
etcd_status etcd_kv_get_options_set_revision(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_kv_get_options_set_revision");
etcd_status etcd_kv_get_options_set_sort(void*, etcd_kv_field, int) ETCD_APIV3_SYMBOL("etcd_kv_get_options_set_sort");
etcd_status etcd_kv_get_options_set_serializable(void*, int) ETCD_APIV3_SYMBOL("etcd_kv_get_options_set_serializable");
etcd_status etcd_kv_get_options_set_keys_only(void*, int) ETCD_APIV3_SYMBOL("etcd_kv_get_options_set_keys_only");
void* etcd_kv_put_options_new() ETCD_APIV3_SYMBOL("etcd_kv_put_options_new");
void etcd_kv_put_options_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_put_options_free");
etcd_status etcd_kv_put_options_set_lease(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_kv_put_options_set_lease");
etcd_status etcd_kv_put_options_set_prev_kv(void*, int) ETCD_APIV3_SYMBOL("etcd_kv_put_options_set_prev_kv");
etcd_status etcd_kv_put_options_set_ignore_lease(void*, int) ETCD_APIV3_SYMBOL("etcd_kv_put_options_set_ignore_lease");
void* etcd_kv_delete_options_new() ETCD_APIV3_SYMBOL("etcd_kv_delete_options_new");
void etcd_kv_delete_options_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_delete_options_free");
etcd_status etcd_kv_delete_options_set_range_end(void*, const char*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_delete_options_set_range_end");
etcd_status etcd_kv_delete_options_set_prev_kv(void*, int) ETCD_APIV3_SYMBOL("etcd_kv_delete_options_set_prev_kv");
void* etcd_kv_txn_new() ETCD_APIV3_SYMBOL("etcd_kv_txn_new");
void etcd_kv_txn_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_txn_free");
etcd_status etcd_kv_txn_if_range(void*, const char*, size_t, const char*, size_t, etcd_kv_field, etcd_compare, int64_t)
    ETCD_APIV3_SYMBOL("etcd_kv_txn_if_range");
etcd_status etcd_kv_txn_if_range_value(void*, const char*, size_t, const char*, size_t, etcd_compare, const char*, size_t)
    ETCD_APIV3_SYMBOL("etcd_kv_txn_if_range_value");
etcd_status etcd_kv_txn_get(void*, const char*, size_t, const void*) ETCD_APIV3_SYMBOL("etcd_kv_txn_get");
etcd_status etcd_kv_txn_put(void*, const char*, size_t, const char*, size_t, const void*) ETCD_APIV3_SYMBOL("etcd_kv_txn_put");
etcd_status etcd_kv_txn_delete(void*, const char*, size_t, const void*) ETCD_APIV3_SYMBOL("etcd_kv_txn_delete");
etcd_status etcd_kv_txn_txn(void*, const void*) ETCD_APIV3_SYMBOL("etcd_kv_txn_txn");
etcd_status etcd_kv_txn_else(void*) ETCD_APIV3_SYMBOL("etcd_kv_txn_else");
etcd_status etcd_kv_watcher_new(void*, const char*, size_t, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_kv_watcher_new");
etcd_status etcd_kv_watcher_ready(void*, const void*, void*) ETCD_APIV3_SYMBOL("etcd_kv_watcher_ready");
etcd_status etcd_kv_watcher_next(void*, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_kv_watcher_next");
void etcd_kv_watcher_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_watcher_free");
void* etcd_kv_watcher_options_new() ETCD_APIV3_SYMBOL("etcd_kv_watcher_options_new");
void etcd_kv_watcher_options_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_watcher_options_free");
etcd_status etcd_kv_watcher_options_set_range_end(void*, const char*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_watcher_options_set_range_end");
etcd_status etcd_kv_watcher_options_set_after_revision(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_kv_watcher_options_set_after_revision");
etcd_status etcd_kv_watcher_options_set_start_revision(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_kv_watcher_options_set_start_revision");
etcd_status etcd_kv_watcher_options_set_prev_kv(void*, int) ETCD_APIV3_SYMBOL("etcd_kv_watcher_options_set_prev_kv");
int64_t etcd_kv_events_revision(const void*) ETCD_APIV3_SYMBOL("etcd_kv_events_revision");
size_t etcd_kv_events_len(const void*) ETCD_APIV3_SYMBOL("etcd_kv_events_len");
etcd_event_type etcd_kv_events_type(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_events_type");
const void* etcd_kv_events_kv(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_events_kv");
const void* etcd_kv_events_prev_kv(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_kv_events_prev_kv");
void etcd_kv_events_free(void*) ETCD_APIV3_SYMBOL("etcd_kv_events_free");
etcd_status etcd_lease_grant(void*, const void*, int64_t, int64_t, int64_t*, int64_t*, void*) ETCD_APIV3_SYMBOL("etcd_lease_grant");
etcd_status etcd_lease_revoke(void*, const void*, int64_t, void*) ETCD_APIV3_SYMBOL("etcd_lease_revoke");
etcd_status etcd_lease_keep_alive(void*, const void*, int64_t, int64_t*, void*) ETCD_APIV3_SYMBOL("etcd_lease_keep_alive");
etcd_status etcd_lease_get(void*, const void*, int64_t, int, void*, void*) ETCD_APIV3_SYMBOL("etcd_lease_get");
etcd_status etcd_lease_list(void*, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_lease_list");
int64_t etcd_lease_info_ttl_ms(const void*) ETCD_APIV3_SYMBOL("etcd_lease_info_ttl_ms");
void etcd_lease_info_free(void*) ETCD_APIV3_SYMBOL("etcd_lease_info_free");
size_t etcd_leases_len(const void*) ETCD_APIV3_SYMBOL("etcd_leases_len");
int64_t etcd_leases_get(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_leases_get");
void etcd_leases_free(void*) ETCD_APIV3_SYMBOL("etcd_leases_free");
etcd_status etcd_lock_acquire_for_lease(void*, const void*, const char*, size_t, const char*, size_t, int64_t, void*, void*)
    ETCD_APIV3_SYMBOL("etcd_lock_acquire_for_lease");
etcd_status etcd_future_wait(void*, int64_t) ETCD_APIV3_SYMBOL("etcd_future_wait");
etcd_status etcd_future_on_ready(void*, void*, void (*)(), void*, void (*)()) ETCD_APIV3_SYMBOL("etcd_future_on_ready");
void etcd_future_free(void*) ETCD_APIV3_SYMBOL("etcd_future_free");
etcd_status etcd_members_list(void*, const void*, void*, void*) ETCD_APIV3_SYMBOL("etcd_members_list");
etcd_status etcd_members_add_with_urls(void*, const void*, const void*, int, void*, void*) ETCD_APIV3_SYMBOL("etcd_members_add_with_urls");
etcd_status etcd_members_remove(void*, const void*, const char*, void*) ETCD_APIV3_SYMBOL("etcd_members_remove");
size_t etcd_members_len(const void*) ETCD_APIV3_SYMBOL("etcd_members_len");
const void* etcd_members_get(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_members_get");
void etcd_members_free(void*) ETCD_APIV3_SYMBOL("etcd_members_free");
const char* etcd_member_id(const void*) ETCD_APIV3_SYMBOL("etcd_member_id");
const char* etcd_member_name(const void*) ETCD_APIV3_SYMBOL("etcd_member_name");
const void* etcd_member_peer_urls(const void*) ETCD_APIV3_SYMBOL("etcd_member_peer_urls");
const void* etcd_member_client_urls(const void*) ETCD_APIV3_SYMBOL("etcd_member_client_urls");
bool etcd_member_is_learner(const void*) ETCD_APIV3_SYMBOL("etcd_member_is_learner");
void* etcd_strings_new() ETCD_APIV3_SYMBOL("etcd_strings_new");
etcd_status etcd_strings_add(void*, const char*) ETCD_APIV3_SYMBOL("etcd_strings_add");
size_t etcd_strings_len(const void*) ETCD_APIV3_SYMBOL("etcd_strings_len");
const char* etcd_strings_get(const void*, size_t) ETCD_APIV3_SYMBOL("etcd_strings_get");
void etcd_strings_free(void*) ETCD_APIV3_SYMBOL("etcd_strings_free");
#undef ETCD_APIV3_SYMBOL
#undef ETCD_APIV3_PREFIXED
#undef ETCD_APIV3_QUOTED
} // namespace symbols

struct etcd_error;
struct etcd_context;
struct etcd_config;
struct etcd_client;
struct etcd_kv;
struct etcd_kv_response;
struct etcd_kv_delete_options;
struct etcd_kv_get_options;
struct etcd_kv_put_options;
struct etcd_kv_txn;
struct etcd_kv_events;
struct etcd_kv_watcher;
struct etcd_kv_watcher_options;
struct etcd_lease_info;
struct etcd_leases;
struct etcd_future;
struct etcd_queue;
struct etcd_member;
struct etcd_members;
struct etcd_strings;

using etcd_drop_fn = void (*)(void* user_data);
using etcd_future_fn = void (*)(void* user_data, etcd_future* future);

inline const char* etcd_status_text(etcd_status status) { return symbols::etcd_status_text(status); }
inline etcd_status etcd_error_status(const etcd_error* error) { return symbols::etcd_error_status(error); }
inline const char* etcd_error_message(const etcd_error* error) { return symbols::etcd_error_message(error); }
inline int32_t etcd_error_grpc_code(const etcd_error* error) { return symbols::etcd_error_grpc_code(error); }
inline int32_t etcd_error_api_code(const etcd_error* error) { return symbols::etcd_error_api_code(error); }
inline const char* etcd_error_api_message(const etcd_error* error) { return symbols::etcd_error_api_message(error); }
inline uint64_t etcd_error_api_index(const etcd_error* error) { return symbols::etcd_error_api_index(error); }
inline etcd_outcome etcd_error_outcome(const etcd_error* error) { return symbols::etcd_error_outcome(error); }
inline size_t etcd_error_list_len(const etcd_error* error) { return symbols::etcd_error_list_len(error); }
inline const etcd_error* etcd_error_list_get(const etcd_error* error, size_t index)
{
    return static_cast<const etcd_error*>(symbols::etcd_error_list_get(error, index));
}
inline bool etcd_error_is_transient(const etcd_error* error) { return symbols::etcd_error_is_transient(error); }
inline void etcd_error_free(etcd_error* error) { return symbols::etcd_error_free(error); }
inline etcd_context* etcd_context_new(const etcd_context* parent) { return static_cast<etcd_context*>(symbols::etcd_context_new(parent)); }
inline etcd_context* etcd_context_with_timeout_ms(const etcd_context* parent, int64_t ms)
{
    return static_cast<etcd_context*>(symbols::etcd_context_with_timeout_ms(parent, ms));
}
inline void etcd_context_cancel(etcd_context* context) { return symbols::etcd_context_cancel(context); }
inline etcd_status etcd_context_status(const etcd_context* context) { return symbols::etcd_context_status(context); }
inline etcd_status etcd_context_wait(const etcd_context* context, int64_t timeout_ms)
{
    return symbols::etcd_context_wait(context, timeout_ms);
}
inline void etcd_context_free(etcd_context* context) { return symbols::etcd_context_free(context); }
inline etcd_config* etcd_config_new() { return static_cast<etcd_config*>(symbols::etcd_config_new()); }
inline void etcd_config_free(etcd_config* config) { return symbols::etcd_config_free(config); }
inline etcd_status etcd_config_add_endpoint(etcd_config* config, const char* url) { return symbols::etcd_config_add_endpoint(config, url); }
inline etcd_status etcd_config_set_credentials(etcd_config* config, const char* username, const char* password)
{
    return symbols::etcd_config_set_credentials(config, username, password);
}
inline etcd_status etcd_config_set_request_timeout_ms(etcd_config* config, int64_t ms)
{
    return symbols::etcd_config_set_request_timeout_ms(config, ms);
}
inline etcd_status etcd_config_set_max_response_bytes(etcd_config* config, int64_t bytes)
{
    return symbols::etcd_config_set_max_response_bytes(config, bytes);
}
inline etcd_status etcd_config_set_protocol(etcd_config* config, etcd_protocol protocol)
{
    return symbols::etcd_config_set_protocol(config, protocol);
}
inline etcd_status etcd_config_set(etcd_config* config, const char* name, const char* value, size_t value_len, etcd_error** error)
{
    return symbols::etcd_config_set(config, name, value, value_len, error);
}
inline etcd_status etcd_config_overrides(const char* text, const char* own, etcd_strings** pairs, etcd_error** error)
{
    return symbols::etcd_config_overrides(text, own, pairs, error);
}
inline etcd_status etcd_config_add_ca_file(etcd_config* config, const char* path) { return symbols::etcd_config_add_ca_file(config, path); }
inline etcd_status etcd_config_set_client_cert_files(etcd_config* config, const char* cert_path, const char* key_path)
{
    return symbols::etcd_config_set_client_cert_files(config, cert_path, key_path);
}
inline etcd_status etcd_config_set_server_name(etcd_config* config, const char* name)
{
    return symbols::etcd_config_set_server_name(config, name);
}
inline etcd_status etcd_config_set_insecure_skip_verify(etcd_config* config, int on)
{
    return symbols::etcd_config_set_insecure_skip_verify(config, on);
}
inline etcd_status etcd_client_new(const etcd_config* config, etcd_client** client, etcd_error** error)
{
    return symbols::etcd_client_new(config, client, error);
}
inline void etcd_client_free(etcd_client* client) { return symbols::etcd_client_free(client); }
inline etcd_status etcd_client_endpoints(etcd_client* client, etcd_strings** endpoints, etcd_error** error)
{
    return symbols::etcd_client_endpoints(client, endpoints, error);
}
inline int64_t etcd_client_request_timeout_ms(const etcd_client* client) { return symbols::etcd_client_request_timeout_ms(client); }
inline etcd_status etcd_kv_get(etcd_client* client, const etcd_context* context, const char* key, size_t key_len, const etcd_kv_get_options*
    options, etcd_kv_response** response, etcd_error** error)
{
    return symbols::etcd_kv_get(client, context, key, key_len, options, response, error);
}
inline etcd_future* etcd_kv_get_async(etcd_client* client, const etcd_context* context, const char* key, size_t key_len, const
    etcd_kv_get_options* options)
{
    return static_cast<etcd_future*>(symbols::etcd_kv_get_async(client, context, key, key_len, options));
}
inline etcd_status etcd_kv_put(etcd_client* client, const etcd_context* context, const char* key, size_t key_len, const char* value, size_t
    value_len, const etcd_kv_put_options* options, etcd_kv_response** response, etcd_error** error)
{
    return symbols::etcd_kv_put(client, context, key, key_len, value, value_len, options, response, error);
}
inline etcd_future* etcd_kv_put_async(etcd_client* client, const etcd_context* context, const char* key, size_t key_len, const char* value,
    size_t value_len, const etcd_kv_put_options* options)
{
    return static_cast<etcd_future*>(symbols::etcd_kv_put_async(client, context, key, key_len, value, value_len, options));
}
inline etcd_status etcd_kv_delete(etcd_client* client, const etcd_context* context, const char* key, size_t key_len, const
    etcd_kv_delete_options* options, etcd_kv_response** response, etcd_error** error)
{
    return symbols::etcd_kv_delete(client, context, key, key_len, options, response, error);
}
inline etcd_future* etcd_kv_delete_async(etcd_client* client, const etcd_context* context, const char* key, size_t key_len, const
    etcd_kv_delete_options* options)
{
    return static_cast<etcd_future*>(symbols::etcd_kv_delete_async(client, context, key, key_len, options));
}
inline etcd_status etcd_kv_commit(etcd_client* client, const etcd_context* context, const etcd_kv_txn* txn, etcd_kv_response** response,
    etcd_error** error)
{
    return symbols::etcd_kv_commit(client, context, txn, response, error);
}
inline etcd_future* etcd_kv_commit_async(etcd_client* client, const etcd_context* context, const etcd_kv_txn* txn)
{
    return static_cast<etcd_future*>(symbols::etcd_kv_commit_async(client, context, txn));
}
inline etcd_status etcd_future_take_kv_response(etcd_future* future, etcd_kv_response** response, etcd_error** error)
{
    return symbols::etcd_future_take_kv_response(future, response, error);
}
inline int64_t etcd_kv_response_revision(const etcd_kv_response* response) { return symbols::etcd_kv_response_revision(response); }
inline uint64_t etcd_kv_response_cluster_id(const etcd_kv_response* response) { return symbols::etcd_kv_response_cluster_id(response); }
inline uint64_t etcd_kv_response_member_id(const etcd_kv_response* response) { return symbols::etcd_kv_response_member_id(response); }
inline uint64_t etcd_kv_response_raft_term(const etcd_kv_response* response) { return symbols::etcd_kv_response_raft_term(response); }
inline bool etcd_kv_response_succeeded(const etcd_kv_response* response) { return symbols::etcd_kv_response_succeeded(response); }
inline size_t etcd_kv_response_len(const etcd_kv_response* response) { return symbols::etcd_kv_response_len(response); }
inline const etcd_kv* etcd_kv_response_get(const etcd_kv_response* response, size_t index)
{
    return static_cast<const etcd_kv*>(symbols::etcd_kv_response_get(response, index));
}
inline const etcd_kv_response* etcd_kv_response_part(const etcd_kv_response* response, size_t index)
{
    return static_cast<const etcd_kv_response*>(symbols::etcd_kv_response_part(response, index));
}
inline void etcd_kv_response_free(etcd_kv_response* response) { return symbols::etcd_kv_response_free(response); }
inline const char* etcd_kv_key(const etcd_kv* kv, size_t* len) { return symbols::etcd_kv_key(kv, len); }
inline const char* etcd_kv_value(const etcd_kv* kv, size_t* len) { return symbols::etcd_kv_value(kv, len); }
inline int64_t etcd_kv_version(const etcd_kv* kv) { return symbols::etcd_kv_version(kv); }
inline int64_t etcd_kv_create_revision(const etcd_kv* kv) { return symbols::etcd_kv_create_revision(kv); }
inline int64_t etcd_kv_mod_revision(const etcd_kv* kv) { return symbols::etcd_kv_mod_revision(kv); }
inline int64_t etcd_kv_lease(const etcd_kv* kv) { return symbols::etcd_kv_lease(kv); }
inline etcd_kv_get_options* etcd_kv_get_options_new() { return static_cast<etcd_kv_get_options*>(symbols::etcd_kv_get_options_new()); }
inline void etcd_kv_get_options_free(etcd_kv_get_options* options) { return symbols::etcd_kv_get_options_free(options); }
inline etcd_status etcd_kv_get_options_set_range_end(etcd_kv_get_options* options, const char* range_end, size_t range_end_len)
{
    return symbols::etcd_kv_get_options_set_range_end(options, range_end, range_end_len);
}
inline etcd_status etcd_kv_get_options_set_limit(etcd_kv_get_options* options, int64_t limit)
{
    return symbols::etcd_kv_get_options_set_limit(options, limit);
}
inline etcd_status etcd_kv_get_options_set_revision(etcd_kv_get_options* options, int64_t revision)
{
    return symbols::etcd_kv_get_options_set_revision(options, revision);
}
inline etcd_status etcd_kv_get_options_set_sort(etcd_kv_get_options* options, etcd_kv_field field, int descending)
{
    return symbols::etcd_kv_get_options_set_sort(options, field, descending);
}
inline etcd_status etcd_kv_get_options_set_serializable(etcd_kv_get_options* options, int on)
{
    return symbols::etcd_kv_get_options_set_serializable(options, on);
}
inline etcd_status etcd_kv_get_options_set_keys_only(etcd_kv_get_options* options, int on)
{
    return symbols::etcd_kv_get_options_set_keys_only(options, on);
}
inline etcd_kv_put_options* etcd_kv_put_options_new() { return static_cast<etcd_kv_put_options*>(symbols::etcd_kv_put_options_new()); }
inline void etcd_kv_put_options_free(etcd_kv_put_options* options) { return symbols::etcd_kv_put_options_free(options); }
inline etcd_status etcd_kv_put_options_set_lease(etcd_kv_put_options* options, int64_t lease)
{
    return symbols::etcd_kv_put_options_set_lease(options, lease);
}
inline etcd_status etcd_kv_put_options_set_prev_kv(etcd_kv_put_options* options, int on)
{
    return symbols::etcd_kv_put_options_set_prev_kv(options, on);
}
inline etcd_status etcd_kv_put_options_set_ignore_lease(etcd_kv_put_options* options, int on)
{
    return symbols::etcd_kv_put_options_set_ignore_lease(options, on);
}
inline etcd_kv_delete_options* etcd_kv_delete_options_new()
{
    return static_cast<etcd_kv_delete_options*>(symbols::etcd_kv_delete_options_new());
}
inline void etcd_kv_delete_options_free(etcd_kv_delete_options* options) { return symbols::etcd_kv_delete_options_free(options); }
inline etcd_status etcd_kv_delete_options_set_range_end(etcd_kv_delete_options* options, const char* range_end, size_t range_end_len)
{
    return symbols::etcd_kv_delete_options_set_range_end(options, range_end, range_end_len);
}
inline etcd_status etcd_kv_delete_options_set_prev_kv(etcd_kv_delete_options* options, int on)
{
    return symbols::etcd_kv_delete_options_set_prev_kv(options, on);
}
inline etcd_kv_txn* etcd_kv_txn_new() { return static_cast<etcd_kv_txn*>(symbols::etcd_kv_txn_new()); }
inline void etcd_kv_txn_free(etcd_kv_txn* txn) { return symbols::etcd_kv_txn_free(txn); }
inline etcd_status etcd_kv_txn_if_range(etcd_kv_txn* txn, const char* key, size_t key_len, const char* range_end, size_t range_end_len,
    etcd_kv_field field, etcd_compare compare, int64_t number)
{
    return symbols::etcd_kv_txn_if_range(txn, key, key_len, range_end, range_end_len, field, compare, number);
}
inline etcd_status etcd_kv_txn_if_range_value(etcd_kv_txn* txn, const char* key, size_t key_len, const char* range_end, size_t
    range_end_len, etcd_compare compare, const char* value, size_t value_len)
{
    return symbols::etcd_kv_txn_if_range_value(txn, key, key_len, range_end, range_end_len, compare, value, value_len);
}
inline etcd_status etcd_kv_txn_get(etcd_kv_txn* txn, const char* key, size_t key_len, const etcd_kv_get_options* options)
{
    return symbols::etcd_kv_txn_get(txn, key, key_len, options);
}
inline etcd_status etcd_kv_txn_put(etcd_kv_txn* txn, const char* key, size_t key_len, const char* value, size_t value_len, const
    etcd_kv_put_options* options)
{
    return symbols::etcd_kv_txn_put(txn, key, key_len, value, value_len, options);
}
inline etcd_status etcd_kv_txn_delete(etcd_kv_txn* txn, const char* key, size_t key_len, const etcd_kv_delete_options* options)
{
    return symbols::etcd_kv_txn_delete(txn, key, key_len, options);
}
inline etcd_status etcd_kv_txn_txn(etcd_kv_txn* txn, const etcd_kv_txn* nested) { return symbols::etcd_kv_txn_txn(txn, nested); }
inline etcd_status etcd_kv_txn_else(etcd_kv_txn* txn) { return symbols::etcd_kv_txn_else(txn); }
inline etcd_status etcd_kv_watcher_new(etcd_client* client, const char* key, size_t key_len, const etcd_kv_watcher_options* options,
    etcd_kv_watcher** watcher, etcd_error** error)
{
    return symbols::etcd_kv_watcher_new(client, key, key_len, options, watcher, error);
}
inline etcd_status etcd_kv_watcher_ready(etcd_kv_watcher* watcher, const etcd_context* context, etcd_error** error)
{
    return symbols::etcd_kv_watcher_ready(watcher, context, error);
}
inline etcd_status etcd_kv_watcher_next(etcd_kv_watcher* watcher, const etcd_context* context, etcd_kv_events** events, etcd_error** error)
{
    return symbols::etcd_kv_watcher_next(watcher, context, events, error);
}
inline void etcd_kv_watcher_free(etcd_kv_watcher* watcher) { return symbols::etcd_kv_watcher_free(watcher); }
inline etcd_kv_watcher_options* etcd_kv_watcher_options_new()
{
    return static_cast<etcd_kv_watcher_options*>(symbols::etcd_kv_watcher_options_new());
}
inline void etcd_kv_watcher_options_free(etcd_kv_watcher_options* options) { return symbols::etcd_kv_watcher_options_free(options); }
inline etcd_status etcd_kv_watcher_options_set_range_end(etcd_kv_watcher_options* options, const char* range_end, size_t range_end_len)
{
    return symbols::etcd_kv_watcher_options_set_range_end(options, range_end, range_end_len);
}
inline etcd_status etcd_kv_watcher_options_set_after_revision(etcd_kv_watcher_options* options, int64_t revision)
{
    return symbols::etcd_kv_watcher_options_set_after_revision(options, revision);
}
inline etcd_status etcd_kv_watcher_options_set_start_revision(etcd_kv_watcher_options* options, int64_t revision)
{
    return symbols::etcd_kv_watcher_options_set_start_revision(options, revision);
}
inline etcd_status etcd_kv_watcher_options_set_prev_kv(etcd_kv_watcher_options* options, int on)
{
    return symbols::etcd_kv_watcher_options_set_prev_kv(options, on);
}
inline int64_t etcd_kv_events_revision(const etcd_kv_events* events) { return symbols::etcd_kv_events_revision(events); }
inline size_t etcd_kv_events_len(const etcd_kv_events* events) { return symbols::etcd_kv_events_len(events); }
inline etcd_event_type etcd_kv_events_type(const etcd_kv_events* events, size_t index)
{
    return symbols::etcd_kv_events_type(events, index);
}
inline const etcd_kv* etcd_kv_events_kv(const etcd_kv_events* events, size_t index)
{
    return static_cast<const etcd_kv*>(symbols::etcd_kv_events_kv(events, index));
}
inline const etcd_kv* etcd_kv_events_prev_kv(const etcd_kv_events* events, size_t index)
{
    return static_cast<const etcd_kv*>(symbols::etcd_kv_events_prev_kv(events, index));
}
inline void etcd_kv_events_free(etcd_kv_events* events) { return symbols::etcd_kv_events_free(events); }
inline etcd_status etcd_lease_grant(etcd_client* client, const etcd_context* context, int64_t ttl_ms, int64_t id_or_0, int64_t* lease,
    int64_t* granted_ttl_ms, etcd_error** error)
{
    return symbols::etcd_lease_grant(client, context, ttl_ms, id_or_0, lease, granted_ttl_ms, error);
}
inline etcd_status etcd_lease_revoke(etcd_client* client, const etcd_context* context, int64_t lease, etcd_error** error)
{
    return symbols::etcd_lease_revoke(client, context, lease, error);
}
inline etcd_status etcd_lease_keep_alive(etcd_client* client, const etcd_context* context, int64_t lease, int64_t* ttl_ms, etcd_error**
    error)
{
    return symbols::etcd_lease_keep_alive(client, context, lease, ttl_ms, error);
}
inline etcd_status etcd_lease_get(etcd_client* client, const etcd_context* context, int64_t lease, int keys, etcd_lease_info** info,
    etcd_error** error)
{
    return symbols::etcd_lease_get(client, context, lease, keys, info, error);
}
inline etcd_status etcd_lease_list(etcd_client* client, const etcd_context* context, etcd_leases** leases, etcd_error** error)
{
    return symbols::etcd_lease_list(client, context, leases, error);
}
inline int64_t etcd_lease_info_ttl_ms(const etcd_lease_info* info) { return symbols::etcd_lease_info_ttl_ms(info); }
inline void etcd_lease_info_free(etcd_lease_info* info) { return symbols::etcd_lease_info_free(info); }
inline size_t etcd_leases_len(const etcd_leases* leases) { return symbols::etcd_leases_len(leases); }
inline int64_t etcd_leases_get(const etcd_leases* leases, size_t index) { return symbols::etcd_leases_get(leases, index); }
inline void etcd_leases_free(etcd_leases* leases) { return symbols::etcd_leases_free(leases); }
inline etcd_status etcd_lock_acquire_for_lease(etcd_client* client, const etcd_context* context, const char* name, size_t name_len, const
    char* value, size_t value_len, int64_t lease, etcd_kv_response** response, etcd_error** error)
{
    return symbols::etcd_lock_acquire_for_lease(client, context, name, name_len, value, value_len, lease, response, error);
}
inline etcd_status etcd_future_wait(etcd_future* future, int64_t timeout_ms) { return symbols::etcd_future_wait(future, timeout_ms); }
inline etcd_status etcd_future_on_ready(etcd_future* future, etcd_queue* queue, etcd_future_fn fn, void* user_data, etcd_drop_fn drop)
{
    return symbols::etcd_future_on_ready(future, queue, reinterpret_cast<void (*)()>(fn), user_data, reinterpret_cast<void (*)()>(drop));
}
inline void etcd_future_free(etcd_future* future) { return symbols::etcd_future_free(future); }
inline etcd_status etcd_members_list(etcd_client* client, const etcd_context* context, etcd_members** members, etcd_error** error)
{
    return symbols::etcd_members_list(client, context, members, error);
}
inline etcd_status etcd_members_add_with_urls(etcd_client* client, const etcd_context* context, const etcd_strings* peer_urls, int learner,
    etcd_members** added, etcd_error** error)
{
    return symbols::etcd_members_add_with_urls(client, context, peer_urls, learner, added, error);
}
inline etcd_status etcd_members_remove(etcd_client* client, const etcd_context* context, const char* member_id, etcd_error** error)
{
    return symbols::etcd_members_remove(client, context, member_id, error);
}
inline size_t etcd_members_len(const etcd_members* members) { return symbols::etcd_members_len(members); }
inline const etcd_member* etcd_members_get(const etcd_members* members, size_t index)
{
    return static_cast<const etcd_member*>(symbols::etcd_members_get(members, index));
}
inline void etcd_members_free(etcd_members* members) { return symbols::etcd_members_free(members); }
inline const char* etcd_member_id(const etcd_member* member) { return symbols::etcd_member_id(member); }
inline const char* etcd_member_name(const etcd_member* member) { return symbols::etcd_member_name(member); }
inline const etcd_strings* etcd_member_peer_urls(const etcd_member* member)
{
    return static_cast<const etcd_strings*>(symbols::etcd_member_peer_urls(member));
}
inline const etcd_strings* etcd_member_client_urls(const etcd_member* member)
{
    return static_cast<const etcd_strings*>(symbols::etcd_member_client_urls(member));
}
inline bool etcd_member_is_learner(const etcd_member* member) { return symbols::etcd_member_is_learner(member); }
inline etcd_strings* etcd_strings_new() { return static_cast<etcd_strings*>(symbols::etcd_strings_new()); }
inline etcd_status etcd_strings_add(etcd_strings* strings, const char* text) { return symbols::etcd_strings_add(strings, text); }
inline size_t etcd_strings_len(const etcd_strings* strings) { return symbols::etcd_strings_len(strings); }
inline const char* etcd_strings_get(const etcd_strings* strings, size_t index) { return symbols::etcd_strings_get(strings, index); }
inline void etcd_strings_free(etcd_strings* strings) { return symbols::etcd_strings_free(strings); }
#endif

} // namespace detail
} // namespace etcdv3
