// Runs functions on other threads, for Client and pplx::task.
#pragma once

#include "process.hpp"

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

namespace etcdv3 {
namespace detail {

/// Each `Purpose` has its own threads, so that work of one kind can wait for work of another. A thread ends when it finds no work.
template <class Purpose>
class ThreadPool {
public:
    /// Throws std::system_error if no thread can be started.
    static void post(std::function<void()> work)
    {
        ThreadPool& pool = of_this_process<ThreadPool>();
        const std::lock_guard<std::mutex> lock(pool.mutex_);
        if (pool.threads_ < max_threads) {
            std::thread(&ThreadPool::serve, &pool).detach();
            ++pool.threads_;
        }
        pool.waiting_.push_back(std::move(work));
    }

    const Birthplace birthplace{};

private:
    // As many as cpprestsdk has, so that continuations which wait for each other there find room here.
    static constexpr int max_threads = 40;

    void serve()
    {
        while (const std::function<void()> work = take_or_retire()) work();
    }

    std::function<void()> take_or_retire()
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (waiting_.empty()) {
            --threads_;
            return nullptr;
        }
        std::function<void()> work = std::move(waiting_.front());
        waiting_.pop_front();
        return work;
    }

    std::mutex mutex_;
    std::deque<std::function<void()>> waiting_;
    int threads_ = 0;
};

} // namespace detail
} // namespace etcdv3
