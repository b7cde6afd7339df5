require "json"
require "time"

module EtcdClient
  # A key or a directory. `value` is any text, NUL too, and empty for a directory and after a delete; where it is not UTF-8, which
  # etcd v3 can hold, it has the same bytes all the same, and `value.valid_encoding?` is false. `ttl` the seconds that are
  # left, 0 for none; `expiration` by the server's clock, or nil; `modified_index` what prev_index compares with.
  Node = Struct.new(:key, :value, :directory, :created_index, :modified_index, :ttl, :expiration, :nodes, keyword_init: true) do
    alias_method :directory?, :directory

    def self.of(document)
      new(
        key: text(document, "key"), value: text(document, "value"), directory: document.fetch("dir", false),
        created_index: document.fetch("createdIndex", 0), modified_index: document.fetch("modifiedIndex", 0),
        ttl: document.fetch("ttl", 0), expiration: document["expiration"]&.then { |time| Time.iso8601(time) },
        nodes: (document["nodes"] || []).map { |child| of(child) }.freeze
      ).freeze
    end

    # JSON has the bytes of what is no text under another name.
    def self.text(document, name)
      binary = document["#{name}Base64"]
      binary ? binary.unpack1("m").force_encoding(Encoding::UTF_8) : document.fetch(name, "")
    end
    private_class_method :text
  end

  # The answer to a call about keys, or an event of a watch. `action` is get, set, create, update, delete, compareAndSwap,
  # compareAndDelete, expire or resync; `index` that of etcd's store when it answered; the nodes are nil where there is none.
  # `more_follow` tells of an event that another one with the same modified_index follows, as after a transaction of etcd v3:
  # remember an index to go on after (after_index) where it is false. `resent` says that a set was sent twice, so that the other copy
  # may still be applied.
  Response = Struct.new(:action, :index, :cluster_id, :node, :prev_node, :more_follow, :resent, keyword_init: true) do
    alias_method :more_follow?, :more_follow
    alias_method :resent?, :resent

    # A copy of an etcd_response, which is freed. It is read as JSON, because calls of C are slow here.
    def self.take(pointer)
      document = JSON.parse(Native.etcd_response_json(pointer, nil), max_nesting: false)
      new(
        action: document.fetch("action"), index: document.fetch("index", 0), cluster_id: document.fetch("clusterID", ""),
        node: document["node"]&.then { |node| Node.of(node) }, prev_node: document["prevNode"]&.then { |node| Node.of(node) },
        more_follow: document.fetch("moreFollow", false), resent: Native.etcd_response_was_resent(pointer)
      ).freeze
    ensure
      Native.etcd_response_free(pointer)
    end
  end
end
