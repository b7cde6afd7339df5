module EtcdClient
  # `ttl` is the seconds that are left. Only Leases#get gives `granted_ttl` and `keys`.
  Lease = Struct.new(:id, :ttl, :granted_ttl, :keys)

  # Leases that the program renews itself: Client#leases. A `lease` is a Lease or its id; one that is gone raises LeaseNotFound.
  class Leases
    include Part

    # Without id:, etcd chooses one.
    def grant_async(ttl:, id: 0, **limits) = @calls.start(*granting(ttl, id), **limits)

    # Renews it once.
    def keep_alive_async(lease, **limits) = @calls.start(*renewing(lease), **limits)

    # Ends it, and deletes its keys.
    def revoke_async(lease, **limits) = @calls.start(*revoking(lease), **limits)

    def grant(ttl:, id: 0, **limits) = @calls.finish(*granting(ttl, id), **limits)
    def keep_alive(lease, **limits) = @calls.finish(*renewing(lease), **limits)
    def revoke(lease, **limits) = @calls.finish(*revoking(lease), **limits)

    def get(lease, keys: false, **limits)
      id = Arguments.lease("lease", lease)
      keys = Arguments.on?("keys", keys)
      result = Result.new(:etcd_future_take_lease_info, :etcd_lease_info_free) do |info|
        names = Array.new(Native.etcd_lease_info_key_count(info)) { |index| Output.bytes(:etcd_lease_info_key, info, index) } if keys
        Lease.new(id, Native.etcd_lease_info_ttl_ms(info) / 1000, Native.etcd_lease_info_granted_ttl_ms(info) / 1000, names).freeze
      end
      @calls.finish(result, :etcd_lease_get_async, id, Arguments.flag("keys", keys), **limits)
    end

    # The ids of all leases.
    def list(**limits)
      result = Result.new(:etcd_future_take_leases, :etcd_leases_free) do |ids|
        Array.new(Native.etcd_leases_len(ids)) { |index| Native.etcd_leases_get(ids, index) }
      end
      @calls.finish(result, :etcd_lease_list_async, **limits)
    end

    private

    def granting(ttl, id) = [Result::LEASE, :etcd_lease_grant_async, Arguments.milliseconds("ttl", ttl), Arguments.integer("id", id)]
    def renewing(lease) = [Result::LEASE, :etcd_lease_keep_alive_async, Arguments.lease("lease", lease)]
    def revoking(lease) = [Result::NOTHING, :etcd_lease_revoke_async, Arguments.lease("lease", lease)]
  end
end
