// lock, lock_with_lease and unlock.
#pragma once

#include "queue.hpp"
#include "renewal.hpp"

#include <map>

namespace etcdv3 {
namespace detail {

inline etcd::Response run_lock_with_lease(const Call& call, const std::string& name, int64_t lease)
{
    ResponseFields fields;
    if (const Failure failure = become_first(call, name, lease, nullptr, fields)) return call.respond(LOCK_ACTION, failure);
    fields.lock_key = fields.value.key();
    fields.value = fields_of_lease(fields.value.lease(), 0).value;
    return call.respond(LOCK_ACTION, Failure(), std::move(fields));
}

/// The locks whose leases a client has granted itself. It renews them until they are unlocked, or it is destroyed.
class HeldLocks {
public:
    etcd::Response lock(const Call& call, const std::string& name, int ttl_seconds)
    {
        // The holder cannot be told of a failure, so its lease is renewed for as long as etcd has it.
        const auto renewal = std::make_shared<Renewal>(call, ttl_seconds, 0, nullptr, Renewal::Persistence::until_lease_is_gone);
        if (renewal->not_granted()) return call.respond(LOCK_ACTION, renewal->not_granted());
        Renewer renewer(new Worker<Renewal>(renewal));

        etcd::Response response = run_lock_with_lease(call, name, renewal->lease());
        if (response.is_ok()) {
            const std::lock_guard<std::mutex> guard(mutex_);
            renewers_[response.lock_key()] = std::move(renewer);
        } else {
            end_lease(call, std::move(renewer));
        }
        return response;
    }

    /// The key may be that of any client's lock. A lock of this client expires if the call fails.
    etcd::Response unlock(const Call& call, const std::string& key)
    {
        Owned<etcd_kv_response> answer;
        Failure failure = send_operation(call, Operation::get(Range(key)), answer);
        if (!failure) {
            // A copy of this request that arrives late must not remove the next entry of the same lease.
            const Operation removal = remove_entry(key, etcd_kv_create_revision(etcd_kv_response_get(answer.get(), 0)));
            failure = call.repeat_if_unanswered([&] { return send_operation(call, removal, answer); });
        }
        if (Renewer renewer = take(key)) end_lease(call, std::move(renewer));
        return call.respond(UNLOCK_ACTION, failure, header_of(answer.get()));
    }

private:
    using Renewer = std::unique_ptr<Worker<Renewal>>;

    Renewer take(const std::string& key)
    {
        if (birthplace_.is_inherited()) return nullptr;
        const std::lock_guard<std::mutex> guard(mutex_);
        const auto found = renewers_.find(key);
        if (found == renewers_.end()) return nullptr;
        Renewer renewer = std::move(found->second);
        renewers_.erase(found);
        return renewer;
    }

    static void end_lease(const Call& call, Renewer renewer)
    {
        const int64_t lease = renewer->job()->lease();
        renewer.reset();
        // The call's own time may be over.
        revoke_lease(Call(call.connection(), std::chrono::seconds(2)), lease);
    }

    const Birthplace birthplace_{};
    std::mutex mutex_;
    std::map<std::string, Renewer> renewers_;
};

} // namespace detail
} // namespace etcdv3
