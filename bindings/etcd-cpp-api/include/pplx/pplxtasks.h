// The part of cpprestsdk's tasks that programs use with etcd::Client. It has no cancellation tokens and no schedulers.
// A program that uses cpprestsdk itself defines PPLX_FROM_CPPRESTSDK in all its files, and then gets that library's tasks.
#pragma once

#ifdef PPLX_FROM_CPPRESTSDK
#pragma GCC system_header
#include_next <pplx/pplxtasks.h>
#else

#include "../etcd/detail/compiler.hpp"
#include "../etcd/detail/thread_pool.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstdlib>
#include <exception>
#include <iterator>
#include <stdexcept>
#include <type_traits>
#include <utility>
#include <vector>

// Programs get these only through this header.
#include <cassert>
#include <csignal>

namespace pplx {
// Keeps the symbols apart from cpprestsdk's, which another library of the process may use.
inline namespace of_libetcd_client {

template <class Value>
class task;

enum task_group_status { not_complete, completed, canceled };
using task_status = task_group_status;

/// Nothing here throws it, but programs catch it.
class task_canceled : public std::exception {
public:
    const char* what() const noexcept override { return "the task was cancelled"; }
};

/// A task without work was used.
class invalid_operation : public std::logic_error {
public:
    using std::logic_error::logic_error;
};

namespace detail {

/// The result of a task, whatever its type, and what waits for it.
class State {
public:
    /// Returns false if there is a result already.
    bool finish(std::shared_ptr<void> value, std::exception_ptr exception = nullptr)
    {
        std::vector<std::function<void()>> continuations;
        {
            const std::lock_guard<std::mutex> lock(mutex_);
            if (done_) return false;
            done_ = true;
            value_ = std::move(value);
            exception_ = std::move(exception);
            continuations.swap(continuations_);
        }
        is_done_.notify_all();
        for (std::function<void()>& continuation : continuations) post(std::move(continuation));
        return true;
    }

    /// Takes the result of a state that is done.
    void finish_like(const State& other) { finish(other.value_, other.exception_); }

    bool is_done()
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        return done_;
    }

    /// Returns the value, or throws the exception.
    const void* wait()
    {
        std::unique_lock<std::mutex> lock(mutex_);
        is_done_.wait(lock, [this] { return done_; });
        if (exception_) std::rethrow_exception(exception_);
        return value_.get();
    }

    void when_done(std::function<void()> continuation)
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        if (done_) post(std::move(continuation));
        else continuations_.push_back(std::move(continuation));
    }

    static void post(std::function<void()> work) { etcdv3::detail::ThreadPool<State>::post(std::move(work)); }

private:
    std::mutex mutex_;
    std::condition_variable is_done_;
    bool done_ = false;
    std::shared_ptr<void> value_;
    std::exception_ptr exception_;
    std::vector<std::function<void()>> continuations_;
};

using SharedState = std::shared_ptr<State>;

/// What a task<void> stores.
struct Nothing {};

template <class Value>
using Stored = typename std::conditional<std::is_void<Value>::value, Nothing, Value>::type;

/// Makes what a function returns the result of a task. A task that it returns is waited for.
template <class Returned>
struct Outcome {
    using Value = Returned;
    template <class Function>
    static void deliver(const SharedState& state, Function& function)
    {
        state->finish(std::make_shared<Returned>(function()));
    }
};

template <>
struct Outcome<void> {
    using Value = void;
    template <class Function>
    static void deliver(const SharedState& state, Function& function)
    {
        function();
        state->finish(std::make_shared<Nothing>());
    }
};

template <class Inner>
struct Outcome<task<Inner>> {
    using Value = Inner;
    template <class Function>
    static void deliver(const SharedState& state, Function& function)
    {
        const SharedState inner = function().state();
        inner->when_done([state, inner] { state->finish_like(*inner); });
    }
};

template <class Function>
using OutcomeOf = Outcome<typename std::decay<decltype(std::declval<Function&>()())>::type>;

template <class Function>
std::function<void()> work_for(const SharedState& state, Function function)
{
    const auto shared = std::make_shared<Function>(std::move(function));
    return [state, shared] {
#if ETCD_APIV3_EXCEPTIONS
        try {
            OutcomeOf<Function>::deliver(state, *shared);
        } catch (...) {
            state->finish(nullptr, std::current_exception());
        }
#else
        OutcomeOf<Function>::deliver(state, *shared);
#endif
    };
}

// Passes a finished task to a continuation: itself if the function takes that, and otherwise its value.

template <class Function, class Value>
auto continue_with(Function& function, const task<Value>& before, int) -> decltype(function(task<Value>(before)))
{
    return function(task<Value>(before));
}

template <class Function, class Value>
auto continue_with(Function& function, const task<Value>& before, long) -> decltype(function(before.get()))
{
    return function(before.get());
}

template <class Function, class Value, class = typename std::enable_if<std::is_void<Value>::value>::type>
auto continue_with(Function& function, const task<Value>& before, ...) -> decltype(function()) // NOLINT(cert-dcl50-cpp): the last choice
{
    before.get();
    return function();
}

template <class Function, class Value>
struct Continuation {
    auto operator()() -> decltype(detail::continue_with(std::declval<Function&>(), std::declval<const task<Value>&>(), 0))
    {
        return detail::continue_with(function, before, 0);
    }

