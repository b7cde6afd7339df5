// Keeps a lease alive, for a KeepAlive or a lock.
#pragma once

#include "leases.hpp"
#include "outages.hpp"
#include "worker.hpp"

#include <cstdio>
#include <exception>
#include <functional>
#include <stdexcept>

namespace etcdv3 {
namespace detail {

class Renewal final : public Job {
public:
    using Handler = std::function<void(std::exception_ptr)>;

    /// A limited renewal also ends with a refusal, or an outage as long as the TTL. etcd may still have the lease afterwards.
    enum class Persistence { limited, until_lease_is_gone };

    /// Grants a lease if `id` is 0.
    Renewal(const Call& call, int ttl_seconds, int64_t id, Handler handler, Persistence persistence)
        : connection_(call.connection()), handler_(std::move(handler)), persistence_(persistence), is_new_(id == 0)
    {
        if (handler_) outages_.listen();
        lease_.id = id;
        lease_.ttl_ms = int64_t{1000} * (std::max)(ttl_seconds, 1);
        if (!is_new_) return;
        const Clock::time_point sent = Clock::now();
        not_granted_ = grant_lease(call, ttl_seconds, lease_);
        if (may_pass(not_granted_)) Outages::note(*connection_);
        // With 0, the program's next put would make a key that never expires. etcd grants no negative id, so it refuses that put.
        if (not_granted_) lease_.id = -1;
        else confirmed_until_ = sent + Milliseconds(lease_.ttl_ms);
    }

    int64_t lease() const { return lease_.id; }
    const Failure& not_granted() const { return not_granted_; }

    /// Renews the lease now, unless the renewal has ended. Returns the failure that has ended it, if there is one.
    /// With `will_throw`, the program learns of a failure and may give up what the lease stands for, so that ends any renewal.
    std::exception_ptr check(Milliseconds limit, bool will_throw)
    {
        if (is_inherited()) return exception_of(failure_of(c::err_forked, nullptr));
        int64_t ttl_ms = 0;
        const Failure failure = not_granted_ ? not_granted_ : renew(Call(connection_, limit, stop_context()), ttl_ms);
        // Otherwise a program that checks often would lose its lease at each restart of etcd.
        const bool lease_survives = may_pass(failure) && is_confirmed();
        if (failure && !lease_survives && (will_throw || handler_)) fail(failure, will_throw);
        const std::lock_guard<std::mutex> lock(state_mutex_);
        return failure_;
    }

private:
    void run() override
    {
        const Clock::time_point began = Clock::now();
        const Failure failure = not_granted_ ? not_granted_ : keep_renewing();
        // A handler often makes the next KeepAlive. It must not do that in a tight loop, or before this one has been stored.
        sleep_until(began + std::chrono::seconds(1), stop_context());
        fail(failure, false);
    }

    Failure keep_renewing()
    {
        // etcd's shortest TTL by default, and the least time that a request gets.
        const Milliseconds shortest(2000);
        Clock::time_point expiry = Clock::now() + (std::max)(Milliseconds(lease_.ttl_ms), shortest);
        // Nobody knows how much is left of a lease that the program has brought.
        Clock::time_point next = Clock::now() + Milliseconds(is_new_ ? lease_.ttl_ms / 3 : 0);
        for (;;) {
            sleep_until(next, outages_.context());
            const Clock::time_point sent = Clock::now();
            int64_t ttl_ms = 0;
            const Milliseconds limit = (std::max)(std::chrono::duration_cast<Milliseconds>(expiry - sent), shortest);
            Failure failure = renew(Call(connection_, limit, outages_.context()), ttl_ms);
            if (!failure) {
                expiry = sent + Milliseconds(ttl_ms);
                next = sent + Milliseconds((std::min)(ttl_ms, lease_.ttl_ms) / 3);
                continue;
            }
            if (is_stopped() || is_gone(failure)) return failure;
            if (persistence_ == Persistence::limited && (!may_pass(failure) || Clock::now() >= expiry)) return failure;
            // A refused login costs etcd much time.
            next = Clock::now() + Milliseconds(may_pass(failure) ? 200 : 1000);
        }
    }

    Failure renew(const Call& call, int64_t& ttl_ms)
    {
        const Clock::time_point sent = Clock::now();
        Failure failure = call.attempt(
            [&](etcd_error** error) { return etcd_lease_keep_alive(call.client(), call.context(), lease_.id, &ttl_ms, error); });
        if (may_pass(failure)) Outages::note(*connection_);
        if (failure) return failure;
        outages_.note_intact();
        const std::lock_guard<std::mutex> lock(state_mutex_);
        confirmed_until_ = (std::max)(confirmed_until_, sent + Milliseconds(ttl_ms));
        return {};
    }

    bool is_confirmed()
    {
        const std::lock_guard<std::mutex> lock(state_mutex_);
        return Clock::now() < confirmed_until_;
    }

    static bool may_pass(const Failure& failure) { return failure.is_transient || failure.code == ERROR_GRPC_DEADLINE_EXCEEDED; }
    static bool is_gone(const Failure& failure) { return failure.api_code == c::api_lease_not_found; }

    /// Returns early when the context ends.
    static void sleep_until(Clock::time_point time, const etcd_context* context)
    {
        const Milliseconds left = std::chrono::duration_cast<Milliseconds>(time - Clock::now());
        if (left.count() > 0) etcd_context_wait(context, left.count());
    }

    /// Ends the renewal and tells the handler or the user, unless it has ended already.
    void fail(const Failure& failure, bool will_throw)
    {
        std::exception_ptr exception;
        {
            const std::lock_guard<std::mutex> lock(state_mutex_);
            if (is_stopped()) return;
            const bool is_by_outage = outages_.explain_loss();
            // etcd-cpp-apiv3 would have told the handler of the outage, and its recovery from that is the complete one.
            failure_ = exception = exception_of(is_by_outage && handler_ && !may_pass(failure) ? Outages::failure() : failure);
            stop();
        }
        if (handler_) handler_(exception);
        else if (is_gone(failure) && !will_throw) warn_of_loss();
    }

    void warn_of_loss() const
    {
        std::fprintf(stderr, "libetcd_client: the lease %s has expired or was revoked, so its keys are lost. Grant a new one.\n",
                     hexadecimal(static_cast<uint64_t>(lease_.id)).c_str());
    }

    /// Programs tell the two cases apart by the type.
    static std::exception_ptr exception_of(const Failure& failure)
    {
        if (is_gone(failure))
            return std::make_exception_ptr(std::out_of_range("Failed to refresh lease: it has expired or was revoked; grant a new one"));
        return std::make_exception_ptr(
            std::runtime_error("Failed to refresh lease: error code: " + std::to_string(failure.code) + ", message: " + failure.message));
    }

    const std::shared_ptr<const Connection> connection_;
    const Handler handler_;
    const Persistence persistence_;
    const bool is_new_;
    Lease lease_;
    Failure not_granted_;
    std::mutex state_mutex_;
    /// The lease cannot expire before this time.
    Clock::time_point confirmed_until_;
    std::exception_ptr failure_;
    Outages::Listener outages_{*connection_, stop_context()};
};

} // namespace detail
} // namespace etcdv3
