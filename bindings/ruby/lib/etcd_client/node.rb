module EtcdClient
  # A key or a directory. `value` is any text, NUL too, and empty for a directory and after a delete; where it is not UTF-8, which
  # etcd v3 can hold, it has the same bytes all the same, and `value.valid_encoding?` is false. `ttl` the seconds that are
  # left, 0 for none; `expiration` by the server's clock, or nil; `modified_index` what prev_index compares with.
  Node = Struct.new(:key, :value, :directory, :created_index, :modified_index, :ttl, :expiration, :ttl_guessed, :nodes,
                    keyword_init: true)

  # A listing can have 4,095 levels, which is more than the stack of a fiber. So nothing here recurses, as Struct's methods would.
  class Node
    # `pp` recurses too, and indents further than anyone can read.
    PRETTY_LEVELS = 32
    private_constant :PRETTY_LEVELS

    alias directory? directory

    # Whether `ttl` and `expiration` are a guess. That happens only over v3: in an event, the response to a write or a local get, or if
    # the key's lease has just gone. The node then has the whole TTL of its write, or none if the client has never heard that.
    # Do not write such a TTL back, or plan a renewal by it, but read the key again.
    alias ttl_guessed? ttl_guessed

    # Yields this node and all below it, each directory before its contents.
    def walk
      return to_enum(:walk) unless block_given?

      waiting = [self]
      while (node = waiting.pop)
        yield node
        waiting.concat(node.children.reverse)
      end
      self
    end

    def ==(other) = other.instance_of?(self.class) && rows == other.rows
    def eql?(other) = other.instance_of?(self.class) && rows.eql?(other.rows)
    def hash = rows.hash

    def inspect
      text = +""
      waiting = [self]
      while (part = waiting.pop)
        part.is_a?(Node) ? waiting.concat(part.inspect_parts.reverse) : text << part
      end
      text
    end
    alias to_s inspect

    def pretty_print(printer)
      level = [self]
      PRETTY_LEVELS.times { level = level.flat_map { |node| node.children } } # rubocop:disable Style/SymbolProc -- it is protected
      level.empty? ? super : printer.text(inspect)
    end

    protected

    # A Node that a program has made can have anything in `nodes`.
    def children = nodes.is_a?(Array) && nodes.all?(Node) ? nodes : []

    # The tree as a flat list: the fields of each node, with the number of its children in their place.
    def rows = walk.map { |node| node.children.empty? ? node.to_a : [*node.to_a[...-1], node.children.size] }

    # Texts, and the children between them.
    def inspect_parts
      opening = "#<struct #{self.class} #{to_h.except(:nodes).map { |name, field| "#{name}=#{field.inspect}" }.join(', ')}, nodes="
      return ["#{opening}#{nodes.inspect}>"] if children.empty?

      ["#{opening}[", *children.flat_map { |child| [", ", child] }.drop(1), "]>"]
    end
  end
end
