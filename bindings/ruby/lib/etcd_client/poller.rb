require "io/wait"

module EtcdClient
  # An etcd_queue, and a thread of Ruby that runs its callbacks: the library's own threads cannot call Ruby.
  #
  # A subclass has `note`, the callback, which runs inside the library and must not raise. `polled` and `ended` run outside it.
  class Poller
    # `types` are those of the callback's parameters.
    def initialize(types)
      @queue = Handle.of(:etcd_queue_free, "queue") { Native.etcd_queue_new }
      @callback = Native.callback(types) { |*values| note(*values) }
      @thread = nil
      @stopped = false
    end

    # False in a forked child, which has none of its parent's threads.
    def running? = !@stopped && @thread&.alive?

    private

    def start(name)
      # The thread inherits this mask, so that no exception unwinds the library from a callback.
      @thread = Interrupts.deferred { Thread.new { serve } }
      @thread.name = name
      # Puma warns of other threads that exist before it forks.
      @thread.thread_variable_set(:fork_safe, true)
    rescue ThreadError
      # Ruby starts no thread while it exits.
      @stopped = true
    end

    def stop
      return unless running?

      @stopped = true
      Native.etcd_queue_wakeup(@queue)
    end

    def serve
      descriptor = Native.etcd_queue_fd(@queue)
      # Windows has none.
      signal = IO.for_fd(descriptor, autoclose: false) unless descriptor.negative?
      until @stopped
        Thread.handle_interrupt(Object => :immediate) { signal ? signal.wait_readable : Thread.pass }
        poll(signal ? 0 : Future::SLICE_MS)
      end
    ensure
      @stopped = true
      ended
    end

    def poll(timeout_ms)
      Native.etcd_queue_poll(@queue, timeout_ms, 0)
      polled
    end

    def polled; end
  end
  private_constant :Poller
end
