require_relative "cluster"
require_relative "scheduler"

class SharedLockTest < V3Test
  def until_queued(count) = eventually { kv.get("job/", prefix: true).count == count }
  def ways_to_ask(client) = [client, client.session].product(%i[lock try_lock]).map { |owner, name| owner.method(name) }

  def test_readers_hold_together_also_in_one_session
    asks = ways_to_ask(v3)
    readers = asks.each_with_index.map { |ask, number| ask.call("job", value: number.to_s, shared: true, timeout: PATIENCE) }
    assert_equal [[true] * 4, "0"], [readers.map(&:held?), v3.lock_holder("job").value]
    assert_raises(EtcdClient::Locked) { v3.try_lock("job") }
    assert_raises(EtcdClient::Locked) { asks.last.call("job", shared: "false") }
  end

  def test_a_writer_waits_for_readers_and_holds_back_a_later_one
    readers = Array.new(2) { v3.lock("job", shared: true, timeout: PATIENCE) }
    writer = quiet_thread { v3.lock("job", value: "writer", timeout: PATIENCE) }
    until_queued(3)
    [v3, v3.session].each do |owner|
      assert_equal "writer", assert_raises(EtcdClient::Locked) { owner.try_lock("job", shared: true) }.kv.value
    end
    later = quiet_thread { v3.lock("job", shared: true, timeout: PATIENCE, &:held?) }
    until_queued(4)
    readers.each do |reader|
      assert_predicate writer, :alive?
      reader.release
    end
    assert_equal [true, true], [writer.value.held?, later.alive?]
    writer.value.release
    assert later.value
  end

  def test_the_writes_of_each_reader_are_fenced
    kept, lost = Array.new(2) { v3.try_lock("job", shared: true) }
    kv.put("a", "1", lock: lost)
    kv.delete(lost.key)
    assert lost.context.wait(timeout: PATIENCE)
    assert_raises(EtcdClient::LeaseLost) { kv.put("a", "2", lock: lost) }
    assert_equal "1", kv.put("a", "3", lock: kept, prev_kv: true).value
  end

  def test_fibers_read_together
    session = v3.session
    meeting = Queue.new
    thread = quiet_thread do
      Fiber.set_scheduler(Scheduler.new)
      Fiber.schedule { session.lock("job", shared: true) { meeting.pop } }
      Fiber.schedule { read_second(session) { meeting << :met } }
    end
    assert thread.join(PATIENCE), "one reader has waited for the other"
  end

  def test_the_hook_names_readers_as_it_names_writers
    [false, true].each do |shared|
      seen = []
      hooked = client(namespace: key, request_timeout: PATIENCE, after_call: ->(call) { seen << call.operation })
      ways_to_ask(hooked).each { |ask| ask.call("job", shared: shared) { nil } }
      assert_equal %w[client_lock client_try_lock lock_acquire lock_try], seen - %w[session_new lock_release]
    end
  end

  private

  # The other reader goes first, so that it holds the lock when this one asks.
  def read_second(session, &block)
    sleep 0.005 until v3.lock_holder("job")
    session.lock("job", shared: true, &block)
  end
end
