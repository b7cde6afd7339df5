require_relative "cluster"

class GuessedTTLTest < V3Test
  def test_a_known_ttl_is_no_guess
    refute_predicate writer.set(key, "lasting").node, :ttl_guessed?
    refute_predicate writer.set(key, "leased", ttl: 3600).node, :ttl_guessed?
  end

  def test_a_guess_and_its_copies_are_marked
    node = node_of_revoked_lease
    assert_predicate node, :ttl_guessed?
    assert_predicate node.dup, :ttl_guessed?
    assert_predicate Marshal.load(Marshal.dump(node)), :ttl_guessed?
  end

  def test_the_mark_is_no_member
    node = node_of_revoked_lease
    fields = [key, "leased", false, node.created_index, node.modified_index, node.ttl, node.expiration, []]
    assert_equal fields, node.to_a
    assert_equal fields, node.deconstruct

    unmarked = EtcdClient::Node.new(**node.to_h)
    refute_predicate unmarked, :ttl_guessed?
    assert_equal unmarked, node
    assert_equal unmarked.hash, node.hash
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
