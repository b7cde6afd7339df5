module EtcdClient
  # The keyword arguments of a key-value call. Only a flag may be nil: a guard that is missing must not become a write without one.
  class KVOptions
    # `setters` has the C function of each keyword, and the method of Arguments that converts its value.
    Kind = Struct.new(:create, :free, :setters)

    GET = Kind.new(
      :etcd_kv_get_options_new, :etcd_kv_get_options_free,
      prefix: %i[etcd_kv_get_options_set_prefix flag],
      from_key: %i[etcd_kv_get_options_set_from_key flag],
      range_end: %i[etcd_kv_get_options_set_range_end sized],
      after_key: %i[etcd_kv_get_options_set_after_key sized],
      limit: %i[etcd_kv_get_options_set_limit integer],
      revision: %i[etcd_kv_get_options_set_revision integer],
      sort: %i[etcd_kv_get_options_set_sort sort],
      serializable: %i[etcd_kv_get_options_set_serializable flag],
      keys_only: %i[etcd_kv_get_options_set_keys_only flag],
      count_only: %i[etcd_kv_get_options_set_count_only flag],
      mod_revisions: %i[etcd_kv_get_options_set_mod_revisions bounds],
      create_revisions: %i[etcd_kv_get_options_set_create_revisions bounds]
    ).freeze
    PUT = Kind.new(
      :etcd_kv_put_options_new, :etcd_kv_put_options_free,
      lease: %i[etcd_kv_put_options_set_lease lease],
      ttl: %i[etcd_kv_put_options_set_ttl_ms milliseconds],
      prev_kv: %i[etcd_kv_put_options_set_prev_kv flag],
      ignore_value: %i[etcd_kv_put_options_set_ignore_value flag],
      ignore_lease: %i[etcd_kv_put_options_set_ignore_lease flag],
      prev_revision: %i[etcd_kv_put_options_set_prev_revision integer],
      lock: %i[etcd_kv_put_options_set_lock lock]
    ).freeze
    GET_MANY = Kind.new(GET.create, GET.free, GET.setters.slice(:revision, :serializable, :keys_only)).freeze
    PUT_MANY = Kind.new(PUT.create, PUT.free, PUT.setters.slice(:lease, :lock)).freeze
    DELETE = Kind.new(
      :etcd_kv_delete_options_new, :etcd_kv_delete_options_free,
      prefix: %i[etcd_kv_delete_options_set_prefix flag],
      from_key: %i[etcd_kv_delete_options_set_from_key flag],
      range_end: %i[etcd_kv_delete_options_set_range_end sized],
      prev_kv: %i[etcd_kv_delete_options_set_prev_kv flag],
      prev_revision: %i[etcd_kv_delete_options_set_prev_revision integer],
      lock: %i[etcd_kv_delete_options_set_lock lock]
    ).freeze
    WATCHER = Kind.new(
      :etcd_kv_watcher_options_new, :etcd_kv_watcher_options_free,
      prefix: %i[etcd_kv_watcher_options_set_prefix flag],
      from_key: %i[etcd_kv_watcher_options_set_from_key flag],
      range_end: %i[etcd_kv_watcher_options_set_range_end sized],
      after_revision: %i[etcd_kv_watcher_options_set_after_revision integer],
      start_revision: %i[etcd_kv_watcher_options_set_start_revision integer],
      state: %i[etcd_kv_watcher_options_set_state flag],
      prev_kv: %i[etcd_kv_watcher_options_set_prev_kv flag],
      skip_puts: %i[etcd_kv_watcher_options_set_skip_puts flag],
      skip_deletes: %i[etcd_kv_watcher_options_set_skip_deletes flag],
      idle_timeout: %i[etcd_kv_watcher_options_set_idle_timeout_ms milliseconds]
    ).freeze

    def initialize(kind, keywords)
      @kind = kind
      @settings = keywords.filter_map do |name, value|
        setter, type = kind.setters.fetch(name) { raise ArgumentError, "unknown keyword: #{name.inspect}" }
        next Arguments.on?(name, value) && [setter, 1] if type == :flag

        [setter, *Arguments.send(type, name, value)]
      end
    end

    # Yields the C object. It remembers a setter that failed, and the call reports that.
    def with
      return yield nil if @settings.empty?

      Slot.open(@kind.free) do |slot|
        options = slot.fill { Native.send(@kind.create) }
        @settings.each { |setter, *values| Native.send(setter, options, *values) }
        yield options
      end
    end
  end
end
