require_relative "cluster"

class KVWatcherTest < V3Test
  def test_a_batch_has_a_whole_revision_and_previous_values
    kv.put("a", "old")
    kv.watch("", prefix: true, prev_kv: true) do |watcher|
      watcher.ready
      revision = kv.transaction { |txn| txn.delete("a").put("b", "new") }.revision
      events = watcher.next(timeout: PATIENCE).map { |event| [event.type, event.key, event.value, event.prev_kv&.value] }
      assert_equal [[:delete, "a", "", "old"], [:put, "b", "new", nil]], events
      assert_operator watcher.revision, :>=, revision
    end
  end

  def test_a_watch_continues_after_an_interrupt
    watcher = kv.watch("a").ready
    assert_raises(Timeout::Error) { Timeout.timeout(0.01) { watcher.next } }
    kv.put("a", "1")
    assert_equal ["1"], watcher.next(timeout: PATIENCE).map(&:value)
  end

  def test_the_end_of_the_block_ends_each
    reader = kv.watch("a") { |watcher| waiting_thread { watcher.to_a } }
    assert_empty(patiently { reader.value })
  end

  def test_each_waits_while_etcd_is_unreachable
    watcher = client(dead_endpoint).kv.watch("a")
    assert_raises(EtcdClient::DeadlineExceeded) { watcher.each(context: EtcdClient::Context.new(timeout: 0.2)) { flunk } }
  end

  def test_a_mirror_yields_each_state
    states = Queue.new
    reader = kv.mirror("m/") do |mirror|
      quiet_thread { mirror.each_state { |state| states << state } }.tap do
        assert_empty(patiently { states.pop })
        revision = kv.put("m/a", "1").revision
        assert_equal({ "m/a" => "1" }, patiently { states.pop })
        assert_operator mirror.wait(:current).revision, :>=, revision
        assert_kind_of Float, mirror.age
        assert_equal 0, mirror.replacements
      end
    end
    assert reader.join(PATIENCE)
  end

  def test_a_current_read_of_a_mirror_has_every_write
    kv.mirror("m/") do |mirror|
      assert_empty mirror.current(timeout: PATIENCE)
      %w[1 2 3].each do |value|
        kv.put("m/a", value)
        assert_equal({ "m/a" => value }, mirror.current(timeout: PATIENCE))
      end
      assert_raises(EtcdClient::Canceled) { mirror.current(context: EtcdClient::Context.new.tap(&:cancel)) }
    end
  end

  def test_a_mirror_without_a_state_is_not_empty
    mirror = client_of(silent_server).kv.mirror("m/")
    assert_raises(EtcdClient::NotReady) { mirror["m/a"] }
    assert_nil mirror.age
  end

  def test_a_mirror_is_closed_while_threads_use_it
    mirror = kv.mirror("m/").wait
    threads = Array.new(4) { waiting_thread { mirror.wait(2**60) } } << quiet_thread { loop { mirror["m/a"] or Thread.pass } }
    2.times { mirror.close }
    threads.each { |thread| assert_raises(EtcdClient::Closed) { thread.join(PATIENCE) } }
  end
end
