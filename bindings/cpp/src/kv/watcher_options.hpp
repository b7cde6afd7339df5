/// Options for kv_client::watch.
class kv_watcher_options : public detail::options<etcd_kv_watcher_options> {
public:
    kv_watcher_options() noexcept = default;
    explicit kv_watcher_options(etcd_kv_watcher_options* adopted) noexcept : options(adopted) {}

    /// Watches all keys that begin with the key.
    kv_watcher_options& prefix(bool on = true) &
    {
        etcd_kv_watcher_options_set_prefix(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& prefix(bool on = true) && { return std::move(prefix(on)); }

    /// Watches the key and all greater keys.
    kv_watcher_options& from_key(bool on = true) &
    {
        etcd_kv_watcher_options_set_from_key(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& from_key(bool on = true) && { return std::move(from_key(on)); }

    /// Watches the keys from the key up to but excluding `end`.
    kv_watcher_options& range_end(std::string_view end) &
    {
        etcd_kv_watcher_options_set_range_end(made(), end.data(), end.size());
        return *this;
    }
    kv_watcher_options&& range_end(std::string_view end) && { return std::move(range_end(end)); }

    /// Starts with the first change after this revision.
    kv_watcher_options& after_revision(std::int64_t number) &
    {
        etcd_kv_watcher_options_set_after_revision(made(), number);
        return *this;
    }
    kv_watcher_options&& after_revision(std::int64_t number) && { return std::move(after_revision(number)); }

    /// Starts with the changes of this revision itself, and waits for it if need be. 1 means the whole history. It is
    /// rejected together with after_revision.
    kv_watcher_options& start_revision(std::int64_t number) &
    {
        etcd_kv_watcher_options_set_start_revision(made(), number);
        return *this;
    }
    kv_watcher_options&& start_revision(std::int64_t number) && { return std::move(start_revision(number)); }

    /// Delivers the whole state first, and again instead of an error if the history is lost.
    kv_watcher_options& state(bool on = true) &
    {
        etcd_kv_watcher_options_set_state(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& state(bool on = true) && { return std::move(state(on)); }

    /// Delivers the previous key-value with each change.
    kv_watcher_options& prev_kv(bool on = true) &
    {
        etcd_kv_watcher_options_set_prev_kv(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& prev_kv(bool on = true) && { return std::move(prev_kv(on)); }

    /// Omits puts.
    kv_watcher_options& skip_puts(bool on = true) &
    {
        etcd_kv_watcher_options_set_skip_puts(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& skip_puts(bool on = true) && { return std::move(skip_puts(on)); }

    /// Omits deletes.
    kv_watcher_options& skip_deletes(bool on = true) &
    {
        etcd_kv_watcher_options_set_skip_deletes(made(), detail::flag(on));
        return *this;
    }
    kv_watcher_options&& skip_deletes(bool on = true) && { return std::move(skip_deletes(on)); }

    /// The time within which a watch leaves a stopped or partitioned member. 0 = never.
    kv_watcher_options& idle_timeout(duration time) &
    {
        etcd_kv_watcher_options_set_idle_timeout_ms(made(), time.milliseconds());
        return *this;
    }
    kv_watcher_options&& idle_timeout(duration time) && { return std::move(idle_timeout(time)); }
};
