# Interrupts each kind of call at its steps: `ruby test/steps/all.rb`. With ETCD_TEST_ALL_STEPS=1 it takes every step, which needs
# minutes, and otherwise a sample that the seed chooses. It has a process of its own, because the Ledger wraps the C functions.
require "logger"
require "tmpdir"
require_relative "ledger"
require_relative "trial"

# The sweep through the steps, and the checks that hold for every action.
class StepsTest < V3Test
  STRIDE = ENV["ETCD_TEST_ALL_STEPS"] ? 1 : 100
  WAYS = %i[raise twice signal].freeze
  # The most steps between the gem's last look at a result and the caller's assignment.
  LONGEST_GAP = 16

  private

  # Yields a client for each way to interrupt. Afterwards nothing that was made for it may be left.
  def in_each_way(ways = WAYS, **settings, &block)
    @hooked = client(after_call: ->(_) {})
    @leases = v3.leases.list
    ways.each do |how|
      @how = how
      # A signal's handler can come between a C function and the assignment of its result.
      next with_own_client(settings, &block) if how == :signal

      assert_collected(Ledger.watch { with_own_client(settings, &block) })
    end
  end

  def with_own_client(settings, &block)
    EtcdClient::Client.open(ENDPOINTS, namespace: key, request_timeout: PATIENCE, **settings, &block)
  end

  def assert_collected(leaks)
    # Closing a client with a hook frees the dropped futures of all such clients.
    patiently { GC.start || @hooked.close || sleep(0.005) until leaks.call.empty? }
  rescue Timeout::Error
    flunk "#{@how}: not freed exactly once: #{leaks.call}"
  end

  # Runs the action with an interrupt at one step after the other. `before` and the block run around each trial.
  def sweep(action, before: nil, handover: nil)
    step = rand(1..STRIDE)
    loop do
      before&.call
      trial = Trial.new(@how, step, distance: step.even? ? rand(1..3) : rand(1..150), handover: handover)
      trial.run(action)
      @place = "#{@how} at #{trial.place}"
      refute trial.lost?, "#{@place}: the interrupt was lost"
      yield if block_given?
      break assert_operator(trial.gap.to_i, :<=, LONGEST_GAP) unless trial.sent?

      step = trial.last_step + STRIDE
    end
  end

  def assert_nothing_held
    patiently { sleep 0.002 until kv.get("held", prefix: true, count_only: true).count.zero? && (v3.leases.list - @leases).empty? }
    pass
  rescue Timeout::Error
    flunk "#{@place}: a key or a lease has stayed in etcd"
  end
end

require_relative "calls"
require_relative "held"
require_relative "streams"
