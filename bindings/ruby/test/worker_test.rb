require "tmpdir"
require_relative "cluster"

# What would go wrong if the C functions that run on a Worker ran on the calling thread.
class WorkerTest < V3Test
  class Interruption < StandardError; end

  LOCK = "EtcdClient::Native.etcd_client_lock_with_flags_async".freeze
  IN_FIRST_CALLBACK = "EtcdClient::Native.etcd_call_operation".freeze
  IN_LAST_CALLBACK = "EtcdClient::Native.etcd_call_endpoint".freeze

  def test_an_interrupt_ends_a_call_that_has_no_asynchronous_form
    server = silent_server
    silent = unlimited_client_of(server)
    Dir.mktmpdir do |folder|
      call = quiet_thread { silent.maintenance.snapshot(silent.endpoints.first, "#{folder}/db") }
      patiently { accept_from(server) }
      call.raise(Interruption)
      assert_raises(Interruption) { call.join(PATIENCE) }
    end
  end

  def test_a_trap_at_the_start_of_a_lock_leaves_no_key
    assert_trapped(LOCK => -> { signal_when_locked }) { v3.lock("job", ttl: 600) }
    eventually { !locked? }
  end

  def test_a_trap_at_the_start_of_a_thread_leaves_no_key
    assert_trapped("Thread.new" => -> { signal_when_locked }, LOCK => -> { wait_for_trap }) { v3.lock("job", ttl: 600) }
    eventually { !locked? }
  end

  def test_a_trap_during_the_first_callback_cancels_the_call
    silent = unlimited_client_of(silent_server, after_call: ->(_) {})
    ended = false
    assert_trapped(IN_FIRST_CALLBACK => -> { signal }, IN_LAST_CALLBACK => -> { ended = true }) { silent.kv["a"] }
    assert ended, "the call goes on in the library"
  end

  def test_a_trap_during_the_last_callback_leaves_the_hook_its_status
    statuses = []
    etcd = client(namespace: key, request_timeout: PATIENCE, after_call: ->(call) { statuses << call.status_name })
    future = etcd.kv.put_async("a", "1")
    assert_trapped(IN_LAST_CALLBACK => -> { signal }) { future.value }
    future.free
    assert_equal ["ETCD_OK"], statuses
  end

  private

  def unlimited_client_of(server, **hook) = client("http://127.0.0.1:#{server.addr[1]}", request_timeout: 0, **hook)
  def locked? = kv.get("job/", prefix: true).count.positive?

  # Asserts that a trap ends the block. Each of `actions` runs when its method first returns, on the thread that has called it.
  def assert_trapped(actions, &block)
    previous = trap("USR1") do
      @trapped = true
      raise Interruption
    end
    trace = TracePoint.new(:return, :c_return) do |point|
      actions.delete("#{point.self}.#{point.method_id}")&.call if point.self.is_a?(Module)
    end
    assert_raises(Interruption) { trace.enable(target_thread: nil, &block) }
  ensure
    trap("USR1", previous)
  end

  def signal
    Process.kill("USR1", Process.pid)
    wait_for_trap
  end

  def signal_when_locked
    poll { locked? }
    signal
  end

  # Lets the main thread get as far with its cleanup as it can.
  def wait_for_trap = poll { @trapped && Thread.main.stop? }

  # Like `eventually`, whose Timeout does not work under the gem's mask.
  def poll
    deadline = Time.now + PATIENCE
    sleep 0.001 until yield || (Time.now > deadline && flunk("the condition did not come true"))
  end
end
