module EtcdClient
  # A lease that the library renews: Client#session. `close` deletes its keys and releases its locks, and raises LeaseLost if it had
  # been lost.
  class Session < Held
    NAME = "session".freeze
    TAKE = :etcd_future_take_session
    CLOSE = :etcd_session_close_async
    FREE = :etcd_session_free

    def initialize(calls, owner)
      super
      @locks = {}.compare_by_identity
    end

    # The id of its lease.
    def lease = Native.etcd_session_lease(@handle)
    def alive? = Native.etcd_session_status(@handle).zero?

    # The seconds that it is certain to last if no further renewal succeeds.
    def time_left = Native.etcd_session_left_ms(@handle) / 1000.0

    # A Context that ends when the session is lost (LeaseLost) or closed (Canceled), or with `parent`.
    def context(parent = nil)
      arguments = pointer, Context.pointer_of(parent)
      Context.take { Native.etcd_session_context(*arguments) }
    end

    # Like Client#lock, with this session's lease. Its threads and fibers exclude each other too, unless they ask with shared: true.
    def lock(name, **options, &block)
      acquire(0, name, block, **options)
    end

    def try_lock(name, **options, &block)
      acquire(Constants::LOCK_NO_WAIT, name, block, **options)
    end

    # Stops the renewal and releases nothing. Returns the lease's id, for Client#resume_session in another process.
    def detach
      Interrupts.deferred do
        Error.check(Native.etcd_session_detach(pointer))
        forget
      end
      lease
    end

    private

    def acquire(flags, name, block, value: "", shared: false, **limits)
      flags |= Constants::LOCK_SHARED if Arguments.on?("shared", shared)
      arguments = Arguments.sized("name", name) + Arguments.sized("value", value)
      Lock.acquire(@calls, @locks, block, :etcd_lock_acquire_with_flags_async, *arguments, flags, **limits)
    end
  end
end
