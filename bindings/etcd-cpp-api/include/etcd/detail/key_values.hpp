// The calls that are one request on keys: what each sends, and how its answer becomes a Response.
#pragma once

#include "request.hpp"

namespace etcdv3 {
namespace detail {

/// An empty Value for null.
inline etcd::Value value_of(const etcd_kv* kv, int ttl = 0)
{
    if (kv == nullptr) return {};
    ValueFields fields;
    size_t length = 0;
    const char* bytes = etcd_kv_key(kv, &length);
    fields.key.assign(bytes, length);
    bytes = etcd_kv_value(kv, &length);
    fields.value.assign(bytes, length);
    fields.create_revision = etcd_kv_create_revision(kv);
    fields.mod_revision = etcd_kv_mod_revision(kv);
    fields.version = etcd_kv_version(kv);
    fields.ttl = ttl;
    fields.lease = etcd_kv_lease(kv);
    return etcd::Value(std::move(fields));
}

inline ResponseFields header_of(const etcd_kv_response* response)
{
    ResponseFields fields;
    fields.index = etcd_kv_response_revision(response);
    fields.cluster_id = etcd_kv_response_cluster_id(response);
    fields.member_id = etcd_kv_response_member_id(response);
    fields.raft_term = etcd_kv_response_raft_term(response);
    return fields;
}

struct KvCall {
    const char* action;
    Operation operation;
    /// The result if a get or delete finds no key, or a transaction takes its else branch. It may be a success.
    Failure otherwise;
};

/// Lists the results of gets and deletes in values(). prev_value() comes from the first put, or delete with a result.
class Flattener {
public:
    explicit Flattener(ResponseFields& fields) : fields_(fields) {}

    void add(Operation::Kind kind, const etcd_kv_response* result)
    {
        const size_t count = etcd_kv_response_len(result);
        if (!has_previous_ && (kind == Operation::Kind::put || (kind == Operation::Kind::remove && count > 0))) {
            fields_.prev_value = value_of(etcd_kv_response_get(result, 0));
            has_previous_ = true;
        }
        if (kind == Operation::Kind::put) return;
        for (size_t index = 0; index < count; ++index) {
            fields_.values.push_back(value_of(etcd_kv_response_get(result, index)));
            fields_.keys.push_back(fields_.values.back().key());
            if (fields_.values.size() == 1) fields_.value = fields_.values.front();
        }
    }

private:
    ResponseFields& fields_;
    bool has_previous_ = false;
};

inline etcd::Response response_to(const Call& call, const KvCall& asked, const Failure& failure, const etcd_kv_response* answer)
{
    if (failure) return call.respond(asked.action, failure);
    const Operation& operation = asked.operation;
    ResponseFields fields = header_of(answer);
    Flattener flattener(fields);
    bool as_wanted = etcd_kv_response_len(answer) > 0;
    if (operation.kind == Operation::Kind::txn) {
        as_wanted = etcd_kv_response_succeeded(answer);
        // A nested transaction has no key-values of its own, so it adds nothing. That keeps the positions that programs expect.
        size_t part = 0;
        for (const Operation& step : as_wanted ? operation.txn->success : operation.txn->failure)
            flattener.add(step.kind, etcd_kv_response_part(answer, part++));
    } else if (operation.kind == Operation::Kind::get && operation.range.is_one_key()) {
        fields.value = value_of(etcd_kv_response_get(answer, 0));
    } else {
        flattener.add(operation.kind, answer);
    }
    return call.respond(asked.action, as_wanted ? Failure() : asked.otherwise, std::move(fields));
}

inline etcd::Response run_kv_call(const Call& call, const KvCall& asked)
{
    Owned<etcd_kv_response> answer;
    const Failure failure = send_operation(call, asked.operation, answer);
    return response_to(call, asked, failure, answer.get());
}

/// Reads the store's revision. The user needs the right to read `key`.
inline KvCall head_call(const std::string& key)
{
    Operation get = Operation::get(Range(key));
    get.keys_only = true;
    return {GET_ACTION, std::move(get), Failure()};
}

inline KvCall get_call(Range range, size_t limit, int64_t revision, bool keys_only)
{
    Failure otherwise = range.is_one_key() ? key_not_found() : Failure();
    // Programs pass -1 for no limit.
    Operation get = Operation::get(std::move(range), limit > INT32_MAX ? 0 : static_cast<int64_t>(limit));
    get.revision = revision;
    get.keys_only = keys_only;
    return {GET_ACTION, std::move(get), std::move(otherwise)};
}

inline KvCall put_call(const std::string& key, const std::string& value, int64_t lease)
{
    return {PUT_ACTION, Operation::put(key, value, lease, true), Failure()};
}

inline KvCall delete_call(Range range) { return {DELETE_ACTION, Operation::remove(std::move(range), true), key_not_found()}; }

inline Txn if_number(const std::string& key, etcd_kv_field field, etcd_compare relation, int64_t number)
{
    Txn txn;
    txn.compare(Range(key), field, relation, number);
    return txn;
}

inline Txn if_value(const std::string& key, const std::string& value)
{
    Txn txn;
    txn.compare_value(Range(key), c::equal, value);
    return txn;
}

/// Writes if the comparisons of `guard` hold. Either way, value() is the key's new state, or what a delete has removed.
inline KvCall guarded_call(const char* action, Txn guard, Operation write, Failure otherwise)
{
    const Operation read = Operation::get(write.range);
    guard.success.push_back(std::move(write));
    if (guard.success.back().kind == Operation::Kind::put) guard.success.push_back(read);
    guard.failure.push_back(read);
    return {action, Operation::commit(std::move(guard)), std::move(otherwise)};
}

} // namespace detail
} // namespace etcdv3
