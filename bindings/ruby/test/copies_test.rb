require_relative "cluster"

# A copy shares the state of its original.
class CopiesTest < V3Test
  def test_a_mirror_is_closed_through_its_copy
    mirror = kv.mirror("m/").wait
    mirror.dup.close
    assert_raises(EtcdClient::Closed) { mirror.revision }
    assert_raises(EtcdClient::Closed) { mirror["m/a"] }
  end

  def test_what_is_held_is_closed_through_its_copy
    session = v3.session
    kv.put("held/session", "", lease: session)
    all = [v3.lock("held/lock"), v3.register("held/registration", "").wait, session]
    all.each { |held| held.dup.close }
    assert_empty kv.get("held/", prefix: true)
    all.each { |held| assert_nil held.close }
  end

  def test_a_future_outlives_its_copies_and_shares_its_value
    kv.put("a", "1")
    ended = []
    [v3, client(namespace: key, request_timeout: PATIENCE, after_call: ->(call) { ended << call.operation })].each do |owner|
      future = owner.kv.get_async("a")
      # On a thread that ends, so that no stack refers to the copies.
      quiet_thread { 10.times { future.dup && future.clone } }.join
      GC.start
      owner.kv.put("b", "")
      copy = future.dup
      assert_equal "1", future.value.value
      assert_same future.value, copy.value
    end
    assert_equal %w[kv_put kv_get], ended
  end

  def test_a_watcher_is_stopped_through_its_copy
    [kv.watch("a"), v3.watch(key)].each do |watcher|
      watcher.dup.stop
      assert_raises(EtcdClient::Closed) { watcher.next }
    end
  end

  def test_the_copy_of_an_stm_ends_with_its_block
    copy = kv.transact(&:dup)
    assert_raises(EtcdClient::Closed) { copy["a"] = "1" }
  end
end
