require_relative "cluster"

class TrapTest < V3Test
  # The value of the block, which runs in a signal's handler.
  def in_trap
    outcome = nil
    previous = trap("USR1") do
      outcome = [yield]
    rescue StandardError => e
      outcome = [nil, e]
    end
    Process.kill("USR1", Process.pid)
    sleep 0.001 until outcome
    outcome[1] ? raise(outcome[1]) : outcome.first
  ensure
    trap("USR1", previous)
  end

  def test_each_kind_of_call_works
    [v3, client(namespace: key, request_timeout: PATIENCE, after_call: ->(_) {})].each do |etcd|
      calls = [
        -> { etcd.set(key, "1").node.value }, -> { etcd.kv.transaction { |txn| txn.put("a", "1") } && etcd.kv["a"] },
        -> { etcd.kv.update("a") { "1" } }, -> { etcd.kv.get_async("a").value.value }, -> { etcd.leases.grant(ttl: 5) && "1" },
        -> { etcd.lock("job", value: "1") { etcd.lock_holder("job").value } }, -> { etcd.kv.mirror("a") { |mirror| mirror.wait["a"] } },
        -> { etcd.kv.watch("a", state: true) { |watcher| watcher.next.first.value } }, -> { etcd.leases.list && "1" },
        -> { etcd.describe_settings && "1" }, -> { EtcdClient::Client.open(ENDPOINTS, after_call: ->(_) {}) { "1" } }
      ]
      assert_equal(["1"] * calls.size, calls.map { |call| in_trap(&call) })
    end
  end

  def test_a_future_is_cancelled
    future = client_of(silent_server).kv.get_async("a")
    in_trap { future.cancel }
    assert_raises(EtcdClient::Canceled) { future.value }
  end

  def test_a_mirror_is_read_and_closed_in_the_middle_of_a_read
    %w[a b].each { |name| kv.put("m/#{name}", name) }
    mirror = kv.mirror("m/").wait
    inner = nil
    trace = TracePoint.new(:return, :c_return) do |point|
      inner ||= in_trap { mirror["m/b"].tap { mirror.close } } if point.method_id == :etcd_mirror_value
    end
    assert_equal %w[a b], [trace.enable { mirror["m/a"] }, inner]
    assert_raises(EtcdClient::Closed) { mirror["m/a"] }
  end

  def test_an_object_that_is_closed_in_use_is_freed_afterwards
    handle = EtcdClient.const_get(:Handle).of(:etcd_queue_free, "queue") { EtcdClient::Native.etcd_queue_new }
    handle.use do
      in_trap { handle.free }
      refute_nil handle.contents.pointer
    end
    assert_nil handle.contents.pointer
  end
end
