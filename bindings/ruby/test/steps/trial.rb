require_relative "../scheduler"

# Runs an action once, with an interrupt at one of the steps that Ruby's tracing reports in the gem.
class Trial
  class Interruption < StandardError; end
  class CtrlC < Interrupt; end

  EVENTS = %i[line call return b_call b_return c_call c_return].freeze
  # Ruby reports these while it sets up an exception, where it delivers no interrupt.
  RAISING = %i[backtrace set_backtrace].freeze
  GEM = File.expand_path("../../lib", __dir__)

  # The step at which the interrupt was delivered, and where it was sent.
  attr_reader :last_step, :place
  # The number of steps since the method `handover` has returned, if no interrupt was sent before that.
  attr_reader :gap

  # `how` is one of these:
  # - :raise is Thread#raise, which waits for the end of a mask;
  # - :fiber is the same under a fiber scheduler;
  # - :twice is that, and then Thread#kill after `distance` more steps;
  # - :signal is a signal's handler, which raises on the main thread whatever the mask.
  def initialize(how, step, distance:, handover:)
    @how = how
    @step = step
    @distance = distance
    @handover = handover
    @steps = 0
  end

  def sent? = !@place.nil?
  def lost? = sent? && (@killed ? @survived : !@raised)

  def run(action)
    return attempt(action) if @how == :signal

    thread = Thread.new do
      Fiber.set_scheduler(Scheduler.new) if @how == :fiber
      @how == :fiber ? Fiber.schedule { attempt(action) } : attempt(action)
      @survived = true
    end
    thread.join(V3Test::PATIENCE) or raise "the action hangs after an interrupt at #{@place}"
  end

  private

  def attempt(action)
    trace = TracePoint.new(*EVENTS) { |point| step(point) if Thread.current == @thread && in_gem?(point) }
    @thread = Thread.current
    trace.enable { action.call }
  rescue Interruption, CtrlC
    @raised = true
  end

  # The Ledger stands between the gem and C, so its return is that of a C function.
  def in_gem?(point)
    ours = point.path&.start_with?(GEM) || (point.event == :return && point.defined_class == Ledger)
    ours && !RAISING.include?(point.method_id)
  end

  # No interrupt is delivered in a finalizer.
  def finalizer? = caller_locations.any? { |frame| frame.label.end_with?("finalizer") }

  def step(point)
    @steps += 1
    return after_first if sent?

    @gap ||= 0 if handover?(point)
    return @gap += 1 if @gap

    send_first(point) unless @steps < @step || finalizer?
  end

  def handover?(point) = point.method_id == @handover && %i[return c_return].include?(point.event)

  def send_first(point)
    @last_step = @steps
    @place = "step #{@steps}, #{point.event} #{point.method_id} in #{File.basename(point.path)}:#{point.lineno}"
    @how == :signal ? raise(CtrlC) : @thread.raise(Interruption)
  end

  def after_first
    # All steps under one mask give the same result.
    return @last_step = @steps if !@killed && Thread.pending_interrupt?
    return unless @how == :twice && !@killed && @steps >= @last_step + @distance && !finalizer?

    @killed = true
    @place += ", and a kill #{@distance} steps later"
    # From another thread, because a thread that kills itself does not wait for the end of a mask.
    Thread.new { @thread.kill }.join
  end
end
