// The result of every call.
#pragma once

#include "Value.hpp"
#include "v3/Member.hpp"
#include "v3/action_constants.hpp"

// Programs get some of these only through this header.
#include <chrono>
#include <functional>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

namespace etcdv3 {
namespace detail {

// The layout is fixed, as that of ValueFields is.
struct ResponseFields {
    int error_code = 0;
    std::string error_message;
    int64_t index = 0;
    std::string action;
    etcd::Value value;
    etcd::Value prev_value;
    etcd::Values values;
    std::vector<std::string> keys;
    int64_t compact_revision = -1;
    int64_t watch_id = -1;
    std::string lock_key;
    std::string name;
    etcd::Events events;
    std::chrono::microseconds duration{0};
    uint64_t cluster_id = 0;
    uint64_t member_id = 0;
    uint64_t raft_term = 0;
    std::vector<int64_t> leases;
    std::vector<Member> members;
};

} // namespace detail
} // namespace etcdv3

namespace etcd {

class KeepAlive;
class Watcher;

using Keys = std::vector<std::string>;

/// A result or an error. It owns its data, and any number of threads may read it. What does not apply to a call is empty or 0.
class Response {
public:
    ETCD_APIV3_LOCAL Response() = default;
    ETCD_APIV3_LOCAL explicit Response(etcdv3::detail::ResponseFields fields) : fields_(std::move(fields)) {}
    ETCD_APIV3_COPYABLE(Response);

    ETCD_APIV3_LOCAL bool is_ok() const { return error_code() == 0; }
    /// 0, or one of the ERROR_ constants of v3/action_constants.hpp.
    ETCD_APIV3_LOCAL int error_code() const { return fields_.error_code; }
    /// etcd's own text if etcd has refused the request.
    ETCD_APIV3_LOCAL const std::string& error_message() const { return fields_.error_message; }
    /// No member has answered. A write may have been applied.
    ETCD_APIV3_LOCAL bool is_network_unavailable() const { return error_code() == etcdv3::ERROR_GRPC_UNAVAILABLE; }
    /// The time of set_grpc_timeout has passed. A write may have been applied.
    ETCD_APIV3_LOCAL bool is_grpc_timeout() const { return error_code() == etcdv3::ERROR_GRPC_DEADLINE_EXCEEDED; }

    /// The kind of call. For a watch, the kind of its first event: "create", "set" or "delete".
    ETCD_APIV3_LOCAL const std::string& action() const { return fields_.action; }
    /// The store's revision, also with the codes 100, 101 and 105. It is 0 after a call on leases or members.
    ETCD_APIV3_LOCAL int64_t index() const { return fields_.index; }
    /// The time that the call took.
    ETCD_APIV3_LOCAL const std::chrono::microseconds& duration() const { return fields_.duration; }

    /// The one value of the call, or the first of values(), or that of the first event.
    ETCD_APIV3_LOCAL const Value& value() const { return fields_.value; }
    /// What a write has replaced or deleted.
    ETCD_APIV3_LOCAL const Value& prev_value() const { return fields_.prev_value; }
    /// What a call on a range has found or deleted, or the gets and deletes of a transaction.
    ETCD_APIV3_LOCAL const Values& values() const { return fields_.values; }
    /// The keys of values().
    ETCD_APIV3_LOCAL const Keys& keys() const { return fields_.keys; }
    /// Throws std::out_of_range if values() has no such position.
    ETCD_APIV3_LOCAL const Value& value(int position) const { return fields_.values.at(static_cast<size_t>(position)); }
    /// Throws std::out_of_range if keys() has no such position.
    ETCD_APIV3_LOCAL const std::string& key(int position) const { return fields_.keys.at(static_cast<size_t>(position)); }

    ETCD_APIV3_LOCAL const std::vector<Event>& events() const { return fields_.events; }
    /// The first revision that can still be watched, if a watch has failed because of a compaction. Otherwise -1.
    ETCD_APIV3_LOCAL int64_t compact_revision() const { return fields_.compact_revision; }
    /// A number that all responses of one watch share, or -1.
    ETCD_APIV3_LOCAL int64_t watch_id() const { return fields_.watch_id; }

    /// The argument for unlock.
    ETCD_APIV3_LOCAL const std::string& lock_key() const { return fields_.lock_key; }
    /// The name of the election, after campaign.
    ETCD_APIV3_LOCAL const std::string& name() const { return fields_.name; }
    ETCD_APIV3_LOCAL const std::vector<int64_t>& leases() const { return fields_.leases; }
    ETCD_APIV3_LOCAL const std::vector<etcdv3::Member>& members() const { return fields_.members; }

    /// Who has answered a call on keys, such as head.
    ETCD_APIV3_LOCAL uint64_t cluster_id() const { return fields_.cluster_id; }
    ETCD_APIV3_LOCAL uint64_t member_id() const { return fields_.member_id; }
    ETCD_APIV3_LOCAL uint64_t raft_term() const { return fields_.raft_term; }

private:
    etcdv3::detail::ResponseFields fields_;
};

} // namespace etcd
