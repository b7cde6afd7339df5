// --- Responses of the keys API ---

class node;
class response;
class strings;

namespace detail {

struct children_access {
    using parent = etcd_node;
    using element = node;
    static std::size_t size(const parent* directory) noexcept { return etcd_node_child_count(directory); }
    static inline element at(const parent* directory, std::size_t index) noexcept;
};

} // namespace detail

/// The child nodes of a directory, borrowed from the response. Supports multiple passes, both directions and
/// <algorithm>.
using children_view = detail::borrowed_range<detail::children_access>;

/// Strings that belong to another object.
using strings_view = detail::borrowed_range<detail::strings_access>;

/// A key or directory, borrowed from its response. An absent node converts to false and returns "", 0 and no children.
class node {
public:
    explicit node(const etcd_node* borrowed) noexcept : node_(borrowed) {}

    const etcd_node* get() const noexcept { return node_; }
    explicit operator bool() const noexcept { return node_ != nullptr; }

    /// The full path of the key, or "" for the root.
    std::string_view key() const noexcept
    {
        std::size_t length = 0;
        const char* const text = etcd_node_key(node_, &length);
        return detail::view_of(text, length);
    }
    /// "" for a directory and for a deleted key.
    std::string_view value() const noexcept
    {
        std::size_t length = 0;
        const char* const text = etcd_node_value(node_, &length);
        return detail::view_of(text, length);
    }
    bool is_dir() const noexcept { return etcd_node_is_dir(node_); }
    std::uint64_t created_index() const noexcept { return etcd_node_created_index(node_); }
    /// The index of the last modification. prev_index is compared with it.
    std::uint64_t modified_index() const noexcept { return etcd_node_modified_index(node_); }
    /// The remaining TTL, rounded up by the server and negative if overdue. Empty if the node has no TTL.
    std::optional<std::chrono::seconds> ttl() const noexcept
    {
        const std::int64_t seconds = etcd_node_ttl(node_);
        if (seconds == 0) return std::nullopt;
        return std::chrono::seconds(seconds);
    }
    /// Whether ttl() and expiration() are a guess, which happens only over v3. Do not write such a TTL back, or plan a
    /// renewal by it, but read the key again.
    bool ttl_is_guessed() const noexcept { return etcd_node_ttl_is_guessed(node_); }
    /// The expiration time by the server's clock, clamped to the latest representable time. Empty if the node has no
    /// TTL.
    std::optional<std::chrono::system_clock::time_point> expiration() const noexcept
    {
        using clock = std::chrono::system_clock;
        std::int64_t seconds = 0;
        std::int32_t nanoseconds = 0;
        if (!etcd_node_expiration(node_, &seconds, &nanoseconds)) return std::nullopt;
        // The parentheses keep the macros min and max of <windows.h> from expanding.
        constexpr auto latest = std::chrono::duration_cast<std::chrono::seconds>((clock::duration::max)()).count() - 1;
        if (seconds > latest) return (clock::time_point::max)();
        if (seconds < -latest) return (clock::time_point::min)();
        return clock::time_point(std::chrono::seconds(seconds)) +
               std::chrono::duration_cast<clock::duration>(std::chrono::nanoseconds(nanoseconds));
    }
    children_view children() const noexcept { return children_view(node_); }

private:
    const etcd_node* node_;
};

inline node detail::children_access::at(const parent* directory, std::size_t index) noexcept
{
    return node(etcd_node_child(directory, index));
}

namespace detail {

/// The accessors that response and response_view share.
template <class Self>
class response_reader {
public:
    etcd::action action() const noexcept { return etcd::action(etcd_response_action(object())); }
    /// The index of etcd's store at the time of the response. Start a watch after it to miss no change.
    std::uint64_t index() const noexcept { return etcd_response_index(object()); }
    /// Whether another copy of this set may still be applied and overwrite newer values.
    bool was_resent() const noexcept { return etcd_response_was_resent(object()); }
    /// Whether another event with the same index follows. Save a resume position only after the last of them.
    bool more_follow() const noexcept { return etcd_response_more_follow(object()); }
    /// Returns another owner of the same response, without copying the data.
    inline response clone() const noexcept;

protected:
    const etcd_response* object() const noexcept { return static_cast<const Self*>(this)->get(); }
};

} // namespace detail

/// A borrowed response, such as the argument of a watch callback or of a function that only reads it.
class response_view : public detail::response_reader<response_view> {
public:
    explicit response_view(const etcd_response* borrowed) noexcept : response_(borrowed) {}
    inline response_view(const response& response) noexcept;
    response_view(response&&) = delete;

    const etcd_response* get() const noexcept { return response_; }

    /// etcd's name for the action, such as "get", "set" or "compareAndSwap".
    std::string_view action_name() const noexcept { return detail::view_of(etcd_response_action_name(response_)); }
    /// The cluster id in hexadecimal, or "" if the server sent none.
    std::string_view cluster_id() const noexcept { return detail::view_of(etcd_response_cluster_id(response_)); }
    /// The key or directory in its state after the call.
    etcd::node node() const noexcept { return etcd::node(etcd_response_node(response_)); }
    /// The key or directory in its state before a write; absent if there was none.
    etcd::node prev_node() const noexcept { return etcd::node(etcd_response_prev_node(response_)); }
    /// The whole response as JSON, or "" when out of memory.
    std::string_view json() const noexcept
    {
        std::size_t length = 0;
        const char* const text = etcd_response_json(response_, &length);
        return detail::view_of(text, length);
    }

private:
    const etcd_response* response_;
};

/// The response to a keys call, or a watch event. Nodes and strings are valid until it and all its clones are
/// destroyed.
class response : public detail::owner<etcd_response>, public detail::response_reader<response> {
public:
    explicit response(etcd_response* adopted) noexcept : owner(adopted) {}

    /// etcd's name for the action, such as "get", "set" or "compareAndSwap".
    std::string_view action_name() const& noexcept { return response_view(*this).action_name(); }
    std::string_view action_name() const&& = delete;
    /// The cluster id in hexadecimal, or "" if the server sent none.
    std::string_view cluster_id() const& noexcept { return response_view(*this).cluster_id(); }
    std::string_view cluster_id() const&& = delete;
    /// The key or directory in its state after the call; absent after a write with no_value_on_success.
    etcd::node node() const& noexcept { return response_view(*this).node(); }
    etcd::node node() const&& = delete;
    /// The key or directory in its state before a write; absent if there was none.
    etcd::node prev_node() const& noexcept { return response_view(*this).prev_node(); }
    etcd::node prev_node() const&& = delete;
    /// The whole response as JSON, or "" when out of memory.
    std::string_view json() const& noexcept { return response_view(*this).json(); }
    std::string_view json() const&& = delete;
};

inline response_view::response_view(const response& response) noexcept : response_(response.get()) {}

template <class Self>
response detail::response_reader<Self>::clone() const noexcept
{
    return response(etcd_response_clone(object()));
}
