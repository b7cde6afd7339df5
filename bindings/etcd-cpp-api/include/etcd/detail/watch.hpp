// Reads the changes of a range, and the call that waits for the first of them.
#pragma once

#include "key_values.hpp"
#include "outages.hpp"

#include <atomic>

namespace etcdv3 {
namespace detail {

/// The changes of one or more whole revisions.
struct Batch {
    etcd::Events events;
    int64_t revision = 0;
};

/// The revision of a read. A cluster that has not reached it has been replaced, so the watch fails and does not wait for it.
struct After {
    int64_t revision;
};

/// In a watch, etcd takes an empty key for the smallest one.
inline std::string first_key_of(const Range& range) { return range.key.empty() ? std::string(1, '\0') : range.key; }

/// The revision of some member, which needs no leader to tell it. 0 if none answers soon.
inline int64_t local_revision(const Call& call, const std::string& key)
{
    const Call brief(call.connection(), std::chrono::seconds(2), call.context());
    const Owned<etcd_kv_get_options> options(etcd_kv_get_options_new());
    etcd_kv_get_options_set_serializable(options.get(), 1);
    etcd_kv_get_options_set_keys_only(options.get(), 1);
    Owned<etcd_kv_response> answer;
    brief.attempt([&](etcd_error** error) {
        return etcd_kv_get(brief.client(), brief.context(), key.data(), key.size(), options.get(), Into<etcd_kv_response>(answer), error);
    });
    return etcd_kv_response_revision(answer.get());
}

/// A watcher of the C API. One thread at a time uses it.
class Watch {
public:
    /// Does not wait. `from` is the first revision; one that is not positive means now.
    Watch(const Call& call, const Range& range, int64_t from) : Watch(call, range, from, After{0}) {}
    Watch(const Call& call, const Range& range, After read) : Watch(call, range, 0, read) {}

    /// Waits until etcd has the watch, so that no later change is missed. A stall is no failure: `next` waits through it.
    /// The arguments are those of the constructor.
    Failure establish(const Call& call, const Range& range, int64_t from)
    {
        if (refused_) return refused_;
        Failure failure = call.attempt([&](etcd_error** error) { return etcd_kv_watcher_ready(watcher_.get(), call.context(), error); });
        if (!failure.is_stall) return failure;
        // A member without a leader accepts no watch, which would then miss the first changes after the election.
        const int64_t revision = from <= 0 ? local_revision(call, first_key_of(range)) : 0;
        if (revision > 0) create(call, range, 0, After{revision});
        return refused_;
    }

    /// Waits for changes, through transient errors. The library pauses between its attempts.
    Failure next(const Call& call, Batch& batch)
    {
        if (refused_) return refused_;
        Owned<etcd_kv_events> events;
        const auto take = [&](etcd_error** error) {
            return etcd_kv_watcher_next(watcher_.get(), call.context(), Into<etcd_kv_events>(events), error);
        };
        Failure failure = call.attempt(take);
        while (failure.is_transient) {
            Outages::note(*call.connection());
            failure = call.attempt(take);
        }
        batch = batch_of(events.get());
        return failure;
    }

    etcd::Response respond(const Call& call, const Failure& failure, Batch batch = Batch()) const
    {
        ResponseFields fields;
        fields.watch_id = id_;
        fields.index = batch.revision;
        fields.events = std::move(batch.events);
        if (failure.api_code == c::api_compacted) {
            fields.compact_revision = static_cast<int64_t>(failure.api_index) + 1;
            return call.respond(WATCH_ACTION, Failure(ERROR_GRPC_OUT_OF_RANGE, "required revision has been compacted"), std::move(fields));
        }
        if (fields.events.empty()) return call.respond(WATCH_ACTION, failure, std::move(fields));

        const etcd::Event& first = fields.events.front();
        fields.value = first.kv();
        fields.prev_value = first.prev_kv();
        const bool is_delete = first.event_type() == etcd::Event::EventType::DELETE_;
        const char* const action = is_delete ? DELETE_ACTION : first.kv().version() == 1 ? CREATE_ACTION : SET_ACTION;
        return call.respond(action, failure, std::move(fields));
    }

private:
    Watch(const Call& call, const Range& range, int64_t from, After read) : id_(next_id()) { create(call, range, from, read); }

    void create(const Call& call, const Range& range, int64_t from, After read)
    {
        const Owned<etcd_kv_watcher_options> options(etcd_kv_watcher_options_new());
        etcd_kv_watcher_options_set_prev_kv(options.get(), 1);
        if (!range.is_one_key()) etcd_kv_watcher_options_set_range_end(options.get(), range.end.data(), range.end.size());
        if (from > 0) etcd_kv_watcher_options_set_start_revision(options.get(), from);
        if (read.revision > 0) etcd_kv_watcher_options_set_after_revision(options.get(), read.revision);
        const std::string key = first_key_of(range);
        refused_ = call.attempt([&](etcd_error** error) {
            return etcd_kv_watcher_new(call.client(), key.data(), key.size(), options.get(), Into<etcd_kv_watcher>(watcher_), error);
        });
    }

    static int64_t next_id()
    {
        static std::atomic<int64_t> last{0};
        return ++last;
    }

    static Batch batch_of(const etcd_kv_events* events)
    {
        using Type = etcd::Event::EventType;
        Batch batch;
        batch.revision = etcd_kv_events_revision(events);
        for (size_t index = 0; index < etcd_kv_events_len(events); ++index) {
            const Type type = etcd_kv_events_type(events, index) == c::event_delete ? Type::DELETE_ : Type::PUT;
            batch.events.emplace_back(type, value_of(etcd_kv_events_kv(events, index), -1),
                                      value_of(etcd_kv_events_prev_kv(events, index), -1));
        }
        return batch;
    }

    int64_t id_;
    Owned<etcd_kv_watcher> watcher_;
    Failure refused_;
};

/// One batch for each revision.
inline std::vector<Batch> split_by_revision(Batch whole)
{
    std::vector<Batch> parts;
    for (etcd::Event& event : whole.events) {
        if (parts.empty() || parts.back().revision != event.kv().modified_index()) {
            parts.emplace_back();
            parts.back().revision = event.kv().modified_index();
        }
        parts.back().events.push_back(std::move(event));
    }
    return parts;
}

/// The call watch(). It is made in two steps, so that Client can return its task in between.
class OneShotWatch {
public:
    /// The time limit of `call` applies to this step alone.
    OneShotWatch(const Call& call, const Range& range, int64_t from)
        : waiting_(call.connection(), Milliseconds(0)), watch_(call, range, from)
    {
        if (from > 0) {
            Owned<etcd_kv_response> head;
            failure_ = send_operation(call, head_call(first_key_of(range)).operation, head);
            revision_ = etcd_kv_response_revision(head.get());
            if (failure_.is_stall) {
                failure_ = Failure();
                revision_ = local_revision(call, first_key_of(range));
            }
            is_in_future_ = revision_ > 0 && revision_ < from;
        }
        if (!failure_ && !is_in_future_) failure_ = watch_.establish(call, range, from);
    }

    etcd::Response finish()
    {
        Batch batch;
        if (failure_) return watch_.respond(waiting_, failure_);
        // Programs rely on this to ask for news without waiting.
        if (is_in_future_) batch.revision = revision_;
        else failure_ = watch_.next(waiting_, batch);
        return watch_.respond(waiting_, failure_, std::move(batch));
    }

private:
    Call waiting_;
    Watch watch_;
    Failure failure_;
    int64_t revision_ = 0;
    bool is_in_future_ = false;
};

} // namespace detail
} // namespace etcdv3