    Function function;
    task<Value> before;
};

} // namespace detail

/// Gives a task its result from outside. Copies share the result, and only the first one counts.
template <class Value>
class task_completion_event {
public:
    bool set(detail::Stored<Value> value = detail::Stored<Value>()) const
    {
        return state_->finish(std::make_shared<detail::Stored<Value>>(std::move(value)));
    }
    bool set_exception(std::exception_ptr exception) const { return state_->finish(nullptr, std::move(exception)); }
    template <class Exception>
    bool set_exception(Exception exception) const
    {
        return set_exception(std::make_exception_ptr(std::move(exception)));
    }

private:
    friend class task<Value>;

    detail::SharedState state_ = std::make_shared<detail::State>();
};

/// A result that comes later. Copies share it, and any thread may use them. The work goes on when the task is destroyed.
/// Functions run on up to 40 threads that all tasks share, and may block.
template <class Value>
class task {
public:
    using result_type = Value;

    /// A task without work. Its functions throw invalid_operation.
    task() = default;
    explicit task(const task_completion_event<Value>& event) : state_(event.state_) {}
    /// Starts `function`, which returns a Value or a task of one.
    template <class Function, class Result = typename detail::OutcomeOf<Function>::Value>
    explicit task(Function function) : state_(std::make_shared<detail::State>())
    {
        static_assert(std::is_same<Result, Value>::value, "the function must return the task's type");
        detail::State::post(detail::work_for(state_, std::move(function)));
    }

    /// Waits, and returns a copy of the value, or throws what the work has thrown.
    Value get() const { return static_cast<Value>(*static_cast<const detail::Stored<Value>*>(state()->wait())); }
    /// Like get, without the value.
    task_status wait() const
    {
        state()->wait();
        return completed;
    }
    bool is_done() const { return state()->is_done(); }

    /// Runs `function` when this task is done. It takes the value, or this task. One that takes the value is skipped after an
    /// exception, which passes to the new task.
    template <class Function>
    task<typename detail::OutcomeOf<detail::Continuation<Function, Value>>::Value> then(Function function) const
    {
        task<typename detail::OutcomeOf<detail::Continuation<Function, Value>>::Value> next;
        next.state_ = std::make_shared<detail::State>();
        state()->when_done(detail::work_for(next.state_, detail::Continuation<Function, Value>{std::move(function), *this}));
        return next;
    }

    bool operator==(const task& other) const { return state_ == other.state_; }
    bool operator!=(const task& other) const { return state_ != other.state_; }

private:
    template <class>
    friend class task;
    template <class>
    friend struct detail::Outcome;

    const detail::SharedState& state() const
    {
#if ETCD_APIV3_EXCEPTIONS
        if (!state_) throw invalid_operation("this pplx::task has no work; assign the result of a call to it first");
#else
        if (!state_) std::abort();
#endif
        return state_;
    }

    detail::SharedState state_;
};

template <class Function>
task<typename detail::OutcomeOf<Function>::Value> create_task(Function function)
{
    return task<typename detail::OutcomeOf<Function>::Value>(std::move(function));
}

template <class Value>
task<Value> create_task(const task_completion_event<Value>& event)
{
    return task<Value>(event);
}

template <class Value>
task<Value> create_task(const task<Value>& same)
{
    return same;
}

template <class Value>
task<Value> task_from_result(Value value)
{
    const task_completion_event<Value> event;
    event.set(std::move(value));
    return task<Value>(event);
}

inline task<void> task_from_result()
{
    const task_completion_event<void> event;
    event.set();
    return task<void>(event);
}

template <class Value, class Exception>
task<Value> task_from_exception(Exception exception)
{
    const task_completion_event<Value> event;
    event.set_exception(std::move(exception));
    return task<Value>(event);
}

namespace detail {

template <class Value>
struct Gather {
    std::vector<Value> operator()() const
    {
        std::vector<Value> values;
        values.reserve(tasks.size());
        for (const task<Value>& each : tasks) values.push_back(each.get());
        return values;
    }

    std::vector<task<Value>> tasks;
};

template <>
struct Gather<void> {
    void operator()() const
    {
        for (const task<void>& each : tasks) each.get();
    }

    std::vector<task<void>> tasks;
};

} // namespace detail

/// A task that is done when all are. It has their values in a vector, or the exception of the first one that has failed.
template <class Iterator, class Value = typename std::iterator_traits<Iterator>::value_type::result_type>
task<typename detail::OutcomeOf<detail::Gather<Value>>::Value> when_all(Iterator begin, Iterator end)
{
    detail::Gather<Value> gather{std::vector<task<Value>>(begin, end)};
    const task_completion_event<void> all_done;
    const auto left = std::make_shared<std::atomic<size_t>>(gather.tasks.size());
    if (gather.tasks.empty()) all_done.set();
    for (const task<Value>& each : gather.tasks) {
        each.then([all_done, left](const task<Value>&) {
            if (--*left == 0) all_done.set();
        });
    }
    return task<void>(all_done).then(std::move(gather));
}

} // namespace of_libetcd_client
} // namespace pplx

#endif
