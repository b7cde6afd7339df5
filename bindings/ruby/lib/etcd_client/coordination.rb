module EtcdClient
  # The methods of Client for locks, sessions and registrations. With a block, each yields its object, closes it at the end, and
  # returns the block's value. Without one, the object lasts until it or the client is closed. `ttl:` is the seconds for which it
  # outlasts a process that dies.
  module Coordination
    TTL = 60

    # Waits for a Lock, without a default timeout. Options: ttl:; value:, which a leader publishes. The end of the block raises
    # LeaseLost if the lock was lost, unless the block has raised something else.
    def lock(name, **options, &block)
      acquire(:etcd_client_lock_async, name, block, **options)
    end

    # Like lock, but raises Locked if somebody holds it.
    def try_lock(name, **options, &block)
      acquire(:etcd_client_try_lock_async, name, block, **options)
    end

    # The KeyValue of a lock's holder, or nil.
    def lock_holder(name, **limits)
      holder_from(:etcd_lock_holder_async, *Arguments.sized("name", name), **limits)
    end

    # Yields the holder as soon as there is one, and again when it or its value has changed; nil when nobody holds the lock any more.
    # It returns when the client is closed.
    def each_lock_holder(name, context: nil)
      return to_enum(:each_lock_holder, name, context: context) unless block_given?

      holder = nil
      loop do
        begin
          holder = holder_from(:etcd_lock_observe_async, *Arguments.sized("name", name), holder&.mod_revision || 0, context: context)
        rescue Closed
          return self
        end
        yield holder
      end
    end

    def session(ttl: TTL, **limits, &block)
      Session.acquire(@calls, @held, block, :etcd_session_new_async, Arguments.milliseconds("ttl", ttl), **limits)
    end

    # A Session with a lease that exists, as after Session#detach.
    def resume_session(lease, **limits, &block)
      Session.acquire(@calls, @held, block, :etcd_session_resume_async, Arguments.lease("lease", lease), **limits)
    end

    # A Registration, which writes its key in the background.
    def register(key, value, ttl: TTL, &block)
      arguments = *Arguments.sized("key", key), *Arguments.sized("value", value), Arguments.milliseconds("ttl", ttl)
      Registration.open(@calls, @held, block) do |slot|
        Error.check_call { |error| Native.etcd_registration_new(@calls.pointer, *arguments, slot.place, error) }
      end
    end

    private

    def acquire(function, name, block, value: "", ttl: TTL, **limits)
      arguments = *Arguments.sized("name", name), *Arguments.sized("value", value), Arguments.milliseconds("ttl", ttl)
      Lock.acquire(@calls, @held, block, function, *arguments, **limits)
    end

    def holder_from(function, *arguments, **limits)
      @calls.finish(Result::KV_RESPONSE, function, *arguments, **limits).first
    end
  end
end
