// Builds the argument of txn().
#pragma once

#include "../detail/operation.hpp"

#include <memory>
#include <string>

namespace etcdv3 {

enum class CompareResult {
    EQUAL = detail::c::equal,
    GREATER = detail::c::greater,
    LESS = detail::c::less,
    NOT_EQUAL = detail::c::not_equal
};

enum class CompareTarget { VERSION, CREATE, MOD, VALUE, LEASE };

namespace detail {

/// The functions of etcdv3::Transaction.
class TransactionBuilder {
public:
    /// The operand of add_compare. Its target says which member is read.
    union Value {
        int64_t version;
        int64_t create_revision;
        int64_t mod_revision;
        std::string value;
        int64_t lease;
    };

    // Comparisons. Without a CompareResult, they ask for equality. With a range end, they must hold for each key of the range.
    // The numbers of a missing key are 0, and no comparison of its value holds.

    void add_compare(const std::string& key, const CompareTarget& target, const CompareResult& result, const Value& operand,
                     const std::string& range_end = "")
    {
        switch (target) {
        case CompareTarget::VERSION: return add_compare_version(key, result, operand.version, range_end);
        case CompareTarget::CREATE: return add_compare_create(key, result, operand.create_revision, range_end);
        case CompareTarget::MOD: return add_compare_mod(key, result, operand.mod_revision, range_end);
        case CompareTarget::VALUE: return add_compare_value(key, result, operand.value, range_end);
        case CompareTarget::LEASE: return add_compare_lease(key, result, operand.lease, range_end);
        }
    }

    void add_compare_version(const std::string& key, const CompareResult& result, const int64_t& version, const std::string& range_end = "")
    {
        steps_.compare(Range(key, range_end), c::kv_version, static_cast<etcd_compare>(result), version);
    }
    void add_compare_create(const std::string& key, const CompareResult& result, const int64_t& revision, const std::string& range_end = "")
    {
        steps_.compare(Range(key, range_end), c::kv_create_revision, static_cast<etcd_compare>(result), revision);
    }
    void add_compare_mod(const std::string& key, const CompareResult& result, const int64_t& revision, const std::string& range_end = "")
    {
        steps_.compare(Range(key, range_end), c::kv_mod_revision, static_cast<etcd_compare>(result), revision);
    }
    void add_compare_lease(const std::string& key, const CompareResult& result, const int64_t& lease, const std::string& range_end = "")
    {
        steps_.compare(Range(key, range_end), c::kv_lease, static_cast<etcd_compare>(result), lease);
    }
    void add_compare_value(const std::string& key, const CompareResult& result, const std::string& value, const std::string& range_end = "")
    {
        steps_.compare_value(Range(key, range_end), static_cast<etcd_compare>(result), value);
    }

    void add_compare_version(const std::string& key, const int64_t& version, const std::string& range_end = "")
    {
        add_compare_version(key, CompareResult::EQUAL, version, range_end);
    }
    void add_compare_create(const std::string& key, const int64_t& revision, const std::string& range_end = "")
    {
        add_compare_create(key, CompareResult::EQUAL, revision, range_end);
    }
    void add_compare_mod(const std::string& key, const int64_t& revision, const std::string& range_end = "")
    {
        add_compare_mod(key, CompareResult::EQUAL, revision, range_end);
    }
    void add_compare_lease(const std::string& key, const int64_t& lease, const std::string& range_end = "")
    {
        add_compare_lease(key, CompareResult::EQUAL, lease, range_end);
    }
    void add_compare_value(const std::string& key, const std::string& value, const std::string& range_end = "")
    {
        add_compare_value(key, CompareResult::EQUAL, value, range_end);
    }

    // What runs if all comparisons hold. `recursive` makes the key a prefix. A lease or limit of 0 means none.

