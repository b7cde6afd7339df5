    // Members.

    result<members> members_list(const context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_list), c(), context);
    }
    future<members> members_list_async(const context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_list_async), c(), context);
    }

    /// Adds a member. Returns a list that holds only the new member, with its assigned id.
    result<members> members_add(std::string_view peer_url, const context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add), c(), context,
                                       detail::text(peer_url, url_has_nul));
    }
    future<members> members_add_async(std::string_view peer_url, const context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_async), c(), context,
                                        detail::text(peer_url, url_has_nul));
    }

    /// Removes a member permanently.
    result<void> members_remove(std::string_view member_id, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_remove), c(), context,
                                    detail::text(member_id, id_has_nul));
    }
    future<void> members_remove_async(std::string_view member_id, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_remove_async), c(), context,
                                     detail::text(member_id, id_has_nul));
    }

    /// Replaces the peer URLs of a member.
    result<void> members_update(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_update), c(), context,
                                    detail::text(member_id, id_has_nul), peer_urls);
    }
    future<void> members_update_async(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_update_async), c(), context,
                                     detail::text(member_id, id_has_nul), peer_urls);
    }

    /// Returns the leader, as a list with one member.
    result<members> members_leader(const context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_leader), c(), context);
    }
    future<members> members_leader_async(const context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_leader_async), c(), context);
    }

    /// Like members_add, for a member that does not vote until it is promoted.
    result<members> members_add_learner(std::string_view peer_url, const etcd::context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_learner), c(), context,
                                       detail::text(peer_url, url_has_nul));
    }
    future<members> members_add_learner_async(std::string_view peer_url, const etcd::context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_learner_async), c(), context,
                                        detail::text(peer_url, url_has_nul));
    }

    /// Like members_add, or with `learner` like members_add_learner, for a member with several peer URLs.
    result<members> members_add_with_urls(const strings& peer_urls, bool learner = false,
                                          const etcd::context& context = {}) const
    {
        return detail::call_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_with_urls), c(), context, peer_urls,
                                       detail::flag(learner));
    }
    future<members> members_add_with_urls_async(const strings& peer_urls, bool learner = false,
                                                const etcd::context& context = {}) const
    {
        return detail::begin_c<members>(ETCD_CLIENT_HPP_NAMED(etcd_members_add_with_urls_async), c(), context, peer_urls,
                                        detail::flag(learner));
    }

    /// Makes a learner a voting member.
    result<void> members_promote(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_promote), c(), context,
                                    detail::text(member_id, id_has_nul));
    }
    future<void> members_promote_async(std::string_view member_id, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_members_promote_async), c(), context,
                                     detail::text(member_id, id_has_nul));
    }
