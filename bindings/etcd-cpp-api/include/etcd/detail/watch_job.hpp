// What the thread of a Watcher does.
#pragma once

#include "watch.hpp"
#include "worker.hpp"

#include <cstdio>
#include <exception>
#include <functional>

namespace etcdv3 {
namespace detail {

class WatchJob final : public Job {
public:
    using OnResponse = std::function<void(etcd::Response)>;
    using OnEnd = std::function<void(bool)>;

    /// Returns when etcd has the watch, or the first attempt has failed.
    WatchJob(const Call& call, const Range& range, int64_t from, OnResponse on_response, OnEnd on_end)
        : connection_(call.connection()), watch_(new Watch(call, range, from)), not_established_(watch_->establish(call, range, from)),
          on_response_(std::move(on_response)), has_on_end_(on_end != nullptr), on_end_(std::move(on_end))
    {
        if (has_on_end_) outages_.listen();
    }

    /// Like wait, for a program that wants to learn of the watch's end.
    void wait_for_end()
    {
        if (is_inherited()) return;
        outages_.listen();
        wait();
    }

    /// Returns false if there is a function already.
    bool call_at_end(OnEnd on_end)
    {
        if (is_inherited()) return false;
        const std::lock_guard<std::mutex> lock(end_mutex_);
        if (has_on_end_) return false;
        has_on_end_ = on_end != nullptr;
        on_end_ = std::move(on_end);
        if (has_on_end_) outages_.listen();
        if (is_over_) announce_end();
        return true;
    }

private:
    void run() override
    {
        follow();
        const bool cancelled = is_stopped();
        // Cancel waits for this, so nothing that the callback has captured outlives it.
        watch_.reset();
        on_response_ = nullptr;

        const std::lock_guard<std::mutex> lock(end_mutex_);
        is_over_ = true;
        was_cancelled_ = cancelled;
        announce_end();
    }

    void follow()
    {
        if (not_established_) {
            // The program is told even of an outage, because a watch from now on misses what happens until it is over.
            deliver(watch_->respond(new_call(), not_established_));
            if (!not_established_.is_transient && not_established_.code != ERROR_GRPC_DEADLINE_EXCEEDED) return;
        }
        for (;;) {
            const Call call = new_call();
            Batch batch;
            if (const Failure failure = watch_->next(call, batch)) {
                // It was stopped, or shown an outage, for which etcd-cpp-apiv3 does not call the callback.
                if (etcd_context_status(call.context()) != c::ok) return;
                if (failure.code == ERROR_GRPC_OUT_OF_RANGE) outages_.explain_loss();
                return deliver_last(call, failure);
            }
            outages_.note_intact();
            // Many callbacks look only at the first event, and would miss changes that arrive together after an outage.
            for (Batch& part : split_by_revision(std::move(batch))) deliver(watch_->respond(call, Failure(), std::move(part)));
        }
    }

    Call new_call() const { return {connection_, Milliseconds(0), outages_.context()}; }

    void deliver(etcd::Response response) const
    {
        if (on_response_ && !is_stopped()) on_response_(std::move(response));
    }

    /// A callback that has never had an error from etcd-cpp-apiv3 may throw when it finds no value. That must not end the process.
    void deliver_last(const Call& call, const Failure& failure) const
    {
#if ETCD_APIV3_EXCEPTIONS
        try {
            deliver(watch_->respond(call, failure));
        } catch (const std::exception&) {
            std::fprintf(stderr, "libetcd_client: a Watcher has ended, and its callback has thrown instead of checking is_ok(): %s\n",
                         failure.message.c_str());
        }
#else
        deliver(watch_->respond(call, failure));
#endif
    }

    /// On a thread of its own, for which nobody waits: the function may need a mutex that the caller of Cancel holds.
    void announce_end()
    {
        OnEnd on_end;
        on_end.swap(on_end_);
        if (on_end) std::thread(std::move(on_end), was_cancelled_).detach();
    }

    const std::shared_ptr<const Connection> connection_;
    std::unique_ptr<Watch> watch_;
    const Failure not_established_;
    OnResponse on_response_;

    std::mutex end_mutex_;
    bool has_on_end_;
    OnEnd on_end_;
    bool is_over_ = false;
    bool was_cancelled_ = false;
    Outages::Listener outages_{*connection_, stop_context()};
};

} // namespace detail
} // namespace etcdv3
