    // Auth: users and roles.

    /// Enables authentication in the cluster.
    result<void> auth_enable(const context& context = {}) const
    {
        return detail::call<void>("etcd_auth_enable",
                                  [&](auto... out) { return etcd_auth_enable(c(), context.get(), out...); });
    }
    future<void> auth_enable_async(const context& context = {}) const
    {
        return detail::begin<void>("etcd_auth_enable_async", [&] { return etcd_auth_enable_async(c(), context.get()); });
    }

    result<void> auth_disable(const context& context = {}) const
    {
        return detail::call<void>("etcd_auth_disable",
                                  [&](auto... out) { return etcd_auth_disable(c(), context.get(), out...); });
    }
    future<void> auth_disable_async(const context& context = {}) const
    {
        return detail::begin<void>("etcd_auth_disable_async", [&] { return etcd_auth_disable_async(c(), context.get()); });
    }

    /// Whether auth is enabled.
    result<bool> auth_status(const context& context = {}) const
    {
        return detail::call<bool>("etcd_auth_status",
                                  [&](auto... out) { return etcd_auth_status(c(), context.get(), out...); });
    }
    future<bool> auth_status_async(const context& context = {}) const
    {
        return detail::begin<bool>("etcd_auth_status_async", [&] { return etcd_auth_status_async(c(), context.get()); });
    }

    /// Adds a user. If the user exists, the call fails and the password is kept.
    result<void> auth_user_add(std::string_view user, std::string_view password, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::call<void>(
            "etcd_auth_user_add",
            [&](auto... out) { return etcd_auth_user_add(c(), context.get(), name.c_str(), secret.c_str(), out...); }, name,
            secret);
    }
    future<void> auth_user_add_async(std::string_view user, std::string_view password, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_add_async",
            [&] { return etcd_auth_user_add_async(c(), context.get(), name.c_str(), secret.c_str()); }, name, secret);
    }

    result<void> auth_user_change_password(std::string_view user, std::string_view password, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::call<void>(
            "etcd_auth_user_change_password",
            [&](auto... out) {
                return etcd_auth_user_change_password(c(), context.get(), name.c_str(), secret.c_str(), out...);
            },
            name, secret);
    }
    future<void> auth_user_change_password_async(std::string_view user, std::string_view password,
                                                 const context& context = {}) const
    {
        const detail::text name(user, user_has_nul), secret(password, password_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_change_password_async",
            [&] { return etcd_auth_user_change_password_async(c(), context.get(), name.c_str(), secret.c_str()); }, name,
            secret);
    }

    result<void> auth_user_remove(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<void>(
            "etcd_auth_user_remove", [&](auto... out) { return etcd_auth_user_remove(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<void> auth_user_remove_async(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_remove_async", [&] { return etcd_auth_user_remove_async(c(), context.get(), name.c_str()); }, name);
    }

    /// The names of a user's roles.
    result<strings> auth_user_get(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<strings>(
            "etcd_auth_user_get", [&](auto... out) { return etcd_auth_user_get(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<strings> auth_user_get_async(std::string_view user, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<strings>(
            "etcd_auth_user_get_async", [&] { return etcd_auth_user_get_async(c(), context.get(), name.c_str()); }, name);
    }

    /// The names of all users.
    result<strings> auth_user_list(const context& context = {}) const
    {
        return detail::call<strings>("etcd_auth_user_list",
                                     [&](auto... out) { return etcd_auth_user_list(c(), context.get(), out...); });
    }
    future<strings> auth_user_list_async(const context& context = {}) const
    {
        return detail::begin<strings>("etcd_auth_user_list_async", [&] { return etcd_auth_user_list_async(c(), context.get()); });
    }

    /// Grants roles to a user: all of them or, on failure, none.
    result<void> auth_user_grant(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<void>(
            "etcd_auth_user_grant",
            [&](auto... out) { return etcd_auth_user_grant(c(), context.get(), name.c_str(), roles.get(), out...); }, name,
            roles);
    }
    future<void> auth_user_grant_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_grant_async",
            [&] { return etcd_auth_user_grant_async(c(), context.get(), name.c_str(), roles.get()); }, name, roles);
    }

    /// Revokes roles from a user: all of them or, on failure, none.
    result<void> auth_user_revoke(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::call<void>(
            "etcd_auth_user_revoke",
            [&](auto... out) { return etcd_auth_user_revoke(c(), context.get(), name.c_str(), roles.get(), out...); }, name,
            roles);
    }
    future<void> auth_user_revoke_async(std::string_view user, const strings& roles, const context& context = {}) const
    {
        const detail::text name(user, user_has_nul);
        return detail::begin<void>(
            "etcd_auth_user_revoke_async",
            [&] { return etcd_auth_user_revoke_async(c(), context.get(), name.c_str(), roles.get()); }, name, roles);
    }

    /// Adds a role without permissions.
    result<void> auth_role_add(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_add", [&](auto... out) { return etcd_auth_role_add(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<void> auth_role_add_async(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_add_async", [&] { return etcd_auth_role_add_async(c(), context.get(), name.c_str()); }, name);
    }

    result<void> auth_role_remove(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_remove", [&](auto... out) { return etcd_auth_role_remove(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<void> auth_role_remove_async(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_remove_async", [&] { return etcd_auth_role_remove_async(c(), context.get(), name.c_str()); }, name);
    }

    /// Lists the keys that a role may read and write.
    result<role> auth_role_get(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<etcd::role>(
            "etcd_auth_role_get", [&](auto... out) { return etcd_auth_role_get(c(), context.get(), name.c_str(), out...); },
            name);
    }
    future<role> auth_role_get_async(std::string_view role, const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<etcd::role>(
            "etcd_auth_role_get_async", [&] { return etcd_auth_role_get_async(c(), context.get(), name.c_str()); }, name);
    }

    /// The names of all roles.
    result<strings> auth_role_list(const context& context = {}) const
    {
        return detail::call<strings>("etcd_auth_role_list",
                                     [&](auto... out) { return etcd_auth_role_list(c(), context.get(), out...); });
    }
    future<strings> auth_role_list_async(const context& context = {}) const
    {
        return detail::begin<strings>("etcd_auth_role_list_async", [&] { return etcd_auth_role_list_async(c(), context.get()); });
    }

    /// Grants a role permission on keys. "/a" matches that key only, and "/a*" every key with that prefix.
    result<void> auth_role_grant_kv(std::string_view role, const strings& prefixes, permission permission,
                                    const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_grant_kv",
            [&](auto... out) {
                return etcd_auth_role_grant_kv(c(), context.get(), name.c_str(), prefixes.get(), number(permission), out...);
            },
            name, prefixes);
    }
    future<void> auth_role_grant_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                          const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_grant_kv_async",
            [&] { return etcd_auth_role_grant_kv_async(c(), context.get(), name.c_str(), prefixes.get(), number(permission)); },
            name, prefixes);
    }

    /// Revokes permissions from a role.
    result<void> auth_role_revoke_kv(std::string_view role, const strings& prefixes, permission permission,
                                     const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::call<void>(
            "etcd_auth_role_revoke_kv",
            [&](auto... out) {
                return etcd_auth_role_revoke_kv(c(), context.get(), name.c_str(), prefixes.get(), number(permission), out...);
            },
            name, prefixes);
    }
    future<void> auth_role_revoke_kv_async(std::string_view role, const strings& prefixes, permission permission,
                                           const context& context = {}) const
    {
        const detail::text name(role, role_has_nul);
        return detail::begin<void>(
            "etcd_auth_role_revoke_kv_async",
            [&] { return etcd_auth_role_revoke_kv_async(c(), context.get(), name.c_str(), prefixes.get(), number(permission)); },
            name, prefixes);
    }
