module EtcdClient
  # The methods of Client that change the cluster's members. An `id` is that of a Member. A refusal is a MembersError.
  module Membership
    # Returns the new Member, with one peer URL or an Array of them. A learner does not vote until it is promoted.
    # After Code::UNHEALTHY_CLUSTER nothing was changed: try again in a few seconds.
    def add_member(peer_url, learner: false, **limits)
      learner = Arguments.on?("learner", learner)
      call = if peer_url.is_a?(Array)
               [:etcd_members_add_with_urls_async, Arguments.strings("peer_url", peer_url), Arguments.flag("learner", learner)]
             else
               [learner ? :etcd_members_add_learner_async : :etcd_members_add_async, Arguments.text("peer_url", peer_url)]
             end
      @calls.finish(Result::MEMBERS, *call, **limits).first
    end

    def promote_member(id, **limits)
      @calls.finish(Result::NOTHING, :etcd_members_promote_async, Arguments.text("id", id), **limits)
    end

    def update_member(id, peer_urls, **limits)
      @calls.finish(Result::NOTHING, :etcd_members_update_async, Arguments.text("id", id), Arguments.strings("peer_urls", peer_urls), **limits)
    end

    def remove_member(id, **limits)
      @calls.finish(Result::NOTHING, :etcd_members_remove_async, Arguments.text("id", id), **limits)
    end
  end
end
