/// A transaction for kv_client::commit, written in the order in which it runs:
///
///     etcd::txn().if_missing("owner").put("owner", "me").otherwise().get("owner")
///
/// It copies its arguments, and can be committed many times. commit returns the first mistake in it.
class txn : public detail::options<etcd_kv_txn> {
public:
    txn() noexcept : options(etcd_kv_txn_new()) {}
    explicit txn(etcd_kv_txn* adopted) noexcept : options(adopted) {}

    // Comparisons. All of them must hold. The numbers of a missing key are 0.

    txn& if_exists(std::string_view key) & { return if_version(key, compare::greater, 0); }
    txn&& if_exists(std::string_view key) && { return std::move(if_exists(key)); }

    txn& if_missing(std::string_view key) & { return if_version(key, compare::equal, 0); }
    txn&& if_missing(std::string_view key) && { return std::move(if_missing(key)); }

    /// Never holds for a missing key, not even with compare::not_equal.
    txn& if_value(std::string_view key, compare relation, bytes_view value) &
    {
        return add(etcd_kv_txn_if_value, key.data(), key.size(), relation, value.data(), value.size());
    }
    txn&& if_value(std::string_view key, compare relation, bytes_view value) &&
    {
        return std::move(if_value(key, relation, value));
    }

    txn& if_version(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::version, relation, number);
    }
    txn&& if_version(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_version(key, relation, number));
    }

    txn& if_create_revision(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::create_revision, relation, number);
    }
    txn&& if_create_revision(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_create_revision(key, relation, number));
    }

    txn& if_mod_revision(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::mod_revision, relation, number);
    }
    txn&& if_mod_revision(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_mod_revision(key, relation, number));
    }

    txn& if_lease(std::string_view key, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if, key.data(), key.size(), kv_field::lease, relation, number);
    }
    txn&& if_lease(std::string_view key, compare relation, std::int64_t number) &&
    {
        return std::move(if_lease(key, relation, number));
    }

    /// Holds if it holds for every key of the range.
    txn& if_range(const key_range& range, kv_field field, compare relation, std::int64_t number) &
    {
        return add(etcd_kv_txn_if_range, range.key_.data(), range.key_.size(), range.end_data(), range.end_size(), field,
                   relation, number);
    }
    txn&& if_range(const key_range& range, kv_field field, compare relation, std::int64_t number) &&
    {
        return std::move(if_range(range, field, relation, number));
    }

    /// Holds if it holds for the value of every key of the range. Never holds for a range without keys.
    txn& if_range_value(const key_range& range, compare relation, bytes_view value) &
    {
        return add(etcd_kv_txn_if_range_value, range.key_.data(), range.key_.size(), range.end_data(), range.end_size(),
                   relation, value.data(), value.size());
    }
    txn&& if_range_value(const key_range& range, compare relation, bytes_view value) &&
    {
        return std::move(if_range_value(range, relation, value));
    }

    // Operations.

    txn& get(std::string_view key, const kv_get_options& settings = {}) &
    {
        return add(etcd_kv_txn_get, key.data(), key.size(), settings);
    }
    txn&& get(std::string_view key, const kv_get_options& settings = {}) && { return std::move(get(key, settings)); }

    txn& put(std::string_view key, bytes_view value, const kv_put_options& settings = {}) &
    {
        return add(etcd_kv_txn_put, key.data(), key.size(), value.data(), value.size(), settings);
    }
    txn&& put(std::string_view key, bytes_view value, const kv_put_options& settings = {}) &&
    {
        return std::move(put(key, value, settings));
    }

    txn& remove(std::string_view key, const kv_delete_options& settings = {}) &
    {
        return add(etcd_kv_txn_delete, key.data(), key.size(), settings);
    }
    txn&& remove(std::string_view key, const kv_delete_options& settings = {}) &&
    {
        return std::move(remove(key, settings));
    }

    /// Adds a copy of another transaction as one operation.
    txn& nested(const txn& inner) & { return add(etcd_kv_txn_txn, inner); }
    txn&& nested(const txn& inner) && { return std::move(nested(inner)); }

    /// The operations that follow run if a comparison does not hold.
    txn& otherwise() & { return add(etcd_kv_txn_else); }
    txn&& otherwise() && { return std::move(otherwise()); }

    /// Runs neither branch, and fails with status::lease_lost, unless the lock is still held in the store.
    txn& lock(const etcd::lock& held) & { return add(etcd_kv_txn_set_lock, held); }
    txn&& lock(const etcd::lock& held) && { return std::move(lock(held)); }

    /// The C object. (get(key) adds a read.)
    etcd_kv_txn* get() const noexcept { return options::get(); }

private:
    // The C transaction records a failed call itself, but cannot know that an argument was moved from.
    template <class Function, class... Arguments>
    txn& add(Function* function, const Arguments&... arguments) noexcept
    {
        const detail::checked_arguments checked{refused(), detail::refusal_of(&arguments)...};
        note(checked.refused().call, checked.refused().status, checked.refused().message);
        function(get(), detail::to_c(arguments)...);
        return *this;
    }
};
