// Gets, puts, deletes and transactions as plain data. The C API wants a transaction in the order in which it runs, and programs
// build it in any order.
#pragma once

#include "c_api.hpp"
#include "compiler.hpp"

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace etcdv3 {
namespace detail {

/// The end of the range of all keys that begin with `prefix`.
ETCD_APIV3_LOCAL inline std::string string_plus_one(const std::string& prefix)
{
    std::string end = prefix.substr(0, prefix.find_last_not_of('\xff') + 1);
    if (end.empty()) end.push_back('\0');
    else end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
    return end;
}

/// One key if `end` is empty.
struct Range {
    Range() = default;
    /// An end that is given takes precedence over `recursive`.
    explicit Range(const std::string& first, const std::string& range_end = "", bool recursive = false)
        : key(recursive && first.empty() ? std::string(1, '\0') : first),
          end(recursive && range_end.empty() ? string_plus_one(first) : range_end)
    {
    }
    static Range prefix(const std::string& text) { return Range(text, "", true); }

    bool is_one_key() const { return end.empty(); }

    std::string key, end;
};

struct Comparison {
    Range range;
    etcd_kv_field field;
    etcd_compare relation;
    int64_t number;
    /// For c::kv_value, instead of the number.
    std::string value;
};

struct Txn;

struct Operation {
    enum class Kind { get, put, remove, txn };

    static Operation get(Range range, int64_t limit = 0)
    {
        Operation operation(Kind::get, std::move(range));
        operation.limit = limit;
        return operation;
    }

    static Operation put(const std::string& key, const std::string& value, int64_t lease, bool prev_kv)
    {
        Operation operation(Kind::put, Range(key));
        operation.value = value;
        operation.lease = lease;
        operation.prev_kv = prev_kv;
        return operation;
    }

    static Operation remove(Range range, bool prev_kv)
    {
        Operation operation(Kind::remove, std::move(range));
        operation.prev_kv = prev_kv;
        return operation;
    }

    static Operation commit(Txn steps);

    Kind kind;
    Range range;
    // For a get. A number that is not positive has no effect.
    int64_t limit = 0;
    int64_t revision = 0;
    bool oldest_first = false;
    bool keys_only = false;
    // For a put.
    std::string value;
    int64_t lease = 0;
    bool keep_lease = false;
    // For a put and a delete.
    bool prev_kv = false;

    std::shared_ptr<const Txn> txn;

private:
    Operation(Kind its_kind, Range its_range) : kind(its_kind), range(std::move(its_range)) {}
};

struct Txn {
    void compare(Range range, etcd_kv_field field, etcd_compare relation, int64_t number)
    {
        comparisons.push_back(Comparison{std::move(range), field, relation, number, ""});
    }

    void compare_value(Range range, etcd_compare relation, const std::string& value)
    {
        comparisons.push_back(Comparison{std::move(range), c::kv_value, relation, 0, value});
    }

    std::vector<Comparison> comparisons;
    std::vector<Operation> success, failure;
};

inline Operation Operation::commit(Txn steps)
{
    Operation operation(Kind::txn, Range());
    operation.txn = std::make_shared<Txn>(std::move(steps));
    return operation;
}

} // namespace detail
} // namespace etcdv3
