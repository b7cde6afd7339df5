require_relative "cluster"
require_relative "scheduler"

# A hook is ordinary code of its thread, so interrupts reach it and the threads that it starts.
class HookInterruptsTest < V3Test
  def hooked(**hook) = client(namespace: key, request_timeout: PATIENCE, after_call: ->(call) { (@ended ||= []) << call }, **hook)

  def test_an_interrupt_ends_the_hook_and_is_not_its_failure
    [[IOError], [IOError.new], [IOError.new, "copied"], ["text"]].each do |interrupt|
      entered = Queue.new
      traced = hooked(before_call: ->(_) { entered.close && sleep })
      assert_silent do
        thread = quiet_thread { traced.kv["a"] }
        entered.pop
        thread.raise(*interrupt)
        assert_raises(IOError, RuntimeError) { thread.join(PATIENCE) }
      end
    end
    assert_equal 4, @ended.size
  end

  def test_the_timeout_of_the_caller_ends_a_hook_and_that_of_a_hook_does_not_end_the_call
    source = <<~RUBY
      require "timeout"
      get = ->(hook) { EtcdClient::Client.new(#{ENDPOINTS.dump}, request_timeout: #{PATIENCE}, before_call: hook).kv[#{key.dump}] }
      $VERBOSE = nil
      p get.call(->(_) { Timeout.timeout(#{PATIENCE * 2}) {} }), get.call(->(_) { Timeout.timeout(0.01) { sleep } })
      p((Timeout.timeout(0.05) { get.call(->(_) { sleep }) } rescue $!.class))
    RUBY
    with_program(source) { |output, process| assert_equal ["nil\nnil\nTimeout::Error\n", true], [output.read, process.value.success?] }
  end

  def test_a_hook_s_own_timeout_with_a_class_does_not_end_the_call
    slow = -> { Timeout.timeout(0.01, IOError) { sleep } }
    assert_output(nil, /before_call has failed.*IOError/m) { assert_nil hooked(before_call: ->(_) { slow.call }).kv["a"] }
    assert_nil hooked(before_call: ->(_) { assert_raises(IOError, &slow) }).kv["a"]
  end

  def test_an_interrupt_that_a_hook_rescues_arrives_all_the_same
    traced = hooked(before_call: ->(_) { assert_raises(IOError) { Thread.new(Thread.current) { _1.raise(IOError) }.join && sleep } })
    assert_raises(IOError) { traced.kv["a"] }
  end

  def test_the_end_of_a_task_passes_a_hook
    stop = Class.new(Exception) # rubocop:disable Lint/InheritException
    traced = hooked(before_call: ->(_) { raise stop })
    thread = quiet_thread do
      Fiber.set_scheduler(Scheduler.new)
      Fiber.schedule { assert_raises(stop) { traced.kv["a"] } }
    end
    assert thread.join(PATIENCE)
  end

  def test_a_hook_that_fails_like_an_earlier_interrupt_does_not_end_the_call
    failing = false
    traced = hooked(before_call: ->(_) { failing ? raise(IOError) : Thread.current.raise(IOError) })
    assert_raises(IOError) { traced.kv["a"] }
    failing = true
    assert_output(nil, /before_call has failed/) { assert_nil traced.kv["a"] }
  end

  def test_a_program_ends_although_its_hooks_have_started_threads
    source = <<~RUBY
      start = ->(_) { Thread.new { sleep } }
      EtcdClient::Client.open(#{ENDPOINTS.dump}, request_timeout: #{PATIENCE}, before_call: start, after_call: start) { _1.kv["a"] }
    RUBY
    with_program(source) { |output, process| assert_equal ["", true], [output.read, process.value.success?] }
  end
end
