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
      mirror = Output.object { |*places| Native.etcd_mirror_new(calls.pointer, @prefix, @prefix.bytesize, *places) }
      @handle = Handle.new(mirror, :etcd_mirror_free, "mirror")
      @calls = calls.on(@handle)
      @pointer = @handle.pointer
      @buffer = Native.buffer(@capacity = FIRST_CAPACITY)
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
    def [](key)
      key = Arguments.string("key", key)
      length = Constants::MIRROR_FAILED
      # The mutex also guards the buffer.
      value = @mutex.synchronize do
        length = Native.etcd_mirror_value(@pointer, key, key.bytesize, @buffer, @capacity) unless @closed
        Native.read(@buffer, length).force_encoding(Encoding::UTF_8) if length >= 0 && length <= @capacity
      end
      value || (second_try(key, length) unless length == Constants::MIRROR_MISSING)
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

    def inspect = "#<#{self.class} #{@prefix.inspect}#{' (closed)' if @closed}>"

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

    # Waiting and later calls raise Closed. In a forked child it does nothing to an inherited mirror.
    def close
      return if @handle.inherited?

      @mutex.synchronize do
        next if @closed

        @closed = true
        @waits.each_key { |limit| Native.etcd_context_cancel(limit) }
        @handle.free if @waits.empty?
      end
      nil
    end

    private

    def all = get(@prefix, prefix: true)

    # For a value that did not fit into the buffer, and for a failure, of which only a get tells the reason.
    def second_try(key, length)
      @mutex.synchronize { @buffer, @capacity = Native.buffer(length * 2), length * 2 if length > @capacity }
      get(key).value
    end

    def state_after(revision, context)
      wait_for_change(revision, context: context)
      all
    rescue Closed
      nil
    end

    def while_open
      @calls.pointer # raises Forked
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
        @mutex.synchronize { @handle.free if @waits.delete(limit) && @closed && @waits.empty? }
      end
    end
  end
end
