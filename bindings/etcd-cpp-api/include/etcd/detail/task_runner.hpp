// Runs the calls of Client. It uses only what cpprestsdk's own pplx has too.
#pragma once

#include "key_values.hpp"
#include "thread_pool.hpp"
#include "writes_in_flight.hpp"

#include "pplx/pplxtasks.h"

namespace etcdv3 {
namespace detail {

class TaskRunner {
public:
    using Result = pplx::task<etcd::Response>;
    using Work = std::function<etcd::Response(const Call&)>;

    /// Occupies no thread while etcd works.
    static Result run_on_keys(const Call& call, KvCall&& asked)
    {
        if (const Failure failure = check_keys(asked.operation)) return finished(call.respond(asked.action, failure));
        const Owned<etcd_future> future(start_operation(call, asked.operation));
        if (!future) return finished(call.respond(asked.action, failure_of(c::err_no_memory, nullptr)));

        const pplx::task_completion_event<etcd::Response> done;
        std::unique_ptr<Ticket> ticket(asked.operation.kind != Operation::Kind::get ? new Ticket(call) : nullptr);
        std::unique_ptr<Pending> pending(new Pending{call, std::move(asked), done, std::move(ticket), {false}});
        pending->is_handed_over.store(true);
        if (etcd_future_on_ready(future.get(), nullptr, on_callback_thread, pending.get(), nullptr) == c::ok) {
            static_cast<void>(pending.release());
        } else {
            // There is no thread for callbacks, as in a forked child. The request may be on its way, so its result is needed.
            etcd_future_wait(future.get(), -1);
            on_ready(pending.release(), future.get());
        }
        return Result(done);
    }

    /// For a request without an asynchronous form.
    static Result run_brief(const Call& call, const Work& work)
    {
        return in_pool<etcd::Response>([call, work] { return work(call); });
    }

    /// For a write without an asynchronous form.
    static Result run_brief_write(const Call& call, const Work& work)
    {
        auto ticket = std::make_shared<std::unique_ptr<Ticket>>(std::unique_ptr<Ticket>(new Ticket(call)));
        return in_pool<etcd::Response>([call, work, ticket] {
            const std::unique_ptr<Ticket> until_answered = std::move(*ticket);
            return work(call);
        });
    }

    /// For a call that waits for other programs. It gets a thread of its own, so that no number of them holds up an unlock.
    static Result run_waiting(const Call& call, const Work& work)
    {
        const pplx::task_completion_event<etcd::Response> done;
        std::thread([=] { complete(done, [&] { return work(call); }); }).detach();
        return Result(done);
    }

    static Result finished(etcd::Response response) { return pplx::task_from_result(std::move(response)); }

    template <class Value>
    static pplx::task<Value> in_pool(const std::function<Value()>& work)
    {
        const pplx::task_completion_event<Value> done;
        ThreadPool<TaskRunner>::post([done, work] { complete(done, work); });
        return pplx::task<Value>(done);
    }

private:
    // A ticket ends before its task does, because a continuation may drop the last copy of the client.
    using Ticket = WritesInFlight::Ticket;

    struct Pending {
        Call call;
        KvCall asked;
        pplx::task_completion_event<etcd::Response> done;
        std::unique_ptr<Ticket> ticket;
        // The library orders the two threads, but a program's thread sanitizer cannot see into it.
        std::atomic<bool> is_handed_over;
    };

    static void on_callback_thread(void* user_data, etcd_future* future) noexcept
    {
        WritesInFlight::this_thread_ends_writes() = true;
        on_ready(user_data, future);
    }

    static void on_ready(void* user_data, etcd_future* future) noexcept
    {
        const std::unique_ptr<Pending> pending(static_cast<Pending*>(user_data));
        static_cast<void>(pending->is_handed_over.load());
        pending->ticket.reset();
        complete(pending->done, [&]() -> etcd::Response {
            Owned<etcd_kv_response> answer;
            const Failure failure = pending->call.attempt(
                [&](etcd_error** error) { return etcd_future_take_kv_response(future, Into<etcd_kv_response>(answer), error); });
            return response_to(pending->call, pending->asked, failure, answer.get());
        });
    }

    template <class Value, class Function>
    static void complete(const pplx::task_completion_event<Value>& done, const Function& function)
    {
#if ETCD_APIV3_EXCEPTIONS
        try {
            done.set(function());
        } catch (...) {
            done.set_exception(std::current_exception());
        }
#else
        done.set(function());
#endif
    }
};

} // namespace detail
} // namespace etcdv3
