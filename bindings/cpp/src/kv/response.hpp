class kv_response;
class kv_response_view;

namespace detail {

struct key_values_access {
    using parent = etcd_kv_response;
    using element = key_value;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_response_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return key_value(etcd_kv_response_get(list, index));
    }
};

struct parts_access {
    using parent = etcd_kv_response;
    using element = kv_response_view;
    static std::size_t size(const parent* list) noexcept { return etcd_kv_response_part_count(list); }
    static inline element at(const parent* list, std::size_t index) noexcept;
};

/// The accessors that kv_response and kv_response_view share.
template <class Self>
class kv_response_reader {
public:
    /// The store's revision. After a write, it is the key's new mod revision.
    std::int64_t revision() const noexcept { return etcd_kv_response_revision(object()); }
    /// The id of the cluster that has sent the response. 0 for a response from a mirror, as are the next two.
    std::uint64_t cluster_id() const noexcept { return etcd_kv_response_cluster_id(object()); }
    /// The id of the member that has sent it. member::id has the same number in hexadecimal.
    std::uint64_t member_id() const noexcept { return etcd_kv_response_member_id(object()); }
    /// That member's Raft term, which rises with each election.
    std::uint64_t raft_term() const noexcept { return etcd_kv_response_raft_term(object()); }
    /// Whether all comparisons of a transaction held.
    bool succeeded() const noexcept { return etcd_kv_response_succeeded(object()); }
    /// The number of keys in the range of a get, whatever its limit, or the number of deleted keys.
    std::int64_t count() const noexcept { return etcd_kv_response_count(object()); }
    /// Whether the limit left out keys.
    bool more() const noexcept { return etcd_kv_response_more(object()); }
    /// A copy of the first value, or nothing if there is no key-value.
    std::optional<std::string> first_value() const
    {
        const key_value first = key_values_access::at(object(), 0);
        if (!first) return std::nullopt;
        return std::string(first.value());
    }
    /// Returns another owner of the same response, without copying the data.
    inline kv_response clone() const;

private:
    const etcd_kv_response* object() const noexcept { return static_cast<const Self*>(this)->get(); }
};

} // namespace detail

/// The parts of a transaction's response, as kv_response_views.
using parts_view = detail::borrowed_range<detail::parts_access>;

/// The response to a key-value call: a range of the key-values that a get found or, with prev_kv, that a write replaced.
/// front() is absent if there is none.
class kv_response : public detail::owned_range<detail::key_values_access>, public detail::kv_response_reader<kv_response> {
public:
    using owned_range::owned_range;

    /// The responses to the operations of the transaction's branch that ran, in order.
    parts_view parts() const& noexcept { return parts_view(get()); }
    parts_view parts() const&& = delete;
};

/// A borrowed kv_response, such as a part.
class kv_response_view : public detail::borrowed_range<detail::key_values_access>,
                         public detail::kv_response_reader<kv_response_view> {
public:
    using borrowed_range::borrowed_range;
    kv_response_view(const kv_response& response) noexcept : borrowed_range(response.get()) {}
    kv_response_view(kv_response&&) = delete;

    /// The responses to the operations of the transaction's branch that ran, in order.
    parts_view parts() const noexcept { return parts_view(get()); }
};

namespace detail {

inline kv_response_view parts_access::at(const parent* list, std::size_t index) noexcept
{
    return kv_response_view(etcd_kv_response_part(list, index));
}

template <class Self>
kv_response kv_response_reader<Self>::clone() const
{
    return kv_response(etcd_kv_response_clone(object()));
}

inline result<kv_response> take_result(etcd_future* future, taken<kv_response>)
{
    return call_c<kv_response>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_kv_response), future);
}

} // namespace detail
