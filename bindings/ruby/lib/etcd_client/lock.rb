module EtcdClient
  # A lock that was acquired: Client#lock. Pass it to a write as lock:, and etcd refuses the write once the lock is lost.
  class Lock < Held
    NAME = "lock".freeze
    CLOSE = :etcd_lock_release
    FREE = :etcd_lock_free

    # Raises LeaseLost if the lock had been lost. Unlike close, it raises Forked for the lock of a parent process.
    def release(**limits)
      pointer
      close(**limits)
    end

    def inspect = "#<#{self.class} #{key.inspect}>"

    def held? = Native.etcd_lock_status(@pointer).zero?

    # Its key in etcd.
    def key = Output.bytes(:etcd_lock_key, @pointer)

    # Rises from holder to holder: a fencing token for other systems.
    def revision = Native.etcd_lock_revision(@pointer)

    # A Context that ends when the lock is lost (LeaseLost) or released (Canceled), or with `parent`.
    def context(parent = nil)
      Context.take(Native.etcd_lock_context(pointer, Context.pointer_of(parent)))
    end

    # Publishes another value.
    def update(value, **limits)
      @calls.run(:etcd_lock_set_value, *Arguments.sized("value", value), **limits)
    end
  end
end
