require "tmpdir"
require_relative "cluster"

# What would go wrong if the C functions that run on a Worker ran on the calling thread.
class WorkerTest < V3Test
  class Interruption < StandardError; end

  LOCK = "EtcdClient::Native.etcd_client_lock_with_flags_async".freeze
  CLOSE = "EtcdClient::Native.etcd_registration_close_async".freeze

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

  def test_a_trap_at_the_close_of_a_client_with_a_hook_leaves_no_key
    registration = client(namespace: key, request_timeout: PATIENCE, after_call: ->(_) {}).register("job/a", "1", ttl: 600)
    registration.wait
    assert_trapped(CLOSE => -> { signal }) { registration.close }
    eventually { !locked? }
  end

  private

  def unlimited_client_of(server) = client("http://127.0.0.1:#{server.addr[1]}", request_timeout: 0)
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
