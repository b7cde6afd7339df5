module EtcdClient
  # A member of the cluster; its name is empty until it has started for the first time.
  Member = Struct.new(:id, :name, :peer_urls, :client_urls, :learner, keyword_init: true) do
    alias_method :learner?, :learner

    # Copies of an etcd_members.
    def self.list(pointer)
      Array.new(Native.etcd_members_len(pointer)) do |index|
        member = Native.etcd_members_get(pointer, index)
        new(
          id: Native.etcd_member_id(member), name: Native.etcd_member_name(member), learner: Native.etcd_member_is_learner(member),
          peer_urls: strings(Native.etcd_member_peer_urls(member)), client_urls: strings(Native.etcd_member_client_urls(member))
        ).freeze
      end
    end

    def self.strings(pointer)
      Array.new(Native.etcd_strings_len(pointer)) { |index| Native.etcd_strings_get(pointer, index) }.freeze
    end
  end

  # The versions of a server and of its cluster.
  ServerVersion = Struct.new(:server, :cluster) do
    def self.of(pointer)
      new(Native.etcd_server_version_server(pointer), Native.etcd_server_version_cluster(pointer)).freeze
    end
  end
end
