module EtcdClient
  # Runs C functions on a thread that nothing interrupts: those that block, because Ruby cannot interrupt a thread inside C, and those
  # that call back, because no exception may unwind the library. The thread has ended when the caller goes on, however it leaves.
  class Worker
    class << self
      # Yields an etcd_context and the Worker on the new thread, and returns the block's value. `on_report` gets the values of
      # `report` on the calling thread. If that thread is interrupted, it cancels the context and waits for the block.
      def run(context, timeout, on_report = nil)
        limit = Context.new(context, timeout: timeout)
        new(limit, on_report).run { |worker| yield limit.pointer, worker }
      end

      # Runs a short step that not even a signal's handler may cut short. Ruby runs those on the main thread.
      # Other fibers do not run meanwhile, or each of them could start a thread.
      def sheltered(&step) = Thread.current == Thread.main ? new(nil, nil).run(&step) : Interrupts.deferred(&step)

      # Whether a fiber scheduler has other fibers to run while this one waits. It can do so only in a wait of Ruby's own.
      def scheduled? = Fiber.scheduler && !Fiber.blocking?

      # For a wait in C that nothing can interrupt. Where it would stop other fibers, it runs on a thread of its own.
      def aside(&wait)
        scheduled? ? run(nil, nil) { wait.call } : wait.call
      end
    end

    # Without a `limit` to cancel, the work is brief.
    def initialize(limit, on_report)
      @limit = limit
      @on_report = on_report
      @reports = Queue.new
      @abandoned = false
      @thread = @value = @failure = nil
    end

    def run(&work)
      Interrupts.ensuring(-> { alone { finish } }) do
        # The thread inherits this mask.
        Interrupts.deferred { start(work) }
        pass_reports
      ensure
        finish if @limit
      end
      raise @failure, @failure.message, caller if @failure

      @value
    end

    # Passes values to `on_report`.
    def report(*values) = @reports << values

    private

    def start(work)
      Thread.new do
        # The thread notes itself, because a signal may keep the caller from getting the result of Thread.new.
        @thread = Thread.current
        perform(work) unless @abandoned
      end
    rescue ThreadError
      # Ruby starts no thread while it exits, but the blocks that it ends then still release their locks.
      perform(work)
    end

    def perform(work)
      @value = work.call(self)
    rescue StandardError, NoMemoryError => e
      @failure = e
    ensure
      @reports.close
    end

    def pass_reports
      while (values = @limit ? @reports.pop : alone { @reports.pop })
        @on_report.call(*values)
      end
    end

    def finish
      @limit&.cancel
      @abandoned = true
      @thread&.join
    end

    # Waits without letting other fibers run.
    def alone(&wait) = Worker.scheduled? ? Fiber.new(blocking: true, &wait).resume : wait.call
  end
end
