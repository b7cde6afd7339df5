module EtcdClient
  # Reads the packed block of a response of the keys API, which the header describes at etcd_response_packed.
  # It calls setters, because a constructor with keywords would take twice as long.
  module PackedNodes
    HEADER = "q2Qq5".freeze
    HEADER_SIZE = 64
    SKIP_HEADER = "@#{HEADER_SIZE}".freeze
    ROW = "q2Q2q6".freeze
    ROW_NUMBERS = 10
    ROW_SIZE = 80
    ABSENT = -1
    NO_CHILDREN = [].freeze

    DIRECTORY = 1
    EXPIRATION = 2
    TTL_GUESSED = 4

    # rubocop:disable Metrics/AbcSize, Metrics/MethodLength -- each is a list of fields
    class << self
      def response(block)
        action_size, id_size, index, more_follow, resent, count, node_at, prev_node_at = block.unpack(HEADER)
        offset = HEADER_SIZE + (count * ROW_SIZE)
        nodes = nodes(block, count, offset + action_size + id_size)
        response = Response.allocate
        response.action = block.byteslice(offset, action_size)
        response.index = index
        response.cluster_id = block.byteslice(offset + action_size, id_size)
        response.node = nodes[node_at] unless node_at == ABSENT
        response.prev_node = nodes[prev_node_at] unless prev_node_at == ABSENT
        response.more_follow = more_follow != 0
        response.resent = resent != 0
        response.freeze
      end

      private

      # Children come first, so no depth needs recursion. `offset` is that of the first key.
      def nodes(block, count, offset)
        numbers = block.unpack(SKIP_HEADER + (ROW * count))
        nodes = []
        at = 0
        while at < numbers.size
          flags = numbers[at + 4]
          node = Node.allocate
          node.key = block.byteslice(offset, numbers[at])
          offset += numbers[at]
          node.value = block.byteslice(offset, numbers[at + 1])
          offset += numbers[at + 1]
          node.created_index = numbers[at + 2]
          node.modified_index = numbers[at + 3]
          node.directory = flags & DIRECTORY != 0
          node.ttl_guessed = flags & TTL_GUESSED != 0
          node.ttl = numbers[at + 5]
          node.expiration = Time.at(numbers[at + 6], numbers[at + 7], :nanosecond).utc if flags & EXPIRATION != 0
          node.nodes = numbers[at + 9].zero? ? NO_CHILDREN : children(nodes, numbers[at + 8], numbers[at + 9])
          nodes << node.freeze
          at += ROW_NUMBERS
        end
        nodes
      end

      # A slice would share the array, which the next node then copies whole.
      def children(nodes, first, count) = nodes.values_at(first...(first + count)).freeze
    end
    # rubocop:enable Metrics/AbcSize, Metrics/MethodLength
  end
  private_constant :PackedNodes
end
