// The queue behind a lock or an election, with the keys of etcd's own services and of etcdctl. Each lease has the key NAME/LEASE,
// and the oldest key wins. The locks of the C API do not fit: they belong to a session, and refuse a name that ends in a slash.
#pragma once

#include "leases.hpp"
#include "members.hpp"
#include "watch.hpp"

namespace etcdv3 {
namespace detail {

inline Range queue_of(const std::string& name) { return Range::prefix(name + "/"); }

inline Operation get_first_of(const std::string& name) { return Operation::get(queue_of(name), 1, Operation::Order::oldest_first); }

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

/// For the removal of what a call leaves behind. The call's own time may be over.
inline Call cleanup_after(const Call& call) { return {call.connection(), std::chrono::seconds(2)}; }

/// The place of one lease in a queue.
class Entry {
public:
    Entry(std::string name, int64_t lease) : name_(std::move(name)), lease_(lease) {}

    /// Returns when the entry is the first. A lease that has an entry keeps its place, and its value if `value` is null.
    Failure become_first(const Call& call, const std::string* value)
    {
        if (lease_ == 0) {
            // etcd's services grant this lease, and nobody renews it.
            Lease granted;
            if (Failure failure = grant_lease(call, 60, granted)) return failure;
            lease_ = granted.id;
        }
        const auto bits = static_cast<uint64_t>(lease_);
        key_ = name_ + "/" + (lease_ < 0 ? "-" + hexadecimal(0 - bits) : hexadecimal(bits));

        // An entry from before may hold the lock, so a join without an answer must not remove it.
        if (Failure failure = send_operation(call, Operation::get(Range(key_)), answer_)) return failure;
        const bool is_new = etcd_kv_response_len(answer_.get()) == 0;

        bool is_first = false, may_have_joined = false;
        Failure failure = call.repeat_if_unanswered([&]() -> Failure {
            Failure attempt = join(call, value, is_first);
            may_have_joined = may_have_joined || attempt.maybe_applied;
            return attempt;
        });
        if (failure && is_new && may_have_joined) leave(cleanup_after(call), Operation::remove(Range(key_), false));
        if (failure || is_first) return failure;

        failure = wait_for_turn(call);
        if (failure) leave(cleanup_after(call), remove_entry(key_, create_revision_));
        return failure;
    }

    const std::string& key() const { return key_; }
    int64_t lease() const { return lease_; }
    int64_t create_revision() const { return create_revision_; }
    /// That of the read which has found the entry to be the first.
    ResponseFields header() const { return header_of(answer_.get()); }

private:
    Failure join(const Call& call, const std::string* value, bool& is_first)
    {
        const Operation put = Operation::put(key_, value != nullptr ? *value : "", lease_, false);
        Txn txn = if_entry_exists(key_, 0);
        txn.success = {put, Operation::get(Range(key_)), get_first_of(name_)};
        txn.failure.assign(txn.success.begin() + (value != nullptr ? 0 : 1), txn.success.end());
        if (Failure failure = send_operation(call, Operation::commit(std::move(txn)), answer_)) return failure;

        const size_t parts = etcd_kv_response_part_count(answer_.get());
        create_revision_ = etcd_kv_create_revision(found_by(parts - 2));
        is_first = etcd_kv_create_revision(found_by(parts - 1)) == create_revision_;
        return {};
    }

    /// Keeps the place through an outage.
    Failure wait_for_turn(const Call& call)
    {
        Txn txn = if_entry_exists(key_, create_revision_);
        txn.success.push_back(Operation::get(queue_of(name_), 1, Operation::Order::newest_first));
        txn.success.back().max_create_revision = create_revision_ - 1;
        const Operation look_ahead = Operation::commit(std::move(txn));

        for (const Clock::time_point began = Clock::now();;) {
            Failure failure = send_operation(call, look_ahead, answer_);
            if (failure.is_transient) {
                Outages::note(*call.connection());
                call.pause();
                continue;
            }
            if (failure) return failure;
            if (!etcd_kv_response_succeeded(answer_.get())) {
                if (Outages::happened_since(*call.connection(), began)) return Outages::failure();
                return {ERROR_GRPC_UNKNOWN, "mutex: session is expired"};
            }
            if (found_by(0) == nullptr) return {};

            // Any change of the entry ahead, and a lost history too, is a reason to look again.
            Watch watch(call, Range(value_of(found_by(0)).key()), After{etcd_kv_response_revision(answer_.get())});
            Batch batch;
            failure = watch.next(call, batch);
            if (failure && failure.code != ERROR_GRPC_OUT_OF_RANGE) return failure;
        }
    }

    /// If this fails, the entry stays until its lease ends, or the lease asks again.
    void leave(const Call& call, const Operation& removal)
    {
        call.repeat_if_unanswered([&] { return send_operation(call, removal, answer_); });
    }

    const etcd_kv* found_by(size_t part) const { return etcd_kv_response_get(etcd_kv_response_part(answer_.get(), part), 0); }

    std::string name_;
    int64_t lease_;
    std::string key_;
    int64_t create_revision_ = 0;
    Owned<etcd_kv_response> answer_;
};

} // namespace detail
} // namespace etcdv3
