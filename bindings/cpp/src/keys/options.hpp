namespace detail {

// The setters of the keys API return a status without a reason.
inline constexpr const char* empty_prev_value = "prev_value(): is empty, and etcd cannot compare with an empty value";
inline constexpr const char* zero_prev_index = "prev_index(): is 0, which no key has; to set a key that must not exist, use prev_exist()";
inline constexpr const char* bad_ttl = "ttl(): must be positive and at most 200 years; leave it out for a key that stays";
inline constexpr const char* bad_idle_timeout = "idle_timeout(): must not be negative; 0 turns it off";

} // namespace detail

/// Options for client::get.
class get_options : public detail::options<etcd_get_options> {
public:
    get_options() noexcept = default;
    explicit get_options(etcd_get_options* adopted) noexcept : options(adopted) {}

    /// Returns the whole tree below a directory, not only its children.
    get_options& recursive(bool on = true) &
    {
        note("etcd_get_options_set_recursive", etcd_get_options_set_recursive(made(), detail::flag(on)));
        return *this;
    }
    get_options&& recursive(bool on = true) && { return std::move(recursive(on)); }

    /// Sorts the children of every directory by key.
    get_options& sort(bool on = true) &
    {
        note("etcd_get_options_set_sort", etcd_get_options_set_sort(made(), detail::flag(on)));
        return *this;
    }
    get_options&& sort(bool on = true) && { return std::move(sort(on)); }

    /// Over v3, saves a request for each key with a TTL. Such a node then has none, and ttl_is_guessed().
    get_options& no_ttls(bool on = true) &
    {
        note("etcd_get_options_set_no_ttls", etcd_get_options_set_no_ttls(made(), detail::flag(on)));
        return *this;
    }
    get_options&& no_ttls(bool on = true) && { return std::move(no_ttls(on)); }

    /// Overrides config::quorum_reads. With false, one member answers from its own copy, which can be old.
    get_options& quorum(bool on = true) &
    {
        note("etcd_get_options_set_quorum", etcd_get_options_set_quorum(made(), detail::flag(on)));
        return *this;
    }
    get_options&& quorum(bool on = true) && { return std::move(quorum(on)); }
};

/// Options and conditions for client::set.
class set_options : public detail::options<etcd_set_options> {
public:
    set_options() noexcept = default;
    explicit set_options(etcd_set_options* adopted) noexcept : options(adopted) {}

    /// Sets the key only if it has this value (compare-and-swap).
    set_options& prev_value(std::string_view value) &
    {
        note_invalid("etcd_set_options_set_prev_value", detail::empty_prev_value,
                     etcd_set_options_set_prev_value(made(), value.data(), value.size()));
        return *this;
    }
    set_options&& prev_value(std::string_view value) && { return std::move(prev_value(value)); }

    /// Sets the key only if it was last modified at this index (compare-and-swap). 0 is refused.
    set_options& prev_index(std::uint64_t index) &
    {
        if (index == 0) note("etcd_set_options_set_prev_index", ETCD_ERR_INVALID_ARGUMENT, detail::zero_prev_index);
        note("etcd_set_options_set_prev_index", etcd_set_options_set_prev_index(made(), index));
        return *this;
    }
    set_options&& prev_index(std::uint64_t index) && { return std::move(prev_index(index)); }

    /// Whether the key must exist.
    set_options& prev_exist(etcd::prev_exist exist) &
    {
        note("etcd_set_options_set_prev_exist",
             etcd_set_options_set_prev_exist(made(), static_cast<etcd_prev_exist>(exist)));
        return *this;
    }
    set_options&& prev_exist(etcd::prev_exist exist) && { return std::move(prev_exist(exist)); }

    /// The key's time to live, rounded up to whole seconds.
    set_options& ttl(duration time) &
    {
        note_invalid("etcd_set_options_set_ttl_ms", detail::bad_ttl,
                     etcd_set_options_set_ttl_ms(made(), time.milliseconds()));
        return *this;
    }
    set_options&& ttl(duration time) && { return std::move(ttl(time)); }

    /// Overrides config::resend_sets: whether an unconditional set may be applied twice.
    set_options& resend(bool on = true) &
    {
        note("etcd_set_options_set_resend", etcd_set_options_set_resend(made(), detail::flag(on)));
        return *this;
    }
    set_options&& resend(bool on = true) && { return std::move(resend(on)); }

    /// Renews the TTL of an existing key, keeps its value and does not notify watchers. The set's value must be empty.
    set_options& refresh(bool on = true) &
    {
        note("etcd_set_options_set_refresh", etcd_set_options_set_refresh(made(), detail::flag(on)));
        return *this;
    }
    set_options&& refresh(bool on = true) && { return std::move(refresh(on)); }

    /// Creates a directory.
    set_options& dir(bool on = true) &
    {
        note("etcd_set_options_set_dir", etcd_set_options_set_dir(made(), detail::flag(on)));
        return *this;
    }
    set_options&& dir(bool on = true) && { return std::move(dir(on)); }

