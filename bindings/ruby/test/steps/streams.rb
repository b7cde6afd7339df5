class StreamStepsTest < StepsTest
  # Each trial has one new event, which the interrupted `next` or the one after it must bring.
  def assert_nothing_skipped(open, write, read)
    watcher = open.call
    number = 0
    event = nil
    before = -> { (event = nil) || write.call((number += 1).to_s) }
    sweep(-> { event = watcher.next }, before: before, handover: :shift) do
      assert_equal number.to_s, read.call(event || watcher.next(timeout: PATIENCE)), @place
    rescue EtcdClient::Closed => e
      assert_equal [:signal, true], [@how, e.message.include?("signal's handler")], @place
      assert_raises(EtcdClient::Closed) { watcher.each { flunk } }
      watcher = open.call
    end
  end

  def test_a_watcher_skips_nothing
    in_each_way([*WAYS, :fiber]) do |client|
      assert_nothing_skipped(-> { client.kv.watch("a").ready }, ->(value) { kv.put("a", value) }, ->(batch) { batch.map(&:value).join })
    end
  end

  def test_a_watcher_of_the_keys_api_skips_nothing
    in_each_way([*WAYS, :fiber]) do |client|
      open = -> { client.watch(key, after_index: v3.set(key, "begin").index) }
      assert_nothing_skipped(open, ->(value) { v3.set(key, value) }, ->(event) { event.node.value })
    end
  end

  def test_the_revision_of_a_watcher_is_before_what_it_has_not_delivered
    in_each_way([:raise]) do |client|
      watcher = client.kv.watch("a").ready
      batch = revision = nil
      sweep(-> { batch = watcher.next }, before: -> { (batch = nil) || (revision = kv.put("a", "").revision) }, handover: :shift) do
        assert_operator watcher.revision, :<, revision, @place unless batch
        batch || watcher.next(timeout: PATIENCE)
      end
    end
  end

  def test_the_block_of_a_watcher
    in_each_way do |client|
      watcher = nil
      sweep(-> { client.kv.watch("a") { |made| (watcher = made).ready } }) do
        assert_raises(EtcdClient::Closed, @place) { watcher.next(timeout: PATIENCE) } if watcher
      end
    end
  end

  def test_the_block_of_a_mirror
    in_each_way do |client|
      mirror = nil
      sweep(-> { client.kv.mirror("m/") { |made| (mirror = made).each_state.first } }) do
        assert_raises(EtcdClient::Closed, @place) { mirror["m/a"] } if mirror
      end
    end
  end

  def test_the_reads_of_a_mirror
    kv.put("m/a", "1")
    in_each_way do |client|
      mirror = client.kv.mirror("m/").wait
      sweep(-> { [mirror["m/a"], mirror.to_h, mirror.age, mirror.wait(:current)] }) { assert_equal "1", mirror["m/a"], @place }
    end
  end
end
