    // Auth: users and roles.

    /// Enables authentication in the cluster.
    result<void> auth_enable(const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_enable), c(), context);
    }
    future<void> auth_enable_async(const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_enable_async), c(), context);
    }

    result<void> auth_disable(const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_disable), c(), context);
    }
    future<void> auth_disable_async(const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_disable_async), c(), context);
    }

    /// Whether auth is enabled.
    result<bool> auth_status(const context& context = {}) const
    {
        return detail::call_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_auth_status), c(), context);
    }
    future<bool> auth_status_async(const context& context = {}) const
    {
        return detail::begin_c<bool>(ETCD_CLIENT_HPP_NAMED(etcd_auth_status_async), c(), context);
    }

    /// Adds a user. If the user exists, the call fails and the password is kept.
    result<void> auth_user_add(std::string_view user, std::string_view password, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add), c(), context, detail::text(user, user_has_nul),
                                    detail::text(password, password_has_nul));
    }
    future<void> auth_user_add_async(std::string_view user, std::string_view password, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add_async), c(), context,
                                     detail::text(user, user_has_nul), detail::text(password, password_has_nul));
    }

    result<void> auth_user_change_password(std::string_view user, std::string_view password, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_change_password), c(), context,
                                    detail::text(user, user_has_nul), detail::text(password, password_has_nul));
    }
    future<void> auth_user_change_password_async(std::string_view user, std::string_view password,
                                                 const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_change_password_async), c(), context,
                                     detail::text(user, user_has_nul), detail::text(password, password_has_nul));
    }

    result<void> auth_user_remove(std::string_view user, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_remove), c(), context,
                                    detail::text(user, user_has_nul));
    }
    future<void> auth_user_remove_async(std::string_view user, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_remove_async), c(), context,
                                     detail::text(user, user_has_nul));
    }

    /// The names of a user's roles.
    result<strings> auth_user_get(std::string_view user, const context& context = {}) const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_get), c(), context,
                                       detail::text(user, user_has_nul));
    }
    future<strings> auth_user_get_async(std::string_view user, const context& context = {}) const
    {
        return detail::begin_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_get_async), c(), context,
                                        detail::text(user, user_has_nul));
    }

    /// The names of all users.
    result<strings> auth_user_list(const context& context = {}) const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_list), c(), context);
    }
    future<strings> auth_user_list_async(const context& context = {}) const
    {
        return detail::begin_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_list_async), c(), context);
    }

    /// Grants roles to a user: all of them or, on failure, none.
    result<void> auth_user_grant(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_grant), c(), context,
                                    detail::text(user, user_has_nul), roles);
    }
    future<void> auth_user_grant_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_grant_async), c(), context,
                                     detail::text(user, user_has_nul), roles);
    }

    /// Revokes roles from a user: all of them or, on failure, none.
    result<void> auth_user_revoke(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_revoke), c(), context,
                                    detail::text(user, user_has_nul), roles);
    }
    future<void> auth_user_revoke_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_revoke_async), c(), context,
                                     detail::text(user, user_has_nul), roles);
    }

    /// Adds a role without permissions.
    result<void> auth_role_add(std::string_view role, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_add), c(), context, detail::text(role, role_has_nul));
    }
    future<void> auth_role_add_async(std::string_view role, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_add_async), c(), context,
                                     detail::text(role, role_has_nul));
    }

    result<void> auth_role_remove(std::string_view role, const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_remove), c(), context,
                                    detail::text(role, role_has_nul));
    }
    future<void> auth_role_remove_async(std::string_view role, const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_remove_async), c(), context,
                                     detail::text(role, role_has_nul));
    }

    /// Lists the keys that a role may read and write.
    result<role> auth_role_get(std::string_view role, const context& context = {}) const
    {
        return detail::call_c<etcd::role>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_get), c(), context,
                                          detail::text(role, role_has_nul));
    }
    future<role> auth_role_get_async(std::string_view role, const context& context = {}) const
    {
        return detail::begin_c<etcd::role>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_get_async), c(), context,
                                           detail::text(role, role_has_nul));
    }

    /// The names of all roles.
    result<strings> auth_role_list(const context& context = {}) const
    {
        return detail::call_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_list), c(), context);
    }
    future<strings> auth_role_list_async(const context& context = {}) const
    {
        return detail::begin_c<strings>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_list_async), c(), context);
    }

    /// Grants a role permission on keys. "/a" matches that key only, and "/a*" every key with that prefix.
    result<void> auth_role_grant_kv(std::string_view role, const strings& prefixes, permission permission,
                                    const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_kv), c(), context,
                                    detail::text(role, role_has_nul), prefixes, permission);
    }
    future<void> auth_role_grant_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                          const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_kv_async), c(), context,
                                     detail::text(role, role_has_nul), prefixes, permission);
    }

    /// Revokes permissions from a role.
    result<void> auth_role_revoke_kv(std::string_view role, const strings& prefixes, permission permission,
                                     const context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_kv), c(), context,
                                    detail::text(role, role_has_nul), prefixes, permission);
    }
    future<void> auth_role_revoke_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                           const context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_kv_async), c(), context,
                                     detail::text(role, role_has_nul), prefixes, permission);
    }

    /// The revision of the users and roles. Needs etcd 3.5.
    result<std::uint64_t> auth_revision(const etcd::context& context = {}) const
    {
        return detail::call_c<std::uint64_t>(ETCD_CLIENT_HPP_NAMED(etcd_auth_revision), c(), context);
    }
    future<std::uint64_t> auth_revision_async(const etcd::context& context = {}) const
    {
        return detail::begin_c<std::uint64_t>(ETCD_CLIENT_HPP_NAMED(etcd_auth_revision_async), c(), context);
    }

    /// Adds a user who logs in with the common name of a certificate.
    result<void> auth_user_add_without_password(std::string_view user, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add_without_password), c(), context,
                                    detail::text(user, user_has_nul));
    }
    future<void> auth_user_add_without_password_async(std::string_view user, const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_user_add_without_password_async), c(), context,
                                     detail::text(user, user_has_nul));
    }

    /// Grants a role of v3 a permission on whole keys: the namespace does not apply.
    result<void> auth_role_grant_range(std::string_view role, const key_range& range, permission permission,
                                       const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_range), c(), context,
                                    detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                    range.end_size(), permission);
    }
    future<void> auth_role_grant_range_async(std::string_view role, const key_range& range, permission permission,
                                             const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_grant_range_async), c(), context,
                                     detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                     range.end_size(), permission);
    }

    /// Revokes a role's permission on exactly this range.
    result<void> auth_role_revoke_range(std::string_view role, const key_range& range, const etcd::context& context = {}) const
    {
        return detail::call_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_range), c(), context,
                                    detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                    range.end_size());
    }
    future<void> auth_role_revoke_range_async(std::string_view role, const key_range& range,
                                              const etcd::context& context = {}) const
    {
        return detail::begin_c<void>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_revoke_range_async), c(), context,
                                     detail::text(role, role_has_nul), range.key_.data(), range.key_.size(), range.end_data(),
                                     range.end_size());
    }

    /// Lists a role's permissions.
    result<range_permissions> auth_role_ranges(std::string_view role, const etcd::context& context = {}) const
    {
        return detail::call_c<range_permissions>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_ranges), c(), context,
                                                 detail::text(role, role_has_nul));
    }
    future<range_permissions> auth_role_ranges_async(std::string_view role, const etcd::context& context = {}) const
    {
        return detail::begin_c<range_permissions>(ETCD_CLIENT_HPP_NAMED(etcd_auth_role_ranges_async), c(), context,
                                                  detail::text(role, role_has_nul));
    }
