module EtcdClient
  # A call that goes on by itself. `value` waits for it, in any number of threads.
  class Future
    # Between two calls of C, Ruby handles what was raised in the thread: Ctrl-C, Timeout.timeout and Thread#kill take a tenth of
    # a second.
    SLICE_MS = 100
    NOT_READY = Constants::ERR_NOT_READY

    def initialize(call)
      @call = call
      @pointer = Handle.new(call, "future")
      @turn = Turn.new
      # Empty, or the value and the Error. A copy of the Future shares it.
      @outcome = []
    end

    # Whether the call has ended.
    def ready? = unless_freed(true) { @call.ready? }

    # Waits for the end of the call, and gives what it has brought or raises its Error. Other threads and fibers run meanwhile.
    def value
      unless_freed(nil) { receive } if @outcome.empty?
      value, error = @outcome
      error ? raise(error) : value
    ensure
      @call.end_hook
    end

    # Ends the call, if it has not ended: `value` raises Canceled then.
    def cancel = unless_freed(nil) { @call.cancel }

    # Frees the result without waiting for the garbage collector. A call that still runs goes on, and `value` gives nil.
    def free
      unless_freed(nil) { @call.note_end }
      @pointer.free
    ensure
      @call.end_hook
    end

    def inspect = "#<#{self.class}>"

    private

    def receive
      @call.wait
      @turn.take do
        next unless @outcome.empty?

        Interrupts.deferred { @call.take }
        @call.note_end
        @outcome.replace(@call.succeeded? ? [@call.read, nil] : [nil, @call.error])
      end
      @pointer.free
    end

    def unless_freed(otherwise, &block)
      @pointer.use(&block)
    rescue Closed
      @pointer.freed? ? otherwise : raise
    end
  end
end
