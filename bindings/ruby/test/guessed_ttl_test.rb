require_relative "cluster"

class GuessedTTLTest < V3Test
  def test_a_known_ttl_is_no_guess
    refute_predicate writer.set(key, "lasting").node, :ttl_guessed?
    refute_predicate writer.set(key, "leased", ttl: 3600).node, :ttl_guessed?
  end

  def test_a_guess_is_a_field_of_the_node
    node = node_of_revoked_lease
    assert_predicate node, :ttl_guessed?
    assert_predicate EtcdClient::Node.new(**node.to_h), :ttl_guessed?
  end

  def test_a_get_without_ttls_marks_the_key
    writer.set(key, "leased", ttl: 3600)
    node = client(protocol: :v3).keys.get(key, no_ttls: true).node
    assert_equal [0, true], [node.ttl, node.ttl_guessed?]
  end

  private

  def writer = @writer ||= client(protocol: :v3)

  def node_of_revoked_lease
    before = writer.set(key, "lasting").index
    lease = writer.leases.grant(ttl: 3600)
    writer.kv.put(key, "leased", lease: lease)
    writer.leases.revoke(lease)
    watcher = client(protocol: :v3).watch(key, after_index: before)
    watcher.next(timeout: PATIENCE).node
  end
end
