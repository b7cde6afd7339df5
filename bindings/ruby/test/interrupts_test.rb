require "logger"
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

  # Whether an interrupt would have to wait here. A new thread inherits the mask, and shows it without harm.
  def masked?
    probe = Thread.new do
      Thread.current.report_on_exception = false
      Thread.current.raise(Interruption)
      true
    rescue Interruption
      false
    end
    probe.value
  end

  def test_no_code_of_the_application_runs_with_interrupts_masked
    seen = Hash.new { |all, name| all[name] = [] }
    note = ->(name) { seen[name] |= [masked?] }
    text = Object.new.tap { |object| object.define_singleton_method(:to_str) { note.call(:argument) && "/a" } }
    logger = Logger.new(nil).tap { |object| object.define_singleton_method(:debug?) { !note.call(:logger) } }
    etcd = client(namespace: key, request_timeout: PATIENCE, logger: logger,
                  before_call: ->(_) { note.call(:before) }, after_call: ->(_) { note.call(:after) })
    etcd.set(key, text)
    etcd.kv.get_async(text).free
    etcd.leases.list
    etcd.lock(text) { note.call(:block) }
    etcd.kv.update(text) { note.call(:block) && nil }
    etcd.kv.mirror(text) { note.call(:block) }
    assert_equal(%i[argument logger before after block].to_h { |name| [name, [false]] }, seen)
  end

  def test_the_mask_of_the_application_holds_during_a_call
    value = nil
    assert_raises(Interruption) do
      Thread.handle_interrupt(Interruption => :never) do
        Thread.current.raise(Interruption)
        value = v3.lock("job") { kv.put("a", "1") && kv["a"] }
      end
    end
    assert_equal "1", value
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
