// --- Maintenance ---

/// What a member reports about itself. Ids are hexadecimal, and sizes are bytes.
class member_status : public detail::owner<etcd_member_status> {
public:
    explicit member_status(etcd_member_status* adopted) noexcept : owner(adopted) {}

    std::string_view member_id() const& noexcept { return detail::view_of(etcd_member_status_member_id(get())); }
    std::string_view member_id() const&& = delete;
    std::string_view cluster_id() const& noexcept { return detail::view_of(etcd_member_status_cluster_id(get())); }
    std::string_view cluster_id() const&& = delete;
    std::string_view leader_id() const& noexcept { return detail::view_of(etcd_member_status_leader_id(get())); }
    std::string_view leader_id() const&& = delete;
    std::string_view version() const& noexcept { return detail::view_of(etcd_member_status_version(get())); }
    std::string_view version() const&& = delete;
    std::string_view storage_version() const& noexcept
    {
        return detail::view_of(etcd_member_status_storage_version(get()));
    }
    std::string_view storage_version() const&& = delete;
    std::string_view downgrade_version() const& noexcept
    {
        return detail::view_of(etcd_member_status_downgrade_version(get()));
    }
    std::string_view downgrade_version() const&& = delete;
    /// Problems such as alarms or a missing leader.
    strings_view errors() const& noexcept { return strings_view(etcd_member_status_errors(get())); }
    strings_view errors() const&& = delete;

    std::int64_t revision() const noexcept { return etcd_member_status_revision(get()); }
    std::int64_t db_size() const noexcept { return etcd_member_status_db_size(get()); }
    std::int64_t db_size_in_use() const noexcept { return etcd_member_status_db_size_in_use(get()); }
    std::int64_t db_quota() const noexcept { return etcd_member_status_db_quota(get()); }
    std::uint64_t raft_index() const noexcept { return etcd_member_status_raft_index(get()); }
    std::uint64_t raft_term() const noexcept { return etcd_member_status_raft_term(get()); }
    std::uint64_t raft_applied_index() const noexcept { return etcd_member_status_raft_applied_index(get()); }
    bool is_learner() const noexcept { return etcd_member_status_is_learner(get()); }
    bool is_downgrading() const noexcept { return etcd_member_status_is_downgrading(get()); }
};

/// The hash of a member's keys. Members that agree on both revisions but not on the hash have different data.
struct kv_hash {
    std::uint32_t hash;
    std::int64_t revision;
    std::int64_t compact_revision;
};

/// A raised alarm, borrowed from its list.
struct member_alarm {
    std::string_view member_id;
    alarm_type type;
};

namespace detail {

template <>
struct output<kv_hash> {
    kv_hash value{};

    template <class Call>
    etcd_status into(Call&& call, etcd_error** error)
    {
        return call(&value.hash, &value.revision, &value.compact_revision, error);
    }
    result<kv_hash> take() noexcept { return value; }
};

struct alarms_access {
    using parent = etcd_alarms;
    using element = member_alarm;
    static std::size_t size(const parent* list) noexcept { return etcd_alarms_len(list); }
    static element at(const parent* list, std::size_t index) noexcept
    {
        return {view_of(etcd_alarms_member_id(list, index)), alarm_type(etcd_alarms_type(list, index))};
    }
};

} // namespace detail

/// The raised alarms of a cluster.
using alarms = detail::owned_range<detail::alarms_access>;

namespace detail {

inline result<member_status> take_result(etcd_future* future, taken<member_status>)
{
    return call_c<member_status>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_member_status), future);
}
inline result<kv_hash> take_result(etcd_future* future, taken<kv_hash>)
{
    return call_c<kv_hash>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_hash), future);
}
inline result<alarms> take_result(etcd_future* future, taken<alarms>)
{
    return call_c<alarms>(ETCD_CLIENT_HPP_NAMED(etcd_future_take_alarms), future);
}

} // namespace detail
