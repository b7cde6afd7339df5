module EtcdClient
  # What a role may do with a range of keys. `range_end` is empty for one key.
  RangePermission = Struct.new(:key, :range_end, :permission)

  # Users and roles: Client#auth. A refusal is an AuthError. A `permission` is :read, :write or :read_write.
  # An etcd that serves both APIs has separate users for each: the client's protocol: chooses.
  class Auth
    include Part

    PERMISSIONS = { read: Constants::READ, write: Constants::WRITE, read_write: Constants::READ_WRITE }.freeze

    REVISION = Result.new(:etcd_future_take_auth_revision) { |revision| Output.number(revision, "Q") }
    PATHS = Result::Pair.new(:etcd_future_take_prefixes, :etcd_strings_free) do |read, write|
      { read: Member.strings(read), write: Member.strings(write) }
    end
    RANGES = Result.new(:etcd_future_take_ranges, :etcd_ranges_free) do |ranges|
      Array.new(Native.etcd_ranges_len(ranges)) do |index|
        RangePermission.new(Output.bytes(:etcd_ranges_key, ranges, index), Output.bytes(:etcd_ranges_range_end, ranges, index),
                            PERMISSIONS.key(Native.etcd_ranges_permission(ranges, index))).freeze
      end
    end
    private_constant :REVISION, :PATHS, :RANGES

    def enable(**limits) = @calls.finish(Result::NOTHING, :etcd_auth_enable_async, **limits)
    def disable(**limits) = @calls.finish(Result::NOTHING, :etcd_auth_disable_async, **limits)
    def enabled?(**limits) = @calls.finish(Result::BOOL, :etcd_auth_status_async, **limits)

    # Rises with each change of users and roles.
    def revision(**limits) = @calls.finish(REVISION, :etcd_auth_revision_async, **limits)

    def users(**limits) = @calls.finish(Result::STRINGS, :etcd_auth_user_list_async, **limits)
    def roles(**limits) = @calls.finish(Result::STRINGS, :etcd_auth_role_list_async, **limits)

    def add_user(user, password, **limits)
      for_user(:etcd_auth_user_add_async, user, Arguments.text("password", password), **limits)
    end

    # A user of v3 who logs in with the common name of a certificate.
    def add_user_without_password(user, **limits) = for_user(:etcd_auth_user_add_without_password_async, user, **limits)

    def change_password(user, password, **limits)
      for_user(:etcd_auth_user_change_password_async, user, Arguments.text("password", password), **limits)
    end

    def remove_user(user, **limits) = for_user(:etcd_auth_user_remove_async, user, **limits)
    def roles_of(user, **limits) = for_user(:etcd_auth_user_get_async, user, result: Result::STRINGS, **limits)
    def grant_roles(user, roles, **limits) = for_user(:etcd_auth_user_grant_async, user, Arguments.strings("roles", roles), **limits)
    def revoke_roles(user, roles, **limits) = for_user(:etcd_auth_user_revoke_async, user, Arguments.strings("roles", roles), **limits)

    def add_role(role, **limits) = for_role(:etcd_auth_role_add_async, role, **limits)
    def remove_role(role, **limits) = for_role(:etcd_auth_role_remove_async, role, **limits)

    # For a key of v3, or with prefix:, from_key: or range_end: for a range. The namespace does not apply.
    def grant_range(role, key, permission, timeout: nil, context: nil, **range)
      for_role(:etcd_auth_role_grant_range_async, role, *keys(key, range), number_of(permission), timeout: timeout, context: context)
    end

    def revoke_range(role, key, timeout: nil, context: nil, **range)
      for_role(:etcd_auth_role_revoke_range_async, role, *keys(key, range), timeout: timeout, context: context)
    end

    # The role's RangePermissions.
    def ranges_of(role, **limits) = for_role(:etcd_auth_role_ranges_async, role, result: RANGES, **limits)

    # For paths of the keys API, such as "/app/*".
    def grant_paths(role, paths, permission, **limits)
      for_role(:etcd_auth_role_grant_kv_async, role, Arguments.strings("paths", paths), number_of(permission), **limits)
    end

    def revoke_paths(role, paths, permission, **limits)
      for_role(:etcd_auth_role_revoke_kv_async, role, Arguments.strings("paths", paths), number_of(permission), **limits)
    end

    # A Hash with the paths to :read and to :write.
    def paths_of(role, **limits) = for_role(:etcd_auth_role_get_async, role, result: PATHS, **limits)

    private

    def for_user(function, user, *arguments, result: Result::NOTHING, **limits)
      @calls.finish(result, function, Arguments.text("user", user), *arguments, **limits)
    end

    def for_role(function, role, *arguments, result: Result::NOTHING, **limits)
      @calls.finish(result, function, Arguments.text("role", role), *arguments, **limits)
    end

    def keys(key, range) = Arguments.sized("key", key) + Arguments.range_end(**range)
    def number_of(permission) = Arguments.choice("permission", permission, PERMISSIONS)
  end
end
