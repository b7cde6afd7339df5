module EtcdClient
  # The answer to a call about keys, or an event of a watch. `action` is get, set, create, update, delete, compareAndSwap,
  # compareAndDelete, expire or resync; `index` that of etcd's store when it answered; the nodes are nil where there is none.
  # `more_follow` tells of an event that another one with the same modified_index follows, as after a transaction of etcd v3:
  # remember an index to go on after (after_index) where it is false. `resent` says that a set was sent twice, so that the other copy
  # may still be applied.
  Response = Struct.new(:action, :index, :cluster_id, :node, :prev_node, :more_follow, :resent, keyword_init: true) do
    alias_method :more_follow?, :more_follow
    alias_method :resent?, :resent

    # A copy of an etcd_response. It is read as JSON, because calls of C are slow here.
    def self.of(pointer)
      document = DeepJSON.parse(Native.etcd_response_json(pointer, nil))
      new(
        action: document.fetch("action"), index: document.fetch("index", 0), cluster_id: document.fetch("clusterID", ""),
        node: document["node"]&.then { |node| Node.of(node) }, prev_node: document["prevNode"]&.then { |node| Node.of(node) },
        more_follow: document.fetch("moreFollow", false), resent: Native.etcd_response_was_resent(pointer)
      ).freeze
    end
  end
end
