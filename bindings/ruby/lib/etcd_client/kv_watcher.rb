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

    # A copy of an etcd_kv_events, which is freed.
    def self.take(pointer, prev_kv)
      new(pointer, prev_kv)
    ensure
      Native.etcd_kv_events_free(pointer)
    end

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

    def initialize(calls, key, **options)
      @prev_kv = Arguments.on?("prev_kv", options[:prev_kv])
      KVOptions.new(KVOptions::WATCHER, options.merge(prev_kv: @prev_kv)).with do |native|
        watcher = Output.object { |*places| Native.etcd_kv_watcher_new(calls.pointer, *Arguments.sized("key", key), native, *places) }
        @handle = Handle.new(watcher, :etcd_kv_watcher_free, "watcher")
        @calls = calls.on(@handle)
      end
    end

    def inspect = "#<#{self.class}>"

    # Waits until etcd has the watch: no later change is missed. Otherwise the watch begins when it is first read.
    def ready(**limits)
      @calls.run(:etcd_kv_watcher_ready, **limits)
      self
    end

    # Waits for the next Batch, without a default timeout. None is lost when a timeout passes.
    def next(**limits)
      @calls.finish(:etcd_kv_watcher_next_async, **limits) do |future|
        Batch.take(Output.object { |place, error| Native.etcd_future_take_kv_events(future, place, error) }, @prev_kv)
      end
    end

    # Yields each Batch until the watch is stopped or the client closed. It keeps waiting while etcd cannot be reached.
    def each(context: nil)
      return to_enum(:each, context: context) unless block_given?

      while (batch = next_unless_closed(context))
        yield batch
      end
      self
    end

    # All changes up to this revision were delivered.
    def revision
      Native.etcd_kv_watcher_revision(@calls.pointer)
    end

    # Ends the watch, from any thread. In a forked child it does nothing to an inherited one.
    def stop
      Worker.aside { Error.check(Native.etcd_kv_watcher_stop(@calls.pointer, 0)) } unless @handle.inherited?
    end

    private

    def next_unless_closed(context)
      self.next(context: context)
    rescue ClusterError => e
      # The library pauses before it tries again.
      retry if e.status_name == "ETCD_ERR_CLUSTER"
      raise
    rescue Closed
      nil
    end
  end
end
