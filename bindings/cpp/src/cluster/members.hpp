/// A member of the cluster, borrowed from its list.
class member {
public:
    explicit member(const etcd_member* borrowed) noexcept : member_(borrowed) {}

    const etcd_member* get() const noexcept { return member_; }

    /// The member's id in hexadecimal.
    std::string_view id() const noexcept { return detail::view_of(etcd_member_id(member_)); }
    /// "" for a member that was added and has never started.
    std::string_view name() const noexcept { return detail::view_of(etcd_member_name(member_)); }
    bool is_learner() const noexcept { return etcd_member_is_learner(member_); }
    strings_view peer_urls() const noexcept { return strings_view(etcd_member_peer_urls(member_)); }
    strings_view client_urls() const noexcept { return strings_view(etcd_member_client_urls(member_)); }

private:
    const etcd_member* member_;
};

namespace detail {

struct members_access {
    using parent = etcd_members;
    using element = member;
    static std::size_t size(const parent* members) noexcept { return etcd_members_len(members); }
    static element at(const parent* members, std::size_t index) noexcept { return member(etcd_members_get(members, index)); }
};

} // namespace detail

/// Members of a cluster.
class members : public detail::owner<etcd_members>, public detail::indexed<members, detail::members_access> {
public:
    explicit members(etcd_members* adopted) noexcept : owner(adopted) {}

    /// The member at the index, which must be below size().
    member operator[](std::size_t index) const& noexcept { return member(etcd_members_get(get(), index)); }
    member operator[](std::size_t index) const&& = delete;
    member front() const& noexcept { return (*this)[0]; }
    member front() const&& = delete;
};

/// The permissions of a role. Each entry is a key, or a prefix that ends in "*".
struct role {
    strings read_prefixes;
    strings write_prefixes;
};

/// The versions of a server and its cluster.
class server_version : public detail::owner<etcd_server_version> {
public:
    explicit server_version(etcd_server_version* adopted) noexcept : owner(adopted) {}

    std::string_view server() const& noexcept { return detail::view_of(etcd_server_version_server(get())); }
    std::string_view server() const&& = delete;
    /// "not_decided" while the cluster starts.
    std::string_view cluster() const& noexcept { return detail::view_of(etcd_server_version_cluster(get())); }
    std::string_view cluster() const&& = delete;
};
