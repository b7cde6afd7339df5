// Sends an Operation through the C API. Its options and transactions remember a setter that has failed, so only the call is checked.
#pragma once

#include "call.hpp"
#include "operation.hpp"

namespace etcdv3 {
namespace detail {

inline Owned<etcd_kv_get_options> get_options_of(const Operation& get)
{
    Owned<etcd_kv_get_options> options(etcd_kv_get_options_new());
    if (!get.range.is_one_key()) etcd_kv_get_options_set_range_end(options.get(), get.range.end.data(), get.range.end.size());
    if (get.limit > 0) etcd_kv_get_options_set_limit(options.get(), get.limit);
    if (get.revision > 0) etcd_kv_get_options_set_revision(options.get(), get.revision);
    if (get.keys_only) etcd_kv_get_options_set_keys_only(options.get(), 1);
    if (get.oldest_first) etcd_kv_get_options_set_sort(options.get(), c::kv_create_revision, 0);
    return options;
}

inline Owned<etcd_kv_put_options> put_options_of(const Operation& put)
{
    Owned<etcd_kv_put_options> options(etcd_kv_put_options_new());
    if (put.lease != 0) etcd_kv_put_options_set_lease(options.get(), put.lease);
    etcd_kv_put_options_set_ignore_lease(options.get(), put.keep_lease);
    etcd_kv_put_options_set_prev_kv(options.get(), put.prev_kv);
    return options;
}

inline Owned<etcd_kv_delete_options> delete_options_of(const Operation& remove)
{
    Owned<etcd_kv_delete_options> options(etcd_kv_delete_options_new());
    if (!remove.range.is_one_key()) etcd_kv_delete_options_set_range_end(options.get(), remove.range.end.data(), remove.range.end.size());
    etcd_kv_delete_options_set_prev_kv(options.get(), remove.prev_kv);
    return options;
}

inline void add_comparison(etcd_kv_txn* txn, const Comparison& test)
{
    const std::string &key = test.range.key, &end = test.range.end;
    const char* const end_or_null = end.empty() ? nullptr : end.data();
    if (test.field != c::kv_value)
        etcd_kv_txn_if_range(txn, key.data(), key.size(), end_or_null, end.size(), test.field, test.relation, test.number);
    else
        etcd_kv_txn_if_range_value(txn, key.data(), key.size(), end_or_null, end.size(), test.relation, test.value.data(),
                                   test.value.size());
}

inline Owned<etcd_kv_txn> txn_of(const Txn& steps);

inline void add_operation(etcd_kv_txn* txn, const Operation& operation)
{
    const std::string &key = operation.range.key, &value = operation.value;
    switch (operation.kind) {
    case Operation::Kind::get: etcd_kv_txn_get(txn, key.data(), key.size(), get_options_of(operation).get()); break;
    case Operation::Kind::put:
        etcd_kv_txn_put(txn, key.data(), key.size(), value.data(), value.size(), put_options_of(operation).get());
        break;
    case Operation::Kind::remove: etcd_kv_txn_delete(txn, key.data(), key.size(), delete_options_of(operation).get()); break;
    case Operation::Kind::txn: etcd_kv_txn_txn(txn, txn_of(*operation.txn).get()); break;
    }
}

inline Owned<etcd_kv_txn> txn_of(const Txn& steps)
{
    Owned<etcd_kv_txn> txn(etcd_kv_txn_new());
    for (const Comparison& test : steps.comparisons) add_comparison(txn.get(), test);
    for (const Operation& operation : steps.success) add_operation(txn.get(), operation);
    etcd_kv_txn_else(txn.get());
    for (const Operation& operation : steps.failure) add_operation(txn.get(), operation);
    return txn;
}

inline bool lacks_a_key(const Operation& operation)
{
    if (operation.kind != Operation::Kind::txn) return operation.range.key.empty();
    const Txn& txn = *operation.txn;
    return std::any_of(txn.comparisons.begin(), txn.comparisons.end(), [](const Comparison& test) { return test.range.key.empty(); }) ||
           std::any_of(txn.success.begin(), txn.success.end(), lacks_a_key) ||
           std::any_of(txn.failure.begin(), txn.failure.end(), lacks_a_key);
}

/// etcd refuses an empty key. The library takes it for the first key of the store, so a delete of a range would go ahead.
inline Failure check_keys(const Operation& operation)
{
    return lacks_a_key(operation) ? Failure(ERROR_GRPC_INVALID_ARGUMENT, "etcdserver: key is not provided") : Failure();
}

/// Blocks until etcd has answered.
inline Failure send_operation(const Call& call, const Operation& operation, Owned<etcd_kv_response>& response)
{
    if (Failure failure = check_keys(operation)) return failure;
    const std::string &key = operation.range.key, &value = operation.value;
    Into<etcd_kv_response> out(response);
    return call.attempt([&](etcd_error** error) -> etcd_status {
        switch (operation.kind) {
        case Operation::Kind::get:
            return etcd_kv_get(call.client(), call.context(), key.data(), key.size(), get_options_of(operation).get(), out, error);
        case Operation::Kind::put:
            return etcd_kv_put(call.client(), call.context(), key.data(), key.size(), value.data(), value.size(),
                               put_options_of(operation).get(), out, error);
        case Operation::Kind::remove:
            return etcd_kv_delete(call.client(), call.context(), key.data(), key.size(), delete_options_of(operation).get(), out, error);
        case Operation::Kind::txn: break;
        }
        return etcd_kv_commit(call.client(), call.context(), txn_of(*operation.txn).get(), out, error);
    });
}

/// Returns at once, with null if there is no memory. The caller has used check_keys.
inline etcd_future* start_operation(const Call& call, const Operation& operation)
{
    const std::string &key = operation.range.key, &value = operation.value;
    switch (operation.kind) {
    case Operation::Kind::get:
        return etcd_kv_get_async(call.client(), call.context(), key.data(), key.size(), get_options_of(operation).get());
    case Operation::Kind::put:
        return etcd_kv_put_async(call.client(), call.context(), key.data(), key.size(), value.data(), value.size(),
                                 put_options_of(operation).get());
    case Operation::Kind::remove:
        return etcd_kv_delete_async(call.client(), call.context(), key.data(), key.size(), delete_options_of(operation).get());
    case Operation::Kind::txn: break;
    }
    return etcd_kv_commit_async(call.client(), call.context(), txn_of(*operation.txn).get());
}

} // namespace detail
} // namespace etcdv3
