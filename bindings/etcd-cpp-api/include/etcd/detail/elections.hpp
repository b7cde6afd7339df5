// campaign, proclaim, leader, resign and observe. The texts of their errors are those of etcd's election service.
#pragma once

#include "queue.hpp"

#include <deque>
#include <map>

namespace etcdv3 {
namespace detail {

inline etcd::Response run_campaign(const Call& call, const std::string& name, int64_t lease, const std::string& value)
{
    ResponseFields fields;
    if (const Failure failure = become_first(call, name, lease, &value, fields)) return call.respond(CAMPAIGN_ACTION, failure);
    fields.name = name;
    return call.respond(CAMPAIGN_ACTION, Failure(), std::move(fields));
}

inline KvCall proclaim_call(const std::string& key, int64_t create_revision, const std::string& value)
{
    Txn txn = if_entry_exists(key, create_revision);
    txn.success.push_back(Operation::put(key, value, 0, false));
    txn.success.back().keep_lease = true;
    return {PROCLAIM_ACTION, Operation::commit(std::move(txn)), Failure(ERROR_GRPC_UNKNOWN, "election: not leader")};
}

inline KvCall leader_call(const std::string& name)
{
    Operation get_first = Operation::get(queue_of(name), 1);
    get_first.oldest_first = true;
    return {LEADER_ACTION, std::move(get_first), Failure(ERROR_GRPC_UNKNOWN, "election: no leader")};
}

inline KvCall resign_call(const std::string& key, int64_t create_revision)
{
    return {RESIGN_ACTION, remove_entry(key, create_revision), Failure()};
}

/// Follows all candidates of an election, so that it skips no leader and no value. It needs no thread.
class Observation {
public:
    Observation(const Call& call, std::string name) : connection_(call.connection()), name_(std::move(name))
    {
        // If this fails, next() tries again and reports it.
        read_candidates(call);
    }

    /// Any thread may call this.
    void stop() { etcd_context_cancel(stop_.get()); }

    etcd::Response next()
    {
        const Call call(connection_, Milliseconds(0), stop_.get());
        while (unreported_.empty()) {
            const Failure failure = watch_ ? follow(call) : read_candidates(call);
            if (failure.is_stall) call.pause();
            else if (failure) return call.respond(OBSERVE_ACTION, failure);
        }
        ResponseFields fields = std::move(unreported_.front());
        unreported_.pop_front();
        return call.respond(OBSERVE_ACTION, Failure(), std::move(fields));
    }

private:
    Failure read_candidates(const Call& call)
    {
        Owned<etcd_kv_response> answer;
        if (Failure failure = send_operation(call, Operation::get(queue_of(name_)), answer)) return failure;
        candidates_.clear();
        for (size_t index = 0; index < etcd_kv_response_len(answer.get()); ++index) {
            const etcd::Value candidate = value_of(etcd_kv_response_get(answer.get(), index));
            candidates_[candidate.key()] = candidate;
        }
        const int64_t revision = etcd_kv_response_revision(answer.get());
        note_leader(revision);
        watch_.reset(new Watch(call, queue_of(name_), After{revision}));
        return {};
    }

    Failure follow(const Call& call)
    {
        Batch batch;
        if (Failure failure = watch_->next(call, batch)) {
            watch_.reset();
            const bool history_is_lost = failure.code == ERROR_GRPC_OUT_OF_RANGE;
            return history_is_lost ? Failure() : failure;
        }
        for (const Batch& part : split_by_revision(std::move(batch))) {
            for (const etcd::Event& event : part.events) {
                if (event.event_type() == etcd::Event::EventType::DELETE_) candidates_.erase(event.kv().key());
                else candidates_[event.kv().key()] = event.kv();
            }
            note_leader(part.revision);
        }
        return {};
    }

    void note_leader(int64_t revision)
    {
        const etcd::Value* leader = nullptr;
        for (const auto& candidate : candidates_) {
            if (leader == nullptr || candidate.second.created_index() < leader->created_index()) leader = &candidate.second;
        }
        if (leader == nullptr || (leader->key() == last_.key() && leader->modified_index() == last_.modified_index())) return;
        last_ = *leader;
        unreported_.emplace_back();
        unreported_.back().value = last_;
        unreported_.back().index = revision;
    }

    const std::shared_ptr<const Connection> connection_;
    const std::string name_;
    const Owned<etcd_context> stop_{etcd_context_new(nullptr)};
    std::unique_ptr<Watch> watch_;
    std::map<std::string, etcd::Value> candidates_;
    etcd::Value last_;
    std::deque<ResponseFields> unreported_;
};

} // namespace detail
} // namespace etcdv3
