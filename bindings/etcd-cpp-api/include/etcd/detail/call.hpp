// One call of a program: its connection, its time limit, and the way from its requests to its Response.
#pragma once

#include "../Response.hpp"
#include "connection.hpp"

#include <chrono>
#include <memory>
#include <thread>

namespace etcdv3 {
namespace detail {

using Clock = std::chrono::steady_clock;
using Milliseconds = std::chrono::milliseconds;

/// Copies share the context, and keep the connection alive.
class Call {
public:
    /// The limit counts from now; 0 means none. The call also ends with `parent`.
    Call(std::shared_ptr<const Connection> connection, Milliseconds limit, const etcd_context* parent = nullptr)
        : connection_(std::move(connection)), began_(Clock::now())
    {
        // Without a context, the library would apply the default limit.
        if (limit.count() != 0) context_.reset(etcd_context_with_timeout_ms(parent, limit.count()), Free());
        else if (parent != nullptr || connection_->default_limit().count() != 0) context_.reset(etcd_context_new(parent), Free());
    }

    const std::shared_ptr<const Connection>& connection() const { return connection_; }
    etcd_client* client() const { return connection_->client(); }
    const etcd_context* context() const { return context_.get(); }

    /// Runs a function of the C API. `send` takes the out-parameter for the error, and returns the status.
    template <class Send>
    Failure attempt(const Send& send) const
    {
        if (connection_->unusable()) return connection_->unusable();
        Owned<etcd_error> error;
        const etcd_status status = send(Into<etcd_error>(error));
        return failure_of(status, error.get());
    }

    /// For a write that does no harm if it is applied twice: sends it again if its member has failed before it answered.
    template <class Write>
    Failure repeat_if_unanswered(const Write& write) const
    {
        Failure failure = write();
        for (int again = 0; again < 2 && failure.is_transient && failure.maybe_applied; ++again) failure = write();
        return failure;
    }

    /// The pause between two requests during an outage. The next request reports it if the context has ended meanwhile.
    void pause() const
    {
        const Milliseconds length(200);
        if (context_) etcd_context_wait(context(), length.count());
        else std::this_thread::sleep_for(length);
    }

    etcd::Response respond(const char* action, const Failure& failure, ResponseFields fields = ResponseFields()) const
    {
        fields.action = action;
        fields.error_code = failure.code;
        fields.error_message = failure.message;
        fields.duration = std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - began_);
        return etcd::Response(std::move(fields));
    }

private:
    std::shared_ptr<const Connection> connection_;
    std::shared_ptr<etcd_context> context_;
    Clock::time_point began_;
};

} // namespace detail
} // namespace etcdv3
