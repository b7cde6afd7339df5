    // Members.

    result<members> members_list(const context& context = {}) const
    {
        return detail::call<members>("etcd_members_list",
                                     [&](auto... out) { return etcd_members_list(c(), context.get(), out...); });
    }
    future<members> members_list_async(const context& context = {}) const
    {
        return detail::begin<members>("etcd_members_list_async", [&] { return etcd_members_list_async(c(), context.get()); });
    }

    /// Adds a member. Returns a list that holds only the new member, with its assigned id.
    result<members> members_add(std::string_view peer_url, const context& context = {}) const
    {
        const detail::text url(peer_url, url_has_nul);
        return detail::call<members>(
            "etcd_members_add", [&](auto... out) { return etcd_members_add(c(), context.get(), url.c_str(), out...); }, url);
    }
    future<members> members_add_async(std::string_view peer_url, const context& context = {}) const
    {
        const detail::text url(peer_url, url_has_nul);
        return detail::begin<members>(
            "etcd_members_add_async", [&] { return etcd_members_add_async(c(), context.get(), url.c_str()); }, url);
    }

    /// Removes a member permanently.
    result<void> members_remove(std::string_view member_id, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::call<void>(
            "etcd_members_remove", [&](auto... out) { return etcd_members_remove(c(), context.get(), id.c_str(), out...); }, id);
    }
    future<void> members_remove_async(std::string_view member_id, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::begin<void>(
            "etcd_members_remove_async", [&] { return etcd_members_remove_async(c(), context.get(), id.c_str()); }, id);
    }

    /// Replaces the peer URLs of a member.
    result<void> members_update(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::call<void>(
            "etcd_members_update",
            [&](auto... out) { return etcd_members_update(c(), context.get(), id.c_str(), peer_urls.get(), out...); }, id,
            peer_urls);
    }
    future<void> members_update_async(std::string_view member_id, const strings& peer_urls, const context& context = {}) const
    {
        const detail::text id(member_id, id_has_nul);
        return detail::begin<void>(
            "etcd_members_update_async",
            [&] { return etcd_members_update_async(c(), context.get(), id.c_str(), peer_urls.get()); }, id, peer_urls);
    }

    /// Returns the leader, as a list with one member.
    result<members> members_leader(const context& context = {}) const
    {
        return detail::call<members>("etcd_members_leader",
                                     [&](auto... out) { return etcd_members_leader(c(), context.get(), out...); });
    }
    future<members> members_leader_async(const context& context = {}) const
    {
        return detail::begin<members>("etcd_members_leader_async", [&] { return etcd_members_leader_async(c(), context.get()); });
    }
