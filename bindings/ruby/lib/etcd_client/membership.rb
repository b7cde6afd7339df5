module EtcdClient
  # The methods of Client that change the cluster's members. An `id` is that of a Member. A refusal is a MembersError.
  module Membership
    # Returns the new Member, with one peer URL or an Array of them. A learner does not vote until it is promoted.
    # After Code::UNHEALTHY_CLUSTER nothing was changed: try again in a few seconds.
    def add_member(peer_url, learner: false, **limits)
      learner = Arguments.on?("learner", learner)
      call = if peer_url.is_a?(Array)
               [:etcd_members_add_with_urls, Arguments.strings("peer_url", peer_url), Arguments.flag("learner", learner)]
             else
               [learner ? :etcd_members_add_learner : :etcd_members_add, Arguments.text("peer_url", peer_url)]
             end
      @calls.run(*call, **limits) { |place| Output.take(place, :etcd_members_free) { |members| Member.list(members).first } }
    end

    def promote_member(id, **limits)
      @calls.run(:etcd_members_promote, Arguments.text("id", id), **limits)
    end

    def update_member(id, peer_urls, **limits)
      @calls.run(:etcd_members_update, Arguments.text("id", id), Arguments.strings("peer_urls", peer_urls), **limits)
    end

    def remove_member(id, **limits)
      @calls.run(:etcd_members_remove, Arguments.text("id", id), **limits)
    end
  end
end
