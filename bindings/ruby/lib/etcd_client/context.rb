module EtcdClient
  # Cancels calls and limits their time, from any thread. A child ends with its parent.
  class Context
    attr_reader :pointer

    def initialize(parent = nil, timeout: nil)
      above = Context.pointer_of(parent)
      milliseconds = Arguments.milliseconds("timeout", timeout) unless timeout.nil?
      adopt { milliseconds ? Native.etcd_context_with_timeout_ms(above, milliseconds) : Native.etcd_context_new(above) }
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
        wait_as_fiber(Context.new(self, timeout: timeout))
      else
        Context.limit(self, timeout) { |limit| wait_for(limit) }
      end
      ended?
    end

    # Owns the etcd_context that the block's function returns.
    def self.take(&function)
      allocate.tap { |context| context.send(:adopt, &function) }
    end

    def self.pointer_of(context)
      Arguments.instance("context", context, Context).pointer unless context.nil?
    end

    # The context of one call; nil where the client's request timeout is to hold. Calls that have begun keep it alive.
    def self.limit(context, timeout)
      above = pointer_of(context)
      return yield above if timeout.nil?

      milliseconds = Arguments.milliseconds("timeout", timeout)
      Slot.open(:etcd_context_free) { |slot| yield slot.fill { Native.etcd_context_with_timeout_ms(above, milliseconds) } }
    end

    private

    def wait_for(limit)
      nil while Native.etcd_context_wait(limit, Future::SLICE_MS) == Future::NOT_READY
    end

    # Arrivals keeps `limit` until it has ended, so a stopped fiber cancels it.
    def wait_as_fiber(limit)
      Interrupts.ensuring(-> { limit.cancel }) do
        Arrivals.wait(:etcd_context_on_end, limit.pointer) unless limit.ended?
        wait_for(limit.pointer)
      end
    end

    def adopt(&function)
      @pointer = Handle.of(:etcd_context_free, "context", &function)
    end
  end
end
