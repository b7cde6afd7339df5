module EtcdClient
  # A lease that the library renews: Client#session. `close` deletes its keys and releases its locks, and raises LeaseLost if it had
  # been lost.
  class Session < Held
    NAME = "session".freeze
    CLOSE = :etcd_session_close
    FREE = :etcd_session_free

    def initialize(calls, owner)
      super
      @locks = {}.compare_by_identity
    end

    # The id of its lease.
    def lease = Native.etcd_session_lease(@pointer)
    def alive? = Native.etcd_session_status(@pointer).zero?

    # The seconds that it is certain to last if no further renewal succeeds.
    def time_left = Native.etcd_session_left_ms(@pointer) / 1000.0

    # A Context that ends when the session is lost (LeaseLost) or closed (Canceled), or with `parent`.
    def context(parent = nil)
      Context.take(Native.etcd_session_context(pointer, Context.pointer_of(parent)))
    end

    # Like Client#lock, with this session's lease.
    def lock(name, **options, &block)
      acquire(@calls.unlimited, :etcd_lock_acquire, name, block, **options)
    end

    def try_lock(name, **options, &block)
      acquire(@calls, :etcd_lock_try, name, block, **options)
    end

    # Stops the renewal and releases nothing. Returns the lease's id, for Client#resume_session in another process.
    def detach
      Error.check(Native.etcd_session_detach(pointer))
      forget
      lease
    end

    private

    def acquire(calls, function, name, block, value: "", **limits)
      arguments = Arguments.sized("name", name) + Arguments.sized("value", value)
      Lock.open(@calls, @locks, block) { |adopt| calls.run(function, *arguments, **limits, &adopt) }
    end
  end
end
