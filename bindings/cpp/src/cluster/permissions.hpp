/// A role's permission on a range of keys, borrowed from its list.
struct range_permission {
    std::string_view key;
    /// "" for a single key, and one zero byte for a range without an end.
    std::string_view range_end;
    etcd::permission permission;
};

namespace detail {

struct permissions_access {
    using parent = etcd_ranges;
    using element = range_permission;
    static std::size_t size(const parent* list) noexcept { return etcd_ranges_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return {read_bytes(etcd_ranges_key, list, index), read_bytes(etcd_ranges_range_end, list, index),
                permission(etcd_ranges_permission(list, index))};
    }
};

} // namespace detail

/// The permissions of a role, ordered by key.
using range_permissions = detail::owned_range<detail::permissions_access>;

namespace detail {

inline result<range_permissions> take_result(etcd_future* future, taken<range_permissions>)
{
    return call_c<range_permissions>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_ranges), future);
}

} // namespace detail
