module EtcdClient
  # Takes one call of a client through its Hook. The client's futures are lazy, so both halves run as ordinary code, outside of C.
  class Trace
    # The PendingCalls whose Future was collected. A finalizer may not lock a Mutex, as most hooks do, so a later call ends them.
    ABANDONED = Queue.new

    def self.end_abandoned
      Interrupts.deferred { ABANDONED.pop(true).tap(&:note_end).tap(&:free) }.end_hook until ABANDONED.empty?
    rescue ThreadError
      # Another thread has taken the last one.
    end

    def initialize(hook)
      @hook = hook.for_next_call
      Trace.end_abandoned if @hook.equal?(hook)
      @process = Process.pid
      @call = nil
    end

    # Runs the first half of the hook, unless the library says that the call has none.
    def announce(future)
      pointer = Native.etcd_future_call(future) or return
      @hook.before(@call = Call.new(Native.etcd_call_operation(pointer)), pointer)
    end

    def unfinished? = @call && @process == Process.pid

    # Copies how the call has ended, or that it has not, for the second half.
    def note_end(future)
      call = @call
      call.send(:copy_end, Native.etcd_future_call(future)) if call && unfinished? && !call.status
    end

    # Runs the second half of the hook, once, if the end has been noted.
    def finish
      return unless unfinished? && @call&.status

      # The hook goes too: it may refer to the Future, whose finalizer keeps this Trace.
      call, hook, @call, @hook = @call, @hook, nil, nil # rubocop:disable Style/ParallelAssignment -- so that one thread gets them
      hook.after(call) if call
    end
  end
  private_constant :Trace
end