    /// Omits the nodes from a successful response.
    set_options& no_value_on_success(bool on = true) &
    {
        note("etcd_set_options_set_no_value_on_success", etcd_set_options_set_no_value_on_success(made(), detail::flag(on)));
        return *this;
    }
    set_options&& no_value_on_success(bool on = true) && { return std::move(no_value_on_success(on)); }
};

/// Options and conditions for client::remove.
class delete_options : public detail::options<etcd_delete_options> {
public:
    delete_options() noexcept = default;
    explicit delete_options(etcd_delete_options* adopted) noexcept : options(adopted) {}

    /// Deletes the key only if it has this value (compare-and-delete).
    delete_options& prev_value(std::string_view value) &
    {
        note_invalid("etcd_delete_options_set_prev_value", detail::empty_prev_value,
                     etcd_delete_options_set_prev_value(made(), value.data(), value.size()));
        return *this;
    }
    delete_options&& prev_value(std::string_view value) && { return std::move(prev_value(value)); }

    /// Deletes the key only if it was last modified at this index (compare-and-delete). 0 is refused.
    delete_options& prev_index(std::uint64_t index) &
    {
        if (index == 0) note("etcd_delete_options_set_prev_index", ETCD_ERR_INVALID_ARGUMENT, detail::zero_prev_index);
        note("etcd_delete_options_set_prev_index", etcd_delete_options_set_prev_index(made(), index));
        return *this;
    }
    delete_options&& prev_index(std::uint64_t index) && { return std::move(prev_index(index)); }

    /// Deletes a directory and everything below it.
    delete_options& recursive(bool on = true) &
    {
        note("etcd_delete_options_set_recursive", etcd_delete_options_set_recursive(made(), detail::flag(on)));
        return *this;
    }
    delete_options&& recursive(bool on = true) && { return std::move(recursive(on)); }

    /// Deletes an empty directory.
    delete_options& dir(bool on = true) &
    {
        note("etcd_delete_options_set_dir", etcd_delete_options_set_dir(made(), detail::flag(on)));
        return *this;
    }
    delete_options&& dir(bool on = true) && { return std::move(dir(on)); }
};

/// Options for client::create_in_order.
class create_in_order_options : public detail::options<etcd_create_in_order_options> {
public:
    create_in_order_options() noexcept = default;
    explicit create_in_order_options(etcd_create_in_order_options* adopted) noexcept : options(adopted) {}

    /// The key's time to live, rounded up to whole seconds.
    create_in_order_options& ttl(duration time) &
    {
        note_invalid("etcd_create_in_order_options_set_ttl_ms", detail::bad_ttl,
                     etcd_create_in_order_options_set_ttl_ms(made(), time.milliseconds()));
        return *this;
    }
    create_in_order_options&& ttl(duration time) && { return std::move(ttl(time)); }
};

/// Options for client::watch.
class watcher_options : public detail::options<etcd_watcher_options> {
public:
    watcher_options() noexcept = default;
    explicit watcher_options(etcd_watcher_options* adopted) noexcept : options(adopted) {}

    /// Starts after this index, normally that of the get that read the state. 0 starts from now.
    watcher_options& after_index(std::uint64_t index) &
    {
        note("etcd_watcher_options_set_after_index", etcd_watcher_options_set_after_index(made(), index));
        return *this;
    }
    watcher_options&& after_index(std::uint64_t index) && { return std::move(after_index(index)); }

    /// Also watches everything below the key, except hidden keys.
    watcher_options& recursive(bool on = true) &
    {
        note("etcd_watcher_options_set_recursive", etcd_watcher_options_set_recursive(made(), detail::flag(on)));
        return *this;
    }
    watcher_options&& recursive(bool on = true) && { return std::move(recursive(on)); }

    /// Delivers a full snapshot (action::resync) instead of an error if etcd has discarded the next events.
    watcher_options& resync(bool on = true) &
    {
        note("etcd_watcher_options_set_resync", etcd_watcher_options_set_resync(made(), detail::flag(on)));
        return *this;
    }
    watcher_options&& resync(bool on = true) && { return std::move(resync(on)); }

    /// Streams many events over one request. This is the default.
    watcher_options& stream(bool on = true) &
    {
        note("etcd_watcher_options_set_stream", etcd_watcher_options_set_stream(made(), detail::flag(on)));
        return *this;
    }
    watcher_options&& stream(bool on = true) && { return std::move(stream(on)); }

    /// The time within which a watch leaves a stopped or partitioned member. 0 = never.
    watcher_options& idle_timeout(duration time) &
    {
        note_invalid("etcd_watcher_options_set_idle_timeout_ms", detail::bad_idle_timeout,
                     etcd_watcher_options_set_idle_timeout_ms(made(), time.milliseconds()));
        return *this;
    }
    watcher_options&& idle_timeout(duration time) && { return std::move(idle_timeout(time)); }
};
