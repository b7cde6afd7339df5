namespace detail {

struct pairs_access {
    using parent = etcd_kv_response;
    using element = std::pair<std::string_view, std::string_view>;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_response_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return {key_values_access::at(list, index).key(), key_values_access::at(list, index).value()};
    }
};

} // namespace detail

/// All keys of a mirror at one revision, as a sorted map of views. Immutable. It may outlive the mirror.
class mirror_snapshot : public detail::owner<etcd_kv_response>, public detail::indexed<mirror_snapshot, detail::pairs_access> {
public:
    /// The keys of the response must ascend.
    explicit mirror_snapshot(etcd_kv_response* adopted) noexcept : owner(adopted) {}

    std::int64_t revision() const noexcept { return etcd_kv_response_revision(get()); }

    /// The pair of key and value, or end().
    const_iterator find(std::string_view key) const& noexcept
    {
        for (const_iterator first = begin(), last = end(); first != last;) {
            const const_iterator middle = first + (last - first) / 2;
            const int order = middle->first.compare(key);
            if (order == 0) return middle;
            if (order < 0) first = middle + 1;
            else last = middle;
        }
        return end();
    }
    const_iterator find(std::string_view key) const&& = delete;

    bool contains(std::string_view key) const noexcept { return find(key) != end(); }

    /// The value, or nothing if the key is missing.
    std::optional<std::string_view> operator[](std::string_view key) const& noexcept
    {
        const const_iterator found = find(key);
        if (found == end()) return std::nullopt;
        return found->second;
    }
    std::optional<std::string_view> operator[](std::string_view key) const&& = delete;
};

/// A copy in memory of all keys below a prefix, which follows etcd. Thread-safe. Keys include the prefix. Reads never
/// block, and fail with status::not_ready until the first state has arrived.
class mirror : public detail::owner<etcd_mirror> {
public:
    /// `prefix` is the one that etcd_mirror_new was given.
    mirror(etcd_mirror* adopted, std::string prefix) noexcept : owner(adopted), prefix_(std::move(prefix)) {}

    /// Waits for the first state, or for all changes up to a revision. Without a context there is no time limit.
    result<void> wait(std::int64_t revision = 0, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_wait), get(), context, revision);
    }
    future<void> wait_async(std::int64_t revision = 0, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_wait_async), get(), context, revision);
    }

    /// Waits until the mirror has all that was committed before this call.
    result<void> sync(const etcd::context& context = {}) const { return wait(-1, context); }
    future<void> sync_async(const etcd::context& context = {}) const { return wait_async(-1, context); }

    /// Waits until a key has changed after `known_revision`, and returns the mirror's revision. 0 waits for the first
    /// state.
    result<std::int64_t> changed(std::int64_t known_revision, const etcd::context& context = {}) const
    {
        return detail::call_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_changed), get(), context, known_revision);
    }
    future<std::int64_t> changed_async(std::int64_t known_revision, const etcd::context& context = {}) const
    {
        return detail::begin_c<std::int64_t>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_changed_async), get(), context, known_revision);
    }

    /// Like kv_client::get, but from memory.
    result<kv_response> get(std::string_view key, const kv_get_options& options = {}) const
    {
        return detail::call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_get), get(), key.data(), key.size(), options);
    }

    /// Copies all keys at one revision. Two separate reads can show two revisions.
    result<mirror_snapshot> snapshot() const
    {
        return detail::call_c<mirror_snapshot>(ETCD_CLIENT_HPP_NAMED(etcd_mirror_get), get(), prefix_.data(), prefix_.size(),
                                               kv_get_options().prefix());
    }

    /// A linearizable read of the prefix from memory: sync, and then snapshot. Without a context there is no time limit.
    /// A coroutine awaits sync_async instead, and then takes the snapshot.
    result<mirror_snapshot> current(const etcd::context& context = {}) const
    {
        const auto synced = sync(context);
        if (!synced) return synced.error();
        return snapshot();
    }

    /// The value, or nothing if the key is missing. This, contains and size throw, like result::value, where get would
    /// fail: before the first state, for a key outside the prefix, and after client::close.
    std::optional<std::string> operator[](std::string_view key) const { return get(key).value().first_value(); }
    bool contains(std::string_view key) const { return !get(key, kv_get_options().keys_only()).value().empty(); }
    std::size_t size() const
    {
        return static_cast<std::size_t>(get(prefix_, kv_get_options().prefix().count_only()).value().count());
    }

    /// The revision up to which the mirror has all changes; 0 before the first state.
    std::int64_t revision() const noexcept { return etcd_mirror_revision(get()); }
    /// Counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones.
    std::int64_t replacements() const noexcept { return etcd_mirror_replacements(get()); }
    /// The time since the mirror was last known to be current. Empty before the first state.
    std::optional<std::chrono::milliseconds> age() const noexcept
    {
        const std::int64_t milliseconds = etcd_mirror_age_ms(get());
        if (milliseconds < 0) return std::nullopt;
        return std::chrono::milliseconds(milliseconds);
    }

    /// The C object. (get(key) reads a key.)
    using owner::get;

private:
    std::string prefix_;
};
