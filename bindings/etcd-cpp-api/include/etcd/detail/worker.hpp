// The thread of a Watcher or a KeepAlive. The program's callbacks run on it, and may cancel or destroy its owner.
#pragma once

#include "handles.hpp"
#include "process.hpp"

#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>

namespace etcdv3 {
namespace detail {

/// What a Worker runs. The thread shares it with the owner, so either may go first. Any thread may call its functions.
class Job {
public:
    Job() = default;
    Job(const Job&) = delete;
    Job& operator=(const Job&) = delete;
    virtual ~Job() = default;

    bool is_inherited() const { return birthplace_.is_inherited(); }
    bool is_stopped() const { return etcd_context_status(stop_.get()) != c::ok; }
    void stop() { etcd_context_cancel(stop_.get()); }

    /// Waits until run() has returned, except inside it and in a forked child.
    void wait()
    {
        if (is_inherited()) return;
        std::unique_lock<std::mutex> lock(mutex_);
        if (thread_ != std::this_thread::get_id()) has_ended_.wait(lock, [this] { return ended_; });
    }

    void run_on_this_thread()
    {
        {
            const std::lock_guard<std::mutex> lock(mutex_);
            thread_ = std::this_thread::get_id();
        }
        run();
        {
            const std::lock_guard<std::mutex> lock(mutex_);
            ended_ = true;
        }
        has_ended_.notify_all();
    }

protected:
    /// It ends with stop().
    const etcd_context* stop_context() const { return stop_.get(); }

private:
    virtual void run() = 0;

    const Birthplace birthplace_{};
    const Owned<etcd_context> stop_{etcd_context_new(nullptr)};
    std::mutex mutex_;
    std::condition_variable has_ended_;
    std::thread::id thread_;
    bool ended_ = false;
};

/// Runs a Job from its construction, and stops it at its destruction.
template <class SomeJob>
class Worker {
public:
    explicit Worker(std::shared_ptr<SomeJob> its_job) : running_(new Running{std::move(its_job), std::thread()})
    {
        // The thread starts last, because a callback may use the owner at once.
        running_->thread = std::thread(&Job::run_on_this_thread, std::shared_ptr<Job>(running_->job));
    }
    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;

    ~Worker()
    {
        if (running_->job->is_inherited()) {
            // The thread does not exist here, and may have left the job in any state.
            static_cast<void>(running_.release());
            return;
        }
        running_->job->stop();
        if (running_->thread.get_id() == std::this_thread::get_id()) running_->thread.detach();
        else running_->thread.join();
    }

    /// A share of the job, which stays valid if a callback destroys this object meanwhile.
    std::shared_ptr<SomeJob> job() const { return running_->job; }

private:
    struct Running {
        std::shared_ptr<SomeJob> job;
        std::thread thread;
    };

    std::unique_ptr<Running> running_;
};

} // namespace detail
} // namespace etcdv3
