module EtcdClient
  # The Slot of an etcd_future, with all that it brings. The result stays here until `free`, so an interrupted reader can read it again.
  class PendingCall < Slot
    # `trace` is nil for a client without a hook.
    def initialize(result, trace)
      super(:etcd_future_free)
      @result = result
      @trace = trace
      @object = result.slot
      @error = Slot.new(:etcd_error_free)
      @numbers = @status = nil
      @taking = false
    end

    # The block calls the asynchronous C function. `sheltered` is for a call that would hold something in etcd if its future were lost.
    def start(sheltered, &function)
      sheltered ? Worker.sheltered { fill(&function) } : fill(&function)
      if @trace
        @trace.announce(@pointer)
        # This starts the call of a lazy future.
        Native.etcd_future_wait(@pointer, 0)
      end
      self
    end

    def ready? = Native.etcd_future_wait(@pointer, 0) != Future::NOT_READY
    def succeeded? = @status == Constants::OK

    def cancel
      Native.etcd_future_cancel(@pointer) unless @status
    end

    # Other threads and fibers run meanwhile.
    def wait
      return if @status || !@pointer

      Arrivals.wait(:etcd_future_on_ready, @pointer) if Worker.scheduled? && !ready?
      nil while Native.etcd_future_wait(@pointer, Future::SLICE_MS) == Future::NOT_READY
    end

    # Waits, and returns what the call has brought or raises its Error.
    def value
      wait
      take
      @status == Constants::OK ? read : raise(error)
    end

    # Moves the result of a call that has ended out of the future.
    def take
      # An interrupt may have come between an earlier take and the assignment of its status. A second take would clear the places.
      return if @status || (@taking && (@status = status_of_earlier_take))

      @taking = true
      @status = @object ? @result.take_into(@object, @pointer, @error.place) : take_numbers
    end

    def read = @object ? @result.read.call(@object.pointer) : @result.read.call(*@numbers)
    def error = @result.failure(Error.from(@error, @status))

    # Cancels the call and waits for its end, which comes at once, or when a lock has left its queue.
    def wind_down
      cancel
      wait
    end

    # Ends the call without letting other fibers run, and frees it. `salvage` gets it between the two.
    def discard(salvage = nil)
      if @pointer && !@status
        cancel
        Native.etcd_future_wait(@pointer, -1)
        take
      end
      note_end if @trace
      salvage&.call(self)
      free
    end

    # A call that still runs goes on.
    def free
      super
      @error.free unless @status == Constants::OK
      @object&.free unless @result.outlives_call?
    end

    # For a finalizer, which cannot run a hook.
    def collect = @trace&.unfinished? ? Trace::ABANDONED << self : free

    # Keeps for the hook what `free` would lose.
    def note_end = @pointer && @trace&.note_end(@pointer)

    # Runs the second half of the hook, once, if the end has been noted.
    def end_hook = @trace&.finish

    private

    def status_of_earlier_take
      return Native.etcd_error_status(@error) if @error.pointer

      Constants::OK if @object&.pointer
    end

    # Numbers can be 0, so only the library can tell that an earlier take has got them.
    def take_numbers
      earlier = @numbers
      @numbers = Array.new(@result.read.arity) { Native.place }
      status = Native.send(@result.take, @pointer, *@numbers, @error.place)
      return status unless earlier && status == Constants::ERR_ALREADY_TAKEN

      @numbers = earlier
      @error.free
      Constants::OK
    end
  end
  private_constant :PendingCall
end
