module EtcdClient
  # A copy in memory of the keys with a prefix, which the library keeps current: KV#mirror. Keys include the prefix. Reads raise
  # NotReady before the first state has come, so call `wait` first. Waits have no default timeout.
  class Mirror
    include Enumerable

    FIRST_CAPACITY = 1024
    NO_DEFAULT = Object.new.freeze
    private_constant :FIRST_CAPACITY, :NO_DEFAULT

    def initialize(calls, prefix)
      @prefix = Arguments.bytes("prefix", prefix)
      arguments = calls.pointer, @prefix, @prefix.bytesize
      @handle = Handle.written(:etcd_mirror_free, "mirror") { |*places| Native.etcd_mirror_new(*arguments, *places) }
      Census::WATCHES.add(@handle)
      @calls = calls.on(@handle)
      # A read takes a buffer from here while it runs, so that it needs no lock.
      @buffers = []
    end

    # Waits until the mirror has a revision: 0 is any state, and :current all that etcd has now.
    def wait(revision = 0, **limits)
      revision = revision == :current ? -1 : Arguments.integer("revision", revision)
      @calls.finish(Result::NOTHING, :etcd_mirror_wait_async, revision, **limits)
      self
    end

    # A linearizable read: waits for all that was committed before this call, and returns `to_h`.
    def current(**limits) = wait(:current, **limits).to_h

    # Waits for a change after a revision (0: for the first state), and returns the revision to pass the next time.
    def wait_for_change(revision, **limits)
      @calls.finish(Result::REVISION, :etcd_mirror_changed_async, Arguments.integer("revision", revision), **limits)
    end

    # Yields `to_h` for the first state and after changes, until the mirror or the client is closed. For one thread for each mirror.
    # It waits through a transient Error. With keep_going:, it also outlasts an ApiError, such as that of a changed password, once the
    # mirror has had a state, and reports it with `warn`.
    def each_state(context: nil, keep_going: false)
      return to_enum(:each_state, context: context, keep_going: keep_going) unless block_given?

      keep_going = Arguments.on?("keep_going", keep_going)
      state = nil
      yield state.to_h while (state = state_after(state ? state.revision : 0, context, keep_going))
      self
    end

    # Like KV#get, from memory.
    def get(key, **options)
      key = Arguments.sized("key", key)
      KVOptions.new(KVOptions::GET, options).with do |native|
        while_open { |mirror| Output.of(:etcd_mirror_get, mirror, *key, native, free: :etcd_kv_response_free) { KVResponse.new(_1) } }
      end
    end

    # The value of a key, or nil.
    def [](key)
      key = Arguments.string("key", key)
      buffer = @buffers.pop || Native.buffer(FIRST_CAPACITY)
      capacity = buffer.size
      length = @handle.use { |mirror| Native.etcd_mirror_value(mirror, key, key.bytesize, buffer, capacity) }
      value = Native.read(buffer, length).force_encoding(Encoding::UTF_8) if length >= 0 && length <= capacity
      @buffers << (length > capacity ? Native.buffer(length * 2) : buffer)
      # For a value that did not fit into the buffer, and for a failure, of which only a get tells the reason.
      value || (get(key).value unless length == Constants::MIRROR_MISSING)
    end

    # Like Hash#fetch: for a missing key it gives the block's value or the default, or else raises KeyError.
    def fetch(key, default = NO_DEFAULT)
      value = self[key]
      return value if value
      return yield key if block_given?
      raise KeyError.new("key not found: #{key.inspect}", receiver: self, key: key) if default.equal?(NO_DEFAULT)

      default
    end

    def key?(key) = !self[key].nil?
    alias has_key? key?

    # Whether it has a key, or a KeyValue.
    def include?(item)
      item.is_a?(String) ? Arguments.bytes("key", item).start_with?(@prefix) && key?(item) : super
    end
    alias member? include?

    # The number of keys.
    def size = get(@prefix, prefix: true, count_only: true).count

    # Yields each KeyValue, all of one revision.
    def each(&block) = all.each(&block)
    def to_h(&block) = all.to_h(&block)

    # Yields each key with its value, all of one revision.
    def each_pair(&block)
      return to_enum(:each_pair) { size } unless block

      to_h.each_pair(&block)
      self
    end

    def inspect = "#<#{self.class} #{@prefix.inspect}#{' (closed)' if @handle.freed?}>"

    def revision
      while_open { |mirror| Native.etcd_mirror_revision(mirror) }
    end

    # Counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones.
    def replacements
      while_open { |mirror| Native.etcd_mirror_replacements(mirror) }
    end

    # The seconds since it was last known to be current; nil before the first state.
    def age
      milliseconds = while_open { |mirror| Native.etcd_mirror_age_ms(mirror) }
      milliseconds / 1000.0 unless milliseconds.negative?
    end

    # Waiting and later calls raise Closed. In a forked child it does nothing to an inherited mirror.
    def close
      Census::WATCHES.remove(@handle)
      @handle.free unless @handle.inherited?
    end

    private

    def all = get(@prefix, prefix: true)
    def while_open(&block) = @handle.checked.use(&block)

    def state_after(revision, context, keep_going)
      reported = nil
      begin
        wait_for_change(revision, context: context)
      rescue Error => e
        # The library pauses before it tries again. There is an age once there has been a state.
        retry if e.transient?
        raise unless keep_going && e.is_a?(ApiError) && age

        warn "etcd_client: the mirror may be out of date: #{e.message}" unless e.code == reported
        reported = e.code
        retry
      end
      all
    rescue Closed
      nil
    end
  end
end
