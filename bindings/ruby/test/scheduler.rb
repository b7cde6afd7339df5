require "fiber" unless Fiber.respond_to?(:current)

# A small fiber scheduler, for waits on queues, mutexes, threads and time.
class Scheduler
  def initialize
    @waiting = {}
    @woken = Queue.new
    @reader, @writer = IO.pipe
  end

  def fiber(&block) = Fiber.new(blocking: false, &block).tap(&:resume)
  def kernel_sleep(seconds = nil) = block(:sleep, seconds)
  def io_wait(*) = raise(NotImplementedError)
  def fiber_interrupt(*) = raise(NotImplementedError)

  def block(_, seconds = nil)
    @waiting[Fiber.current] = seconds && (now + seconds)
    Fiber.yield
    true
  ensure
    @waiting.delete(Fiber.current)
  end

  def unblock(_, fiber)
    @woken << fiber
    @writer.write_nonblock(".", exception: false)
  end

  # Ruby calls it at the end of the thread.
  def close
    until @waiting.empty?
      first = @waiting.values.compact.min
      @reader.read_nonblock(1024) if IO.select([@reader], nil, nil, first && [first - now, 0].max)
      due.each { |fiber| fiber.resume if @waiting.key?(fiber) }
    end
  end

  private

  def due = Array.new(@woken.size) { @woken.pop } | @waiting.select { |_, time| time && time <= now }.keys
  def now = Process.clock_gettime(Process::CLOCK_MONOTONIC)
end
