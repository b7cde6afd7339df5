module EtcdClient
  # Takes one call of a client that has a Hook through the library's two callbacks.
  #
  # Ruby must never unwind the library, as a throw or a signal's handler would from inside a callback. So each C function that may
  # call back runs on a Worker, where the callbacks only hand over to the calling thread. That runs the Hook as ordinary code.
  class Trace
    CURRENT = :etcd_client_trace
    # The PendingCalls whose Future was collected. A finalizer may not lock a Mutex, as most hooks do, so a later call ends them.
    ABANDONED = Queue.new
    # Pairs of callbacks, which last as long as the process. There is a second one only if two threads were the first at once.
    CALLBACKS = [] # rubocop:disable Style/MutableConstant

    class << self
      # Sets the callbacks in an etcd_config.
      def install(config)
        CALLBACKS << %i[began ended].map { |name| callback(name) } if CALLBACKS.empty?
        Error.check(Native.etcd_config_set_hook(config, *CALLBACKS.first, nil, nil), "hook")
      end

      def abandon(call) = ABANDONED << call

      def end_abandoned
        Interrupts.deferred { ABANDONED.pop(true).tap(&:free) }.end_hook until ABANDONED.empty?
      rescue ThreadError
        # Another thread has taken the last one.
      end

      private

      def callback(name)
        Native.callback(%i[pointer pointer]) { |_, call| Thread.current[CURRENT]&.send(name, call) }
      end
    end

    def initialize(hook)
      @hook = hook.for_next_call
      Trace.end_abandoned if @hook.equal?(hook)
      @process = Process.pid
      @call = nil
      @announced = false
    end

    # The block calls an asynchronous function.
    def start(&block) = Worker.briefly(method(:announce)) { |worker| as_current(worker, &block) }

    # The block takes the result.
    def ending(&block) = Worker.sheltered { as_current(nil, &block) }

    # The block frees the future. While a fiber's callback still refers to that, the library reports no end.
    def leaving(&block)
      ending(&block)
      @call&.send(:end_unseen)
    end

    def unfinished? = @call && @process == Process.pid

    # Whether the library has yet to call back.
    def running? = unfinished? && !@call&.status

    # Runs the second half of the hook, once, if the call has ended.
    def finish
      return if !unfinished? || running?

      # The hook goes too: it may refer to the Future, whose finalizer keeps this Trace.
      call, hook, @call, @hook = @call, @hook, nil, nil # rubocop:disable Style/ParallelAssignment -- so that one thread gets them
      hook.after(call) if call && @announced
    end

    private

    def as_current(worker)
      @worker = worker
      Thread.current[CURRENT] = self
      yield
    ensure
      @worker = Thread.current[CURRENT] = nil
    end

    # On the calling thread, while the worker waits in `began` and so keeps the etcd_call valid.
    def announce(pointer)
      @announced = true
      @hook.before(@call, pointer)
    end

    def began(pointer)
      @call = Call.new(Native.etcd_call_operation(pointer))
      @worker.report(pointer, wait: true)
    end

    def ended(pointer) = @call&.send(:copy_end, pointer)
  end
  private_constant :Trace
end
