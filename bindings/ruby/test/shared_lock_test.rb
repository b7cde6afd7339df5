require_relative "cluster"
require_relative "scheduler"

class SharedLockTest < V3Test
  def ways_to_ask(client) = [client, client.session].product(%i[lock try_lock]).map { |owner, name| owner.method(name) }

  def test_readers_hold_together_also_in_one_session
    asks = ways_to_ask(v3)
    readers = asks.each_with_index.map { |ask, number| ask.call("job", value: number.to_s, shared: true, timeout: PATIENCE) }
    assert_equal [[true] * 4, "0"], [readers.map(&:held?), v3.lock_holder("job").value]
    assert_raises(EtcdClient::Locked) { v3.try_lock("job") }
    assert_raises(EtcdClient::Locked) { asks.last.call("job", shared: "false") }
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
