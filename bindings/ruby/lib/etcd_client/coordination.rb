module EtcdClient
  # The methods of Client for locks, sessions and registrations. With a block, each yields its object, closes it at the end, and
  # returns the block's value. Without one, the object lasts until it or the client is closed. `ttl:` is the seconds for which it
  # outlasts a process that dies.
  module Coordination
    TTL = 60

    # Waits for a Lock, without a default timeout. Options: ttl:; value:, which a leader publishes. The end of the block raises
    # LeaseLost if the lock was lost, unless the block has raised something else.
    #
    # With shared: true, it asks as a reader. Readers hold the lock together, and wait only for the writers that asked before them.
    # There is no upgrade: a reader that also asks as a writer waits for itself.
    def lock(name, **options, &block)
      acquire(0, name, block, **options)
    end

    # Like lock, but raises Locked instead of waiting. A reader gets that if a writer holds the lock or waits for it.
    def try_lock(name, **options, &block)
      acquire(Constants::LOCK_NO_WAIT, name, block, **options)
    end

    # The KeyValue of a lock's holder, or nil. Of several readers, it is that of the oldest.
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

    def acquire(flags, name, block, value: "", ttl: TTL, shared: false, **limits)
      flags |= Constants::LOCK_SHARED if Arguments.on?("shared", shared)
      arguments = *Arguments.sized("name", name), *Arguments.sized("value", value), Arguments.milliseconds("ttl", ttl)
      Lock.acquire(@calls, @held, block, :etcd_client_lock_with_flags_async, *arguments, flags, **limits)
    end

    def holder_from(function, *arguments, **limits)
      @calls.finish(Result::KV_RESPONSE, function, *arguments, **limits).first
    end
  end
end