    void add_success_range(const std::string& key, const std::string& range_end = "", bool recursive = false, int64_t limit = 0)
    {
        steps_.success.push_back(Operation::get(Range(key, range_end, recursive), limit));
    }
    void add_success_put(const std::string& key, const std::string& value, int64_t lease = 0, bool prev_kv = false)
    {
        steps_.success.push_back(Operation::put(key, value, lease, prev_kv));
    }
    void add_success_delete(const std::string& key, const std::string& range_end = "", bool recursive = false, bool prev_kv = false)
    {
        steps_.success.push_back(Operation::remove(Range(key, range_end, recursive), prev_kv));
    }
    /// Adds a copy of `nested`. Its results do not appear in the response.
    void add_success_txn(const std::shared_ptr<const TransactionBuilder>& nested)
    {
        steps_.success.push_back(Operation::commit(nested->steps_));
    }

    // What runs otherwise.

    void add_failure_range(const std::string& key, const std::string& range_end = "", bool recursive = false, int64_t limit = 0)
    {
        steps_.failure.push_back(Operation::get(Range(key, range_end, recursive), limit));
    }
    void add_failure_put(const std::string& key, const std::string& value, int64_t lease = 0, bool prev_kv = false)
    {
        steps_.failure.push_back(Operation::put(key, value, lease, prev_kv));
    }
    void add_failure_delete(const std::string& key, const std::string& range_end = "", bool recursive = false, bool prev_kv = false)
    {
        steps_.failure.push_back(Operation::remove(Range(key, range_end, recursive), prev_kv));
    }
    void add_failure_txn(const std::shared_ptr<const TransactionBuilder>& nested)
    {
        steps_.failure.push_back(Operation::commit(nested->steps_));
    }

    // Short forms for the success branch. A delete returns what it has removed.

    void setup_put(const std::string& key, const std::string& value) { add_success_put(key, value); }
    void setup_delete(const std::string& key, const std::string& range_end = "", bool recursive = false)
    {
        add_success_delete(key, range_end, recursive, true);
    }

    // A comparison of `key` with a write. `expected` is its value or its mod revision. The forms with "and" write if it is equal, those
    // with "or" if it differs. If nothing is written, the response has the state of `key`.

    template <class Expected>
    void setup_compare_and_create(const std::string& key, const Expected& expected, const std::string& create_key, const std::string& value,
                                  int64_t lease = 0)
    {
        guard(key, CompareResult::EQUAL, expected);
        add_success_put(create_key, value, lease);
    }
    template <class Expected>
    void setup_compare_or_create(const std::string& key, const Expected& expected, const std::string& create_key, const std::string& value,
                                 int64_t lease = 0)
    {
        guard(key, CompareResult::NOT_EQUAL, expected);
        add_success_put(create_key, value, lease);
    }
    template <class Expected>
    void setup_compare_and_swap(const std::string& key, const Expected& expected, const std::string& value, int64_t lease = 0)
    {
        setup_compare_and_create(key, expected, key, value, lease);
    }
    template <class Expected>
    void setup_compare_or_swap(const std::string& key, const Expected& expected, const std::string& value, int64_t lease = 0)
    {
        setup_compare_or_create(key, expected, key, value, lease);
    }
    template <class Expected>
    void setup_compare_and_delete(const std::string& key, const Expected& expected, const std::string& delete_key,
                                  const std::string& range_end = "", bool recursive = false)
    {
        guard(key, CompareResult::EQUAL, expected);
        setup_delete(delete_key, range_end, recursive);
    }
    template <class Expected>
    void setup_compare_or_delete(const std::string& key, const Expected& expected, const std::string& delete_key,
                                 const std::string& range_end = "", bool recursive = false)
    {
        guard(key, CompareResult::NOT_EQUAL, expected);
        setup_delete(delete_key, range_end, recursive);
    }

    friend Operation operation_of(const TransactionBuilder& txn) { return Operation::commit(txn.steps_); }

private:
    void guard(const std::string& key, CompareResult result, const std::string& value)
    {
        add_compare_value(key, result, value);
        add_failure_range(key);
    }
    void guard(const std::string& key, CompareResult result, int64_t mod_revision)
    {
        add_compare_mod(key, result, mod_revision);
        add_failure_range(key);
    }

    Txn steps_;
};

} // namespace detail

/// Comparisons and two branches, which may be added in any order. One thread builds it. It may be committed any number of times.
class Transaction : public detail::TransactionBuilder {
public:
    ETCD_APIV3_LOCAL Transaction() = default;
    ETCD_APIV3_COPYABLE(Transaction);
};

} // namespace etcdv3
