require_relative "cluster"

class InterruptsTest < V3Test
  class Interruption < StandardError; end

  # Runs the block with an interrupt at its nth call of a C method. Returns whether the block had that many.
  def interrupted_at(step, &block)
    steps = 0
    thread = Thread.current
    trace = TracePoint.new(:c_call) { thread.raise(Interruption) if Thread.current == thread && (steps += 1) == step }
    trace.enable(&block)
    assert_operator steps, :<, step, "the interrupt at step #{step} was lost"
    false
  rescue Interruption
    true
  end

  # Thread#kill, Timeout and Ctrl-C arrive in the same way. Fiddle swallows them while it converts a pointer.
  def test_no_interrupt_is_lost_in_a_call_of_the_library
    mirror = kv.mirror("m/").wait
    context = EtcdClient::Context.new
    [-> { context.ended? }, -> { mirror["m/a"] }, -> { mirror.get("m/a") }].each do |call|
      assert_operator (1..).find { |step| !interrupted_at(step) { call.call } }, :>, 1
    end
  end

  def test_an_interrupt_ends_a_get_and_cancels_it
    server = silent_server
    silent = client("http://127.0.0.1:#{server.addr[1]}", request_timeout: 0)
    call = quiet_thread { silent.kv["a"] }
    patiently { accept_from(server) }
    call.raise(Interruption)
    assert_raises(Interruption) { call.join(PATIENCE) }
    eventually { silent.metrics.match?(/failed_calls_total 1$/) }
  end
end
