module EtcdClient
  # Cancels calls and limits their time, from any thread. A child ends with its parent.
  class Context
    attr_reader :pointer

    def initialize(parent = nil, timeout: nil)
      above = Context.pointer_of(parent)
      made = if timeout.nil?
               Native.etcd_context_new(above)
             else
               Native.etcd_context_with_timeout_ms(above, Arguments.milliseconds("timeout", timeout))
             end
      adopt(made)
    end

    # Ends the calls with it, which raise Canceled.
    def cancel
      Native.etcd_context_cancel(@pointer)
    end

    # Canceled, DeadlineExceeded or LeaseLost when it has ended; nil while it goes on.
    def error
      status = Native.etcd_context_status(@pointer)
      Error.of_status(status) unless status.zero?
    end

    def ended?
      !Native.etcd_context_status(@pointer).zero?
    end

    # Waits until it has ended, and returns true; or false after `timeout:` seconds.
    def wait(timeout: nil)
      if Worker.scheduled?
        Worker.run(self, timeout) { |limit| wait_for(limit) }
      else
        Context.limit(self, timeout) { |limit| wait_for(limit) }
      end
      ended?
    end

    # Takes ownership of an etcd_context.
    def self.take(pointer)
      allocate.tap { |context| context.send(:adopt, pointer) }
    end

    def self.pointer_of(context)
      Arguments.instance("context", context, Context).pointer unless context.nil?
    end

    # The context of one call; nil where the client's request timeout is to hold. Calls that have begun keep it alive.
    def self.limit(context, timeout, &block)
      limit_pointer(pointer_of(context), timeout, &block)
    end

    # The same below an etcd_context, or nil.
    def self.limit_pointer(above, timeout)
      return yield above if timeout.nil?

      begin
        limited = Native.etcd_context_with_timeout_ms(above, Arguments.milliseconds("timeout", timeout))
        yield limited
      ensure
        Native.etcd_context_free(limited) if limited
      end
    end

    private

    def wait_for(limit)
      nil while Native.etcd_context_wait(limit, Future::SLICE_MS) == Future::NOT_READY
    end

    def adopt(pointer)
      raise NoMemoryError, "no memory for a context" if pointer.nil?

      @pointer = Native.owned(pointer, :etcd_context_free)
    end
  end
end
