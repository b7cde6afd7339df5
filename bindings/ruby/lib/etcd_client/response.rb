module EtcdClient
  # The answer to a call about keys, or an event of a watch. `action` is get, set, create, update, delete, compareAndSwap,
  # compareAndDelete, expire or resync; `index` that of etcd's store when it answered; the nodes are nil where there is none.
  # `more_follow` tells of an event that another one with the same modified_index follows, as after a transaction of etcd v3:
  # remember an index to go on after (after_index) where it is false. `resent` says that a set was sent twice, so that the other copy
  # may still be applied.
  Response = Struct.new(:action, :index, :cluster_id, :node, :prev_node, :more_follow, :resent, keyword_init: true) do
    alias_method :more_follow?, :more_follow
    alias_method :resent?, :resent

    # A copy of an etcd_response.
    def self.of(pointer)
      length = Native.place
      block = Output.copy(Native.etcd_response_packed(pointer, length), length)
      raise NoMemoryError, "no memory to copy a response" if block.empty?

      PackedNodes.response(block)
    end
  end
end
