module EtcdClient
  # A call that goes on by itself. `value` waits for it, in any number of threads.
  class Future
    # Between two calls of C, Ruby handles what was raised in the thread: Ctrl-C, Timeout.timeout and Thread#kill take a tenth of
    # a second.
    SLICE_MS = 100
    NOT_READY = Constants::ERR_NOT_READY
    NO_INTERRUPTS = { Object => :never }.freeze
    private_constant :NO_INTERRUPTS

    # A client with a hook starts a call as a Trace, in place of an etcd_future.
    def self.new(pointer, &take)
      self == Future && pointer.is_a?(Trace) ? TracedFuture.new(pointer, &take) : super
    end

    # The block takes what the call brings, once.
    def initialize(pointer, &take)
      raise NoMemoryError, "no memory for a call" if pointer.nil?

      @pointer = Native.owned(pointer, :etcd_future_free)
      @take = take
      @lock = Mutex.new
    end

    # Whether the call has ended.
    def ready?
      !@take || Native.etcd_future_wait(@pointer, 0) != NOT_READY
    end

    # Waits for the end of the call, and gives what it has brought or raises its Error. Other threads and fibers run meanwhile.
    def value
      wait_as_fiber if Worker.scheduled? && !ready?
      nil while @take && Native.etcd_future_wait(@pointer, SLICE_MS) == NOT_READY
      @lock.synchronize { take }
      raise @error if @error

      @value
    end

    # Ends the call, if it has not ended: `value` raises Canceled then.
    def cancel
      @lock.synchronize { Native.etcd_future_cancel(@pointer) if @take }
    end

    # Waits for the Future that the block starts, and frees it. An interrupt must not come between the two: the call would go on.
    def self.finish
      future = nil
      Thread.handle_interrupt(Object => :never) { future = yield }
      future.value
    ensure
      Thread.handle_interrupt(Object => :never) do
        future&.cancel # where the wait was interrupted; what has ended stays as it is
        future&.free
      end
    end

    # The same for a block that starts an etcd_future, which `take` gets. It saves a Future, which costs as much as a short call.
    def self.finish_bare(take)
      future = nil
      Thread.handle_interrupt(NO_INTERRUPTS) { future = yield or raise NoMemoryError, "no memory for a call" }
      nil while Native.etcd_future_wait(future, SLICE_MS) == NOT_READY
      ready = true
      take.call(future)
    ensure
      Thread.handle_interrupt(NO_INTERRUPTS) do
        Native.etcd_future_cancel(future) unless ready
        Native.etcd_future_free(future)
      end
    end

    def free
      @lock.synchronize do
        @take = nil
        Native.free(@pointer)
      end
    end

    private

    def wait_as_fiber
      # An etcd_future has one callback, however many wait.
      @lock.synchronize { @gate ||= Arrivals.gate_for(@pointer) if @take }&.pop
    end

    def take
      return unless @take

      @value = @take.call(@pointer)
    rescue Error => e
      @error = e
    ensure
      @take = nil
    end

    class << self
      def response(pointer)
        new(pointer) { |future| Response.take(Output.object { |place, error| Native.etcd_future_take_response(future, place, error) }) }
      end

      def members(pointer)
        new(pointer) { |future| Member.take(Output.object { |place, error| Native.etcd_future_take_members(future, place, error) }) }
      end

      def version(pointer)
        new(pointer) { |future| ServerVersion.take(Output.object { |place, error| Native.etcd_future_take_version(future, place, error) }) }
      end

      def bool(pointer)
        new(pointer) do |future|
          place = Native.place
          Error.check_call { |error| Native.etcd_future_take_bool(future, place, error) }
          Native.bool_in(place)
        end
      end

      def nothing(pointer)
        new(pointer) { |future| Error.check_call { |error| Native.etcd_future_take(future, error) } }
      end

      def kv_response(pointer)
        new(pointer) { |future| KVResponse.take(KVResponse.of_future(future)) }
      end

      def lease(pointer)
        new(pointer) do |future|
          id, ttl_ms = Native.place, Native.place
          Error.check_call { |error| Native.etcd_future_take_lease(future, id, ttl_ms, error) }
          Lease.new(Output.number(id), Output.number(ttl_ms) / 1000).freeze
        end
      end
    end
  end
end
