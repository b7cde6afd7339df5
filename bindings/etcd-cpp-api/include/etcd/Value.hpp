// A key with its value, and a change of one.
#pragma once

#include "detail/compiler.hpp"

#include <cstdint>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

namespace etcdv3 {
namespace detail {

// The layout is that of etcd-cpp-apiv3's Value. A process that loads both has one copy of std::vector<etcd::Value>'s code for both.
struct ValueFields {
    std::string key;
    bool is_dir = false;
    std::string value;
    int64_t create_revision = 0;
    int64_t mod_revision = 0;
    int64_t version = 0;
    int ttl = 0;
    int64_t lease = 0;
};

} // namespace detail
} // namespace etcdv3

namespace etcd {

class Client;
class Response;
class SyncClient;

/// A key-value, or a lease. What does not apply is empty or 0.
class Value {
public:
    ETCD_APIV3_LOCAL Value() = default;
    ETCD_APIV3_LOCAL explicit Value(etcdv3::detail::ValueFields fields) : fields_(std::move(fields)) {}
    ETCD_APIV3_COPYABLE(Value);

    ETCD_APIV3_LOCAL const std::string& key() const { return fields_.key; }
    /// The value, which may contain any byte.
    ETCD_APIV3_LOCAL const std::string& as_string() const { return fields_.value; }
    /// Always false: etcd v3 has no directories.
    ETCD_APIV3_LOCAL bool is_dir() const { return fields_.is_dir; }
    /// The revision that created the key.
    ETCD_APIV3_LOCAL int64_t created_index() const { return fields_.create_revision; }
    /// The revision that last changed the key.
    ETCD_APIV3_LOCAL int64_t modified_index() const { return fields_.mod_revision; }
    /// The number of puts since the key was created.
    ETCD_APIV3_LOCAL int64_t version() const { return fields_.version; }
    /// The seconds of a lease, after leasegrant and leasetimetolive. It is -1 for a lease that has ended, and in an event.
    ETCD_APIV3_LOCAL int ttl() const { return fields_.ttl; }
    /// The id of the lease.
    ETCD_APIV3_LOCAL int64_t lease() const { return fields_.lease; }

private:
    etcdv3::detail::ValueFields fields_;
};

using Values = std::vector<Value>;

/// A change of one key.
class Event {
public:
    enum class EventType { PUT, DELETE_, INVALID };

    ETCD_APIV3_LOCAL Event(EventType type, Value after, Value before)
        : type_(type), kv_(std::move(after)), prev_kv_(std::move(before)), has_kv_(!kv_.key().empty()),
          has_prev_kv_(!prev_kv_.key().empty())
    {
    }
    ETCD_APIV3_COPYABLE(Event);

    ETCD_APIV3_LOCAL EventType event_type() const { return type_; }
    ETCD_APIV3_LOCAL bool has_kv() const { return has_kv_; }
    /// The key after the change. After a delete, it has only the key and the modified index.
    ETCD_APIV3_LOCAL const Value& kv() const { return kv_; }
    /// False for a new key, and if etcd has compacted the previous value.
    ETCD_APIV3_LOCAL bool has_prev_kv() const { return has_prev_kv_; }
    ETCD_APIV3_LOCAL const Value& prev_kv() const { return prev_kv_; }

private:
    // The layout is fixed, as that of Value is.
    EventType type_;
    Value kv_;
    Value prev_kv_;
    bool has_kv_;
    bool has_prev_kv_;
};

using Events = std::vector<Event>;

// These print what etcd-cpp-apiv3 prints, since logs may be searched for it.

ETCD_APIV3_LOCAL inline std::ostream& operator<<(std::ostream& out, const Value& value)
{
    return out << "Event: {Key: " << value.key() << ", Value: " << value.as_string() << ", Created: " << value.created_index()
               << ", Modified: " << value.modified_index() << ", Version: " << value.version() << ", TTL: " << value.ttl()
               << ", Lease: " << value.lease() << ", }";
}

ETCD_APIV3_LOCAL inline std::ostream& operator<<(std::ostream& out, const Event::EventType& type)
{
    return out << (type == Event::EventType::PUT ? "PUT" : type == Event::EventType::DELETE_ ? "DELETE" : "INVALID");
}

ETCD_APIV3_LOCAL inline std::ostream& operator<<(std::ostream& out, const Event& event)
{
    out << "Event type: " << event.event_type();
    if (event.has_kv()) out << ", KV: " << event.kv();
    if (event.has_prev_kv()) out << ", Prev KV: " << event.prev_kv();
    return out;
}

} // namespace etcd
