module EtcdClient
  # Runs a blocking C function on a thread of its own, because Ruby cannot interrupt a thread that is inside C.
  module Worker
    class << self
      # Yields an etcd_context and a queue on the new thread, and returns the block's value. `on_report` gets the queue's entries on
      # the calling thread. If that thread is interrupted, it cancels the context and waits for the block. `resume` is a Queue
      # on which the block may wait for `on_report`, and is closed then.
      def run(context, timeout, on_report = nil, resume = nil)
        limit = Context.new(context, timeout: timeout)
        reports = Queue.new
        thread = value = failure = nil
        # The thread inherits this mask, so that no exception unwinds the library from a callback.
        Thread.handle_interrupt(Object => :never) do
          thread = start do
            value = yield limit.pointer, reports
          rescue StandardError, NoMemoryError => e
            failure = e
          ensure
            reports.close
          end
        end
        while (report = reports.pop)
          on_report.call(*report)
        end
        raise failure, failure.message, caller if failure

        value
      ensure
        limit&.cancel
        resume&.close
        thread&.join
      end

      # Whether a fiber scheduler has other fibers to run while this one waits. It can do so only in a wait of Ruby's own.
      def scheduled? = Fiber.scheduler && !Fiber.blocking?

      # For a wait in C that nothing can interrupt. Where it would stop other fibers, it runs on a thread of its own.
      def aside(&wait)
        scheduled? ? run(nil, nil) { wait.call } : wait.call
      end

      private

      def start(&work)
        Thread.new(&work)
      rescue ThreadError
        # Ruby starts no thread while it exits, but the blocks that it ends then still release their locks.
        work.call
        nil
      end
    end
  end
end
