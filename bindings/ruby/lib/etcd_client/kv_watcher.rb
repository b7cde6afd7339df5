module EtcdClient
  # A change of a key. `type` is :put or :delete; the `kv` of a delete has only key and mod_revision. `prev_kv` needs prev_kv: true.
  Event = Struct.new(:type, :kv, :prev_kv) do
    def put? = type == :put
    def delete? = type == :delete
    def key = kv.key
    def value = kv.value
  end

  # All changes of one or more revisions. It enumerates its `events`; another watch can continue after its `revision`.
  class Batch
    include Enumerable

    TYPES = Constants::EVENT_TYPES

    attr_reader :events, :revision

    # A copy of an etcd_kv_events.
    def initialize(pointer, prev_kv)
      @revision = Native.etcd_kv_events_revision(pointer)
      @state = Native.etcd_kv_events_is_state(pointer)
      @events = KeyValue.unpack(Output.bytes(:etcd_kv_events_packed, pointer), Native.etcd_kv_events_len(pointer), 7) do |kv, type, index|
        previous = KeyValue.of(Native.etcd_kv_events_prev_kv(pointer, index)) if prev_kv
        Event.new(TYPES.fetch(type), kv, previous).freeze
      end
      freeze
    end

    def each(&block) = events.each(&block)

    # Whether it has all keys, and replaces everything known before.
    def state? = @state
  end

  # A watch of etcd v3: KV#watch. One thread at a time reads it. It continues after any Error but Closed, Compacted and FutureRevision.
  class KVWatcher
    include Enumerable

    FUNCTIONS = { next: :etcd_kv_watcher_next_async, stop: :etcd_kv_watcher_stop, position: :etcd_kv_watcher_revision }.freeze
    private_constant :FUNCTIONS

    def initialize(calls, key, **options)
      prev_kv = Arguments.on?("prev_kv", options[:prev_kv])
      KVOptions.new(KVOptions::WATCHER, options.merge(prev_kv: prev_kv)).with do |native|
        arguments = calls.pointer, *Arguments.sized("key", key), native
        handle = Handle.written(:etcd_kv_watcher_free, "watcher") { |*places| Native.etcd_kv_watcher_new(*arguments, *places) }
        Census::WATCHES.add(handle)
        @calls = calls.on(handle)
        @reader = EventReader.new(calls, handle, prev_kv ? Result::BATCH_WITH_PREV_KV : Result::BATCH, FUNCTIONS)
      end
    end

    def inspect = "#<#{self.class}>"

    # Waits until etcd has the watch: no later change is missed, whoever makes it.
    def ready(**limits)
      @calls.finish(Result::NOTHING, :etcd_kv_watcher_ready_async, **limits)
      self
    end

    # Waits for the next Batch, without a default timeout. None is lost when a timeout passes.
    def next(timeout: nil, context: nil) = @reader.next(timeout: timeout, context: context)

    # Yields each Batch until the watch is stopped or the client closed. It waits through a transient Error, and raises any other.
    def each(context: nil)
      return to_enum(:each, context: context) unless block_given?

      while (batch = next_unless_closed(context))
        yield batch
      end
      self
    end

    # All changes up to this revision were delivered.
    def revision = @reader.position

    # Ends the watch, from any thread. In a forked child it does nothing to an inherited one.
    def stop = @reader.stop

    private

    def next_unless_closed(context)
      @reader.next_unless_closed(context)
    rescue Error => e
      # The library pauses before it tries again.
      retry if e.transient?
      raise
    end
  end
end
