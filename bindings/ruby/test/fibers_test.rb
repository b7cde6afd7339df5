require_relative "cluster"
require_relative "scheduler"

# In each test only another fiber of the same thread ends the wait, so a wait that stops the thread never ends.
class FibersTest < V3Test
  class Stop < StandardError; end

  def scheduled
    thread = quiet_thread do
      Fiber.set_scheduler(Scheduler.new)
      yield
    end
    thread.join(PATIENCE) or flunk "the fibers did not end"
  end

  # Each takes a context, and waits until that ends.
  def waits
    silent = client_of(silent_server)
    hooked = client("http://127.0.0.1:#{silent_server.addr[1]}", after_call: ->(_) {})
    v3.lock("job")
    {
      get: ->(context) { silent.kv.get("a", context: context) },
      hooked: ->(context) { hooked.kv.get("a", context: context) },
      future: ->(context) { silent.kv.get_async("a", context: context).value },
      keys: ->(context) { silent.keys.get("/a", context: context) },
      leases: ->(context) { silent.leases.list(context: context) },
      transact: ->(context) { silent.kv.update("a", context: context) { "1" } },
      scan: ->(context) { silent.kv.scan("a", prefix: true, context: context) { nil } },
      lock: ->(context) { v3.lock("job", context: context) },
      watcher: ->(context) { kv.watch("a") { |watcher| watcher.next(context: context) } },
      keys_watcher: ->(context) { v3.watch(key).next(context: context) },
      mirror: ->(context) { kv.mirror("m/") { |mirror| mirror.wait(2**60, context: context) } },
      reachability: ->(context) { v3.each_reachability(context: context) { nil } },
      context: ->(context) { context.wait and raise context.error }
    }
  end

  # Starts every wait in a fiber, yields the fibers and their context, and returns what each has raised.
  def ends_of_waits
    all = waits
    ends = {}
    context = EtcdClient::Context.new
    scheduled do
      fibers = all.map { |name, wait| Fiber.schedule { ends[name] = assert_raises(StandardError) { wait.call(context) }.class } }
      Fiber.schedule { yield fibers, context }
    end
    assert_equal all.keys.sort, ends.keys.sort
    ends.values.uniq
  end

  def test_other_fibers_run_during_every_wait
    assert_equal([EtcdClient::Canceled], ends_of_waits { |_, context| context.cancel })
  end

  def test_a_fiber_can_be_stopped_in_every_wait
    assert_equal([Stop], ends_of_waits { |fibers| fibers.each { |fiber| fiber.raise(Stop) } })
    eventually { kv.get("job/", prefix: true).count == 1 }
  end

  def test_a_fiber_that_is_stopped_ends_its_hook
    ended = []
    hooked = client("http://127.0.0.1:#{silent_server.addr[1]}", request_timeout: 0, after_call: ->(call) { ended << call.operation })
    future = hooked.kv.put_async("a", "1")
    scheduled { Fiber.schedule { assert_raises(Stop) { future.value } }.raise(Stop) }
    future.free
    assert_equal ["kv_put"], ended
  end

  def test_fibers_take_turns_with_a_lock
    scheduled { 3.times { Fiber.schedule { v3.lock("job") { |lock| kv.put("n", kv["n"].to_i.succ.to_s, lock: lock) } } } }
    assert_equal "3", kv["n"]
  end

  def test_many_fibers_wait_for_futures_without_a_thread_each
    silent = client_of(silent_server)
    futures = Array.new(50) { silent.kv.get_async("a") }
    ends = []
    before = Thread.list
    scheduled do
      (futures * 2).each { |future| Fiber.schedule { ends << assert_raises(EtcdClient::Canceled) { future.value } } }
      assert_operator (Thread.list - before).size, :<=, 3
      futures.each(&:cancel)
    end
    assert_equal 100, ends.size
  end

  def test_the_wait_for_a_client_to_close_is_on_another_thread
    threads = []
    trace = TracePoint.new(:call, :c_call) { |point| threads << Thread.current if point.method_id == :etcd_client_close }
    trace.enable
    fibers = scheduled { Fiber.schedule { v3.close } }
    assert_equal [true, 1], [v3.closed?, threads.size]
    refute_includes threads, fibers
  ensure
    trace.disable
  end

  def test_a_fiber_that_is_stopped_loses_no_event
    watcher = v3.watch(key, after_index: v3.set(key, "begin").index)
    witness = v3.watch(key, after_index: v3.get(key).index)
    scheduled do
      fiber = Fiber.schedule { assert_raises(Stop) { watcher.next } }
      # No fiber runs meanwhile, so the event arrives before the fiber is stopped.
      v3.set(key, "1")
      witness.next
      fiber.raise(Stop)
    end
    assert_equal "1", watcher.next(timeout: PATIENCE).node.value
  end
end
