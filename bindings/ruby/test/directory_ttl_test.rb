require_relative "cluster"

class DirectoryTTLTest < V3Test
  HOUR = 3600

  def test_a_directory_expires_with_its_keys
    keys = client(protocol: :v3)
    assert_in_delta HOUR, keys.set(key, directory: true, ttl: HOUR).node.ttl, PATIENCE
    child = keys.set("#{key}/child", "plain").node
    assert_nil child.expiration
    assert_in_delta HOUR, keys.set(key, prev_exist: true, refresh: true, ttl: HOUR).node.ttl, PATIENCE

    shortened = keys.set(key, prev_exist: true, refresh: true, ttl: 1)
    event = keys.watch(key, recursive: true, after_index: shortened.index).next(timeout: PATIENCE)
    assert_equal ["expire", key], [event.action.to_s, event.node.key]
    assert_raises(EtcdClient::KeyNotFound) { keys.get(child.key) }
  end
end
