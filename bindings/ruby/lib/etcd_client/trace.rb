module EtcdClient
  # Takes one call of a client that has a Hook through the library's two callbacks.
  #
  # Ruby must never unwind the library, as a throw or a signal's handler would from inside a callback. So each C function that may
  # call back runs on a Worker, where the callbacks only hand over to the calling thread. That runs the Hook as ordinary code.
  class Trace
    CURRENT = :etcd_client_trace
    # The Traces whose Future was collected. A finalizer may not lock a Mutex, as most hooks do, so a later call ends them.
    ABANDONED = Queue.new
    CREATION = Mutex.new

    class << self
      # Sets the callbacks in an etcd_config.
      def install(config)
        # They last as long as the process. The keys of such a Hash stay in place in GC.compact, which Fiddle's callbacks need.
        CREATION.synchronize { @callbacks ||= %i[began ended].to_h { |name| [callback(name), name] }.compare_by_identity }
        Error.check(Native.etcd_config_set_hook(config, *@callbacks.keys, nil, nil), "hook")
      end

      def end_abandoned
        ABANDONED.pop(true).tap(&:free).finish until ABANDONED.empty?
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
    end

    # Like Worker.run, for a block that calls a blocking function.
    def run(context, timeout, &block)
      on_worker(context, timeout, &block)
    ensure
      finish
    end

    # The block returns an etcd_future. Returns this Trace for a Future, or the etcd_future if no callback is left to come.
    def start
      on_worker { @future = yield }
      started = true
      @call && !@call.status ? self : @future
    ensure
      free(cancel: true) unless started
      finish
    end

    # Returns the etcd_future for a Future. It is not Native.owned, because freeing it calls back, which the garbage collector cannot.
    def lend_to(future)
      ObjectSpace.define_finalizer(future, method(:abandon))
      @future
    end

    # Runs the block, which takes the result. After that the etcd_future calls back no more, and is returned as Native.owned.
    def take(&block)
      on_worker(&block)
      Native.owned(@future, :etcd_future_free).tap { @future = nil }
    end

    # Frees an etcd_future whose result was not taken.
    def free(cancel: false)
      Thread.handle_interrupt(Object => :never) do
        future = @future or next
        @future = nil
        Native.etcd_future_cancel(future) if cancel
        on_worker { Native.etcd_future_free(future) }
      end
    end

    # Runs the second half of the hook, once, if the call has ended.
    def finish
      Thread.handle_interrupt(Object => :never) do
        call = @call
        next unless call&.status && @process == Process.pid

        @call = nil
        @hook.after(call) if @announced
      end
    end

    private

    def on_worker(context = nil, timeout = nil)
      @caller_id = Thread.current.object_id
      @resume = Queue.new
      Worker.run(context, timeout, method(:announce), @resume) do |limit, reports|
        @reports = reports
        Thread.current[CURRENT] = self
        yield limit
      ensure
        Thread.current[CURRENT] = nil
      end
    end

    # On the calling thread, while the worker waits in `began` and so keeps the etcd_call valid.
    def announce(pointer)
      Thread.handle_interrupt(Object => :never) do
        @announced = true
        @hook.before(@call, pointer)
      end
      @resume.close
    end

    def began(pointer)
      @call = Call.new(Native.etcd_call_operation(pointer))
      # While Ruby exits there is no worker, and nobody to hand over to.
      return if Thread.current.object_id == @caller_id

      @reports << [pointer]
      @resume.pop
    end

    def ended(pointer) = @call&.send(:copy_end, pointer)

    def abandon(_id)
      ABANDONED << self if @future
    end
  end
  private_constant :Trace
end
