require_relative "cluster"

class HookTest < V3Test
  TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".freeze

  def setup
    @ended = []
  end

  def hooked(*endpoints, **settings)
    client(*endpoints, namespace: key, request_timeout: PATIENCE, after_call: ->(call) { @ended << call }, **settings)
  end

  def url_of(server) = "http://127.0.0.1:#{server.addr[1]}"

  def test_both_halves_run_on_the_calling_thread_and_share_their_data
    seen = []
    before = ->(call) { call.data = [Thread.current, call.status] }
    traced = hooked(before_call: before, after_call: ->(call) { seen << [call.operation, *call.data, Thread.current] })
    traced.kv.update("a") { "1" }
    traced.leases.list
    traced.set(key, "1")
    traced.lock("job") { nil }
    operations = %w[kv_stm_get kv_stm_commit lease_list keys_set client_lock lock_release]
    assert_equal operations.map { |name| [name, Thread.current, nil, Thread.current] }, seen
  end

  def test_the_second_half_sees_the_end
    traced = hooked.kv
    traced.put("a", "1")
    error = assert_raises(EtcdClient::ConditionFailed) { traced.put("a", "2", prev_revision: 0) }
    good, bad = @ended
    assert_equal [0, "ETCD_OK", nil, 1], [good.status, good.status_name, good.error, good.attempts]
    assert_includes ENDPOINTS, good.endpoint
    assert_equal [error.status, error.class, "1"], [bad.status, bad.error.class, bad.error.kv.value]
    assert(error.backtrace.any? { |line| line.include?(__FILE__) })
  end

  def test_a_future_ends_its_hook_once_where_its_value_is_taken
    future = hooked(after_call: ->(_) { @ended << Thread.current }).kv.put_async("a", "1")
    eventually { future.ready? }
    assert_empty @ended
    taker = quiet_thread { future.value }
    assert_same taker.value, future.value
    future.free
    assert_equal [taker], @ended
  end

  def test_a_future_that_is_freed_ends_its_hook_with_what_is_known
    ended = hooked.kv.put_async("a", "1")
    eventually { ended.ready? }
    ended.free
    hooked(url_of(silent_server)).kv.put_async("a", "1").free
    assert_equal([["ETCD_OK", NilClass], ["ETCD_ERR_NOT_READY", EtcdClient::NotReady]], @ended.map { [_1.status_name, _1.error.class] })
  end

  def test_a_future_starts_without_a_wait
    future = hooked.kv.put_async("a", "1")
    eventually { kv["a"] == "1" }
    future.free
  end

  def test_a_dropped_future_ends_its_hook_outside_the_finalizer
    mutex = Mutex.new
    traced = hooked(after_call: ->(call) { mutex.synchronize { @ended << call.operation } })
    # On a thread that ends, so that no stack refers to the futures.
    quiet_thread { 5.times { traced.kv.put_async("a", "1") } }.join
    eventually do
      GC.start
      traced.kv["a"]
      @ended.count("kv_put") == 5
    end
  end

  def test_the_traceparent_is_sent_and_an_interrupted_call_ends_its_hook
    server = silent_server
    traced = hooked(url_of(server), protocol: 2, before_call: ->(call) { call.traceparent = TRACEPARENT })
    thread = quiet_thread { traced.get("/a") }
    assert_includes patiently { accept_from(server).gets("\r\n\r\n") }, TRACEPARENT
    thread.raise(IOError)
    assert_raises(IOError) { thread.join }
    assert_equal([["keys_get", false]], @ended.map { |call| [call.operation, call.error.nil?] })
  end

  def test_a_hook_that_fails_is_reported_and_the_write_succeeds
    { "broken" => ->(_) { raise NotImplementedError, "broken" }, "throw" => ->(_) { throw :out } }.each do |word, half|
      traced = hooked(before_call: half, after_call: half)
      assert_output(nil, /before_call.*#{word}.*after_call.*#{word}/m) { assert(catch(:out) { traced.kv.put("a", word) }) }
      assert_equal word, kv["a"]
    end
    assert_output(nil, /traceparent: /) { hooked(before_call: ->(call) { call.traceparent = "1" }).kv.put("a", "") }
    assert_raises(TypeError) { hooked(before_call: :name) }
  end

  def test_a_call_inside_a_hook_has_none
    traced = hooked(after_call: ->(_) { @ended << traced.kv["a"] })
    traced.kv.put("a", "1")
    assert_equal ["1"], @ended
  end

  def test_a_program_compacts_its_heap_and_exits_with_futures_and_a_lock
    source = <<~RUBY
      client = EtcdClient::Client.new(#{ENDPOINTS.dump}, namespace: #{key.dump}, request_timeout: #{PATIENCE},
                                      after_call: ->(call) { puts call.operation })
      GC.verify_compaction_references(toward: :empty) if GC.respond_to?(:verify_compaction_references)
      $kept = client.kv.put_async("a", "1")
      locked = Queue.new
      Thread.new { client.lock("job") { locked.push(true) && sleep } }
      locked.pop
    RUBY
    with_program(source) { |output, process| assert_equal ["client_lock", true], [output.read[/.*/], process.value.success?] }
    assert_empty kv.get("job", prefix: true)
  end
end
