// These C options record a rejected setting themselves, so the status of their setters is not needed.

/// Options for gets and scans.
class kv_get_options : public detail::options<etcd_kv_get_options> {
public:
    kv_get_options() noexcept = default;
    explicit kv_get_options(etcd_kv_get_options* adopted) noexcept : options(adopted) {}

    /// Reads all keys that begin with the key.
    kv_get_options& prefix(bool on = true) &
    {
        etcd_kv_get_options_set_prefix(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& prefix(bool on = true) && { return std::move(prefix(on)); }

    /// Reads the key and all greater keys.
    kv_get_options& from_key(bool on = true) &
    {
        etcd_kv_get_options_set_from_key(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& from_key(bool on = true) && { return std::move(from_key(on)); }

    /// Reads the keys from the key up to but excluding `end`.
    kv_get_options& range_end(std::string_view end) &
    {
        etcd_kv_get_options_set_range_end(made(), end.data(), end.size());
        return *this;
    }
    kv_get_options&& range_end(std::string_view end) && { return std::move(range_end(end)); }

    /// Reads only the keys of the range that are greater than this one.
    kv_get_options& after_key(std::string_view key) &
    {
        etcd_kv_get_options_set_after_key(made(), key.data(), key.size());
        return *this;
    }
    kv_get_options&& after_key(std::string_view key) && { return std::move(after_key(key)); }

    /// Returns at most this many keys; 0 = no limit.
    kv_get_options& limit(std::int64_t number) &
    {
        etcd_kv_get_options_set_limit(made(), number);
        return *this;
    }
    kv_get_options&& limit(std::int64_t number) && { return std::move(limit(number)); }

    /// Reads the store as it was at this revision; 0 = the newest.
    kv_get_options& revision(std::int64_t number) &
    {
        etcd_kv_get_options_set_revision(made(), number);
        return *this;
    }
    kv_get_options&& revision(std::int64_t number) && { return std::move(revision(number)); }

    /// Sorts before the limit applies. By default, keys ascend.
    kv_get_options& sort(kv_field field, sort_order order = sort_order::ascending) &
    {
        etcd_kv_get_options_set_sort(made(), detail::to_c(field), detail::flag(order == sort_order::descending));
        return *this;
    }
    kv_get_options&& sort(kv_field field, sort_order order = sort_order::ascending) &&
    {
        return std::move(sort(field, order));
    }

    /// Lets one member answer without a quorum. The result may be old.
    kv_get_options& serializable(bool on = true) &
    {
        etcd_kv_get_options_set_serializable(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& serializable(bool on = true) && { return std::move(serializable(on)); }

    /// Returns empty values.
    kv_get_options& keys_only(bool on = true) &
    {
        etcd_kv_get_options_set_keys_only(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& keys_only(bool on = true) && { return std::move(keys_only(on)); }

    /// Returns only the count.
    kv_get_options& count_only(bool on = true) &
    {
        etcd_kv_get_options_set_count_only(made(), detail::flag(on));
        return *this;
    }
    kv_get_options&& count_only(bool on = true) && { return std::move(count_only(on)); }

    /// Returns only keys whose mod revision is in this closed range. 0 leaves a side open.
    kv_get_options& mod_revisions(std::int64_t first, std::int64_t last) &
    {
        etcd_kv_get_options_set_mod_revisions(made(), first, last);
        return *this;
    }
    kv_get_options&& mod_revisions(std::int64_t first, std::int64_t last) &&
    {
        return std::move(mod_revisions(first, last));
    }

    /// Returns only keys whose create revision is in this closed range. 0 leaves a side open.
    kv_get_options& create_revisions(std::int64_t first, std::int64_t last) &
    {
        etcd_kv_get_options_set_create_revisions(made(), first, last);
        return *this;
    }
    kv_get_options&& create_revisions(std::int64_t first, std::int64_t last) &&
    {
        return std::move(create_revisions(first, last));
    }
};

/// Options for puts.
class kv_put_options : public detail::options<etcd_kv_put_options> {
public:
    kv_put_options() noexcept = default;
    explicit kv_put_options(etcd_kv_put_options* adopted) noexcept : options(adopted) {}

    /// Attaches the key to a lease.
    kv_put_options& lease(std::int64_t id) &
    {
        etcd_kv_put_options_set_lease(made(), id);
        return *this;
    }
    kv_put_options&& lease(std::int64_t id) && { return std::move(lease(id)); }

    /// Attaches the key to a new lease with this TTL, rounded up to whole seconds.
    kv_put_options& ttl(duration time) &
    {
        etcd_kv_put_options_set_ttl_ms(made(), time.milliseconds());
        return *this;
    }
    kv_put_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Returns the key-value that the put replaced.
    kv_put_options& prev_kv(bool on = true) &
    {
        etcd_kv_put_options_set_prev_kv(made(), detail::flag(on));
        return *this;
    }
    kv_put_options&& prev_kv(bool on = true) && { return std::move(prev_kv(on)); }

    /// Keeps the key's value. The put's value must be empty.
    kv_put_options& ignore_value(bool on = true) &
    {
        etcd_kv_put_options_set_ignore_value(made(), detail::flag(on));
        return *this;
    }
    kv_put_options&& ignore_value(bool on = true) && { return std::move(ignore_value(on)); }

    /// Keeps the key's lease.
    kv_put_options& ignore_lease(bool on = true) &
    {
        etcd_kv_put_options_set_ignore_lease(made(), detail::flag(on));
        return *this;
    }
    kv_put_options&& ignore_lease(bool on = true) && { return std::move(ignore_lease(on)); }

    /// Fails with status::condition unless this is the key's mod revision. 0 means that the key must not exist.
    kv_put_options& prev_revision(std::int64_t number) &
    {
        etcd_kv_put_options_set_prev_revision(made(), number);
        return *this;
    }
    kv_put_options&& prev_revision(std::int64_t number) && { return std::move(prev_revision(number)); }

    /// Fails with status::lease_lost unless the lock is still held in the store.
    kv_put_options& lock(const etcd::lock& held) &
    {
        etcd_kv_put_options_set_lock(made(), held.get());
        return *this;
    }
    kv_put_options&& lock(const etcd::lock& held) && { return std::move(lock(held)); }
};

/// Options for deletes.
class kv_delete_options : public detail::options<etcd_kv_delete_options> {
public:
    kv_delete_options() noexcept = default;
    explicit kv_delete_options(etcd_kv_delete_options* adopted) noexcept : options(adopted) {}

    /// Deletes all keys that begin with the key.
    kv_delete_options& prefix(bool on = true) &
    {
        etcd_kv_delete_options_set_prefix(made(), detail::flag(on));
        return *this;
    }
    kv_delete_options&& prefix(bool on = true) && { return std::move(prefix(on)); }

    /// Deletes the key and all greater keys.
    kv_delete_options& from_key(bool on = true) &
    {
        etcd_kv_delete_options_set_from_key(made(), detail::flag(on));
        return *this;
    }
    kv_delete_options&& from_key(bool on = true) && { return std::move(from_key(on)); }

    /// Deletes the keys from the key up to but excluding `end`.
    kv_delete_options& range_end(std::string_view end) &
    {
        etcd_kv_delete_options_set_range_end(made(), end.data(), end.size());
        return *this;
    }
    kv_delete_options&& range_end(std::string_view end) && { return std::move(range_end(end)); }

    /// Returns the deleted key-values.
    kv_delete_options& prev_kv(bool on = true) &
    {
        etcd_kv_delete_options_set_prev_kv(made(), detail::flag(on));
        return *this;
    }
    kv_delete_options&& prev_kv(bool on = true) && { return std::move(prev_kv(on)); }

    /// Fails with status::condition unless this is the key's mod revision. 0 means that the key must not exist.
    kv_delete_options& prev_revision(std::int64_t number) &
    {
        etcd_kv_delete_options_set_prev_revision(made(), number);
        return *this;
    }
    kv_delete_options&& prev_revision(std::int64_t number) && { return std::move(prev_revision(number)); }

    /// Fails with status::lease_lost unless the lock is still held in the store.
    kv_delete_options& lock(const etcd::lock& held) &
    {
        etcd_kv_delete_options_set_lock(made(), held.get());
        return *this;
    }
    kv_delete_options&& lock(const etcd::lock& held) && { return std::move(lock(held)); }
};
