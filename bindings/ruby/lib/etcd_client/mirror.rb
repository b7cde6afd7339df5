module EtcdClient
  # A copy in memory of the keys with a prefix, which the library keeps current: KV#mirror. Keys include the prefix. Reads raise
  # NotReady before the first state has come, so call `wait` first. Waits have no default timeout.
  class Mirror
    include Enumerable

    def initialize(client, prefix)
      @prefix = Arguments.bytes("prefix", prefix)
      mirror = Output.object { |*places| Native.etcd_mirror_new(client, @prefix, @prefix.bytesize, *places) }
      @pointer = Native.owned(mirror, :etcd_mirror_free)
      @mutex = Mutex.new
      # The contexts of the threads that wait inside C. The mirror is freed when it is closed and the last one has left.
      @waits = {}.compare_by_identity
      @closed = false
    end

    # Waits until the mirror has a revision: 0 is any state, and :current all that etcd has now.
    def wait(revision = 0, **limits)
      waiting(:etcd_mirror_wait, revision == :current ? -1 : Arguments.integer("revision", revision), **limits)
      self
    end

    # Waits for a change after a revision (0: for the first state), and returns the revision to pass the next time.
    def wait_for_change(revision, **limits)
      place = Native.place
      waiting(:etcd_mirror_changed, Arguments.integer("revision", revision), place, **limits)
      Output.number(place)
    end

    # Yields `to_h` for the first state and after changes, until the mirror or the client is closed. For one thread for each mirror.
    def each_state(context: nil)
      return to_enum(:each_state, context: context) unless block_given?

      state = nil
      yield state.to_h while (state = state_after(state ? state.revision : 0, context))
      self
    end

    # Like KV#get, from memory.
    def get(key, **options)
      key = Arguments.sized("key", key)
      KVOptions.new(KVOptions::GET, options).with do |native|
        KVResponse.take(while_open { Output.object { |*places| Native.etcd_mirror_get(@pointer, *key, native, *places) } })
      end
    end

    # The value of a key, or nil.
    def [](key) = get(key).value

    # Yields each KeyValue, all of one revision.
    def each(&block) = all.each(&block)
    def to_h(&block) = all.to_h(&block)

    def revision
      while_open { Native.etcd_mirror_revision(@pointer) }
    end

    # Counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones.
    def replacements
      while_open { Native.etcd_mirror_replacements(@pointer) }
    end

    # The seconds since it was last known to be current; nil before the first state.
    def age
      milliseconds = while_open { Native.etcd_mirror_age_ms(@pointer) }
      milliseconds / 1000.0 unless milliseconds.negative?
    end

    # Waiting and later calls raise Closed.
    def close
      @mutex.synchronize do
        next if @closed

        @closed = true
        @waits.each_key { |limit| Native.etcd_context_cancel(limit) }
        Native.free(@pointer) if @waits.empty?
      end
      nil
    end

    private

    def all = get(@prefix, prefix: true)

    def state_after(revision, context)
      wait_for_change(revision, context: context)
      all
    rescue Closed
      nil
    end

    def while_open
      @mutex.synchronize do
        raise Closed, "the mirror is closed" if @closed

        yield
      end
    end

    def waiting(function, *arguments, timeout: nil, context: nil)
      Worker.run(context, timeout) do |limit|
        while_open { @waits[limit] = true }
        Error.check_call { |error| Native.send(function, @pointer, limit, *arguments, error) }
      rescue Canceled => e
        while_open { raise e }
      ensure
        @mutex.synchronize { Native.free(@pointer) if @waits.delete(limit) && @closed && @waits.empty? }
      end
    end
  end
end
