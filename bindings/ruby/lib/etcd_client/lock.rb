module EtcdClient
  # A lock that was acquired: Client#lock. Pass it to a write as lock:, and etcd refuses the write once the lock is lost.
  class Lock < Held
    NAME = "lock".freeze
    TAKE = :etcd_future_take_lock
    CLOSE = :etcd_lock_release_async
    FREE = :etcd_lock_free

    # Raises LeaseLost if the lock had been lost. Unlike close, it raises Forked for the lock of a parent process.
    def release(**limits)
      pointer
      close(**limits)
    end

    def inspect = "#<#{self.class} #{key.inspect}>"

    def held? = Native.etcd_lock_status(@handle).zero?

    # Its key in etcd.
    def key = Output.bytes(:etcd_lock_key, @handle)

    # Rises from writer to writer: a fencing token for other systems. A reader's is none, because others hold the lock too.
    def revision = Native.etcd_lock_revision(@handle)

    # A Context that ends when the lock is lost (LeaseLost) or released (Canceled), or with `parent`.
    def context(parent = nil)
      arguments = pointer, Context.pointer_of(parent)
      Context.take { Native.etcd_lock_context(*arguments) }
    end

    # Publishes another value.
    def update(value, **limits)
      @calls.finish(Result::NOTHING, :etcd_lock_set_value_async, *Arguments.sized("value", value), **limits)
    end
  end
end
