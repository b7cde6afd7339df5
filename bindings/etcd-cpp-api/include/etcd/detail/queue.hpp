// The queue behind a lock or an election, with the keys of etcd's own services and of etcdctl. Each lease has the key NAME/LEASE,
// and the oldest key wins.
#pragma once

#include "leases.hpp"
#include "watch.hpp"

namespace etcdv3 {
namespace detail {

inline Range queue_of(const std::string& name) { return Range::prefix(name + "/"); }

/// Does nothing to a later entry with the same key.
inline Txn if_entry_exists(const std::string& key, int64_t create_revision)
{
    return if_number(key, c::kv_create_revision, c::equal, create_revision);
}

inline Operation remove_entry(const std::string& key, int64_t create_revision)
{
    Txn txn = if_entry_exists(key, create_revision);
    txn.success.push_back(Operation::remove(Range(key), false));
    return Operation::commit(std::move(txn));
}

/// Returns when the lease is the first in the queue, with its entry in `won.value`. It keeps its place and, without `value`, its value.
inline Failure become_first(const Call& call, const std::string& name, int64_t lease, const std::string* value, ResponseFields& won)
{
    if (lease == 0) {
        // etcd's services grant this lease, and nobody renews it.
        Lease granted;
        if (Failure failure = grant_lease(call, 60, granted)) return failure;
        lease = granted.id;
    }
    Owned<etcd_kv_response> answer;
    etcd_status status = c::ok;
    Failure failure = call.attempt([&](etcd_error** error) {
        status = etcd_lock_acquire_for_lease(call.client(), call.context(), name.data(), name.size(), value ? value->data() : nullptr,
                                             value ? value->size() : 0, lease, Into<etcd_kv_response>(answer), error);
        return status;
    });
    if (status == c::err_lease_lost) return {ERROR_GRPC_UNKNOWN, "mutex: session is expired"};
    if (failure.code == ERROR_GRPC_UNAVAILABLE) Outages::note(*call.connection());
    if (failure) return failure;
    won = header_of(answer.get());
    won.value = value_of(etcd_kv_response_get(answer.get(), 0));
    return {};
}

} // namespace detail
} // namespace etcdv3
