module EtcdClient
  # A Future whose call has a hook. The second half runs on the thread that takes the result or frees it, outside the lock.
  class TracedFuture < Future
    def initialize(trace, &take) # rubocop:disable Lint/MissingSuper -- it would give the pointer to the garbage collector
      @trace = trace
      @pointer = trace.lend_to(self)
      @take = take
      @lock = Mutex.new
    end

    def value
      super
    ensure
      @trace.finish
    end

    def free
      Thread.handle_interrupt(Object => :never) do
        @lock.synchronize do
          @take = nil
          ObjectSpace.undefine_finalizer(self)
          @owned ? Native.free(@owned) : @trace.free
        end
        @trace.finish
      end
    end

    private

    # A callback would keep the etcd_future alive beyond `free`, and the hook of an interrupted call would never end.
    def wait_as_fiber
      Worker.run(nil, nil) do |limit|
        nil while @take && Native.etcd_context_status(limit).zero? && Native.etcd_future_wait(@pointer, SLICE_MS) == NOT_READY
      end
    end

    def take
      return unless @take

      Thread.handle_interrupt(Object => :never) do
        @owned = @trace.take { super() }
        # It would keep alive all that the hook refers to, which may include this Future.
        ObjectSpace.undefine_finalizer(self)
      end
      # It was raised on the worker.
      @error&.set_backtrace(caller)
    end
  end
  private_constant :TracedFuture
end
