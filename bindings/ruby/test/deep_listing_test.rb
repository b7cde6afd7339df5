require "objspace"
require "pp" # rubocop:disable Lint/RedundantRequireStatement -- pretty_inspect needs it
require_relative "cluster"

class DeepListingTest < V3Test
  LEVELS = 4095
  Plain = Struct.new(*EtcdClient::Node.members, keyword_init: true)

  # A listing of one key, from a server of this test: etcd's own has 16 MB, because each level repeats the whole path.
  def listing(value)
    leaf = %({"key":"/k","value":#{value.to_json},"ttl":5,"expiration":"2030-01-02T03:04:05Z","modifiedIndex":7})
    served(%({"action":"get","node":#{'{"key":"/d","dir":true,"nodes":[' * LEVELS}#{leaf}#{']}' * LEVELS}}))
  end

  def served(body)
    server = silent_server
    quiet_thread do
      connection = accept_from(server)
      connection.gets("\r\n\r\n")
      connection.write("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nX-Etcd-Index: 7\r\n")
      connection.write("Content-Length: #{body.bytesize}\r\n\r\n", body)
    end
    client("http://127.0.0.1:#{server.addr[1]}", protocol: 2, request_timeout: PATIENCE).get("/", recursive: true)
  end

  def test_the_deepest_listing_is_read_compared_and_shown_in_a_fiber
    value = "é \"]}, \\"
    first, same, other = [value, value, "other"].map { |text| Fiber.new { listing(text) }.resume }
    Fiber.new do
      nodes = first.node.walk.to_a
      assert_equal [LEVELS + 1, value, 5, 2030], [nodes.size, nodes.last.value, nodes.last.ttl, nodes.last.expiration.year]
      assert(nodes.all? { |node| node.frozen? && node.nodes.frozen? })
      assert_equal [true, false, 2], [first == same, first == other, [first, same, other].uniq.size]
      [first.inspect, first.node.to_s, first.pretty_inspect].each { |text| assert_includes text, value.inspect }
    end.resume
  end

  def test_many_directories_take_memory_in_proportion
    directory = { key: "/d", dir: true, nodes: [{ key: "/d/k", value: "v" }] * 20 }
    body = { action: "get", node: { dir: true, nodes: [directory] * 500 } }.to_json
    GC.start
    before = ObjectSpace.memsize_of_all(Array)
    top = served(body).node
    GC.start
    assert_operator ObjectSpace.memsize_of_all(Array) - before, :<, 2_000_000
    assert_equal 500, top.nodes.size
  end

  def test_a_node_is_walked_in_order_and_shown_as_a_struct
    %w[a/x a/y b].each { |name| v3.set("#{key}/#{name}", "1") }
    top = v3.get(key, recursive: true, sort: true).node
    assert_equal(["", "/a", "/a/x", "/a/y", "/b"], top.walk.map { |node| node.key.delete_prefix(key) })
    plain = ->(node) { Plain.new(**node.to_h, nodes: node.nodes.map(&plain)) }
    assert_equal plain.call(top).inspect.gsub(Plain.name, "EtcdClient::Node"), top.inspect
    refute_equal top, EtcdClient::Node.new(**top.to_h, nodes: top.nodes.reverse)
  end

  def test_the_deepest_transaction_is_built_in_a_fiber
    nest = ->(txn, levels) { levels.zero? ? txn.put("a", "1", prev_kv: true) : txn.transaction { |inner| nest.call(inner, levels - 1) } }
    transaction = nest.call(EtcdClient::Transaction.new, 126)
    assert_predicate Fiber.new { kv.commit(transaction) }.resume, :succeeded?
  end
end
