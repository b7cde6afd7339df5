module EtcdClient
  # The options of calls, which live until the call has begun.
  module Options
    # The keyword and the rule of each setter that can refuse a value, because the library tells only a status.
    RULES = {
      "ttl_ms" => ["ttl", "has to be more than 0 seconds and at most 200 years; leave it out for a key that does not expire"],
      "idle_timeout_ms" => ["idle_timeout", "must not be negative; 0 turns the checks off"]
    }.freeze

    class << self
      def get(recursive: false, sort: false, quorum: nil, no_ttls: false, &block)
        with(:etcd_get_options_new, :etcd_get_options_free, block) do |set|
          set.call(:etcd_get_options_set_recursive, Arguments.flag("recursive", recursive))
          set.call(:etcd_get_options_set_sort, Arguments.flag("sort", sort))
          set.call(:etcd_get_options_set_no_ttls, Arguments.flag("no_ttls", no_ttls))
          set.call(:etcd_get_options_set_quorum, Arguments.flag("quorum", quorum)) unless Arguments.unset?(quorum)
        end
      end

      def set(prev_value: Arguments::ABSENT, prev_index: Arguments::ABSENT, prev_exist: Arguments::ABSENT,
              ttl: nil, refresh: false, directory: false, no_value_on_success: false, resend: nil, &block)
        with(:etcd_set_options_new, :etcd_set_options_free, block) do |set|
          set.call(:etcd_set_options_set_prev_value, *Arguments.prev_value(prev_value)) if Arguments.given?(prev_value)
          set.call(:etcd_set_options_set_prev_index, Arguments.prev_index(prev_index)) if Arguments.given?(prev_index)
          set.call(:etcd_set_options_set_prev_exist, Arguments.prev_exist(prev_exist)) if Arguments.given?(prev_exist)
          set.call(:etcd_set_options_set_ttl_ms, Arguments.milliseconds("ttl", ttl)) unless ttl.nil?
          set.call(:etcd_set_options_set_refresh, Arguments.flag("refresh", refresh))
          set.call(:etcd_set_options_set_dir, Arguments.flag("directory", directory))
          set.call(:etcd_set_options_set_no_value_on_success, Arguments.flag("no_value_on_success", no_value_on_success))
          set.call(:etcd_set_options_set_resend, Arguments.flag("resend", resend)) unless resend.nil?
        end
      end

      def delete(prev_value: Arguments::ABSENT, prev_index: Arguments::ABSENT, recursive: false, directory: false, &block)
        with(:etcd_delete_options_new, :etcd_delete_options_free, block) do |set|
          set.call(:etcd_delete_options_set_prev_value, *Arguments.prev_value(prev_value)) if Arguments.given?(prev_value)
          set.call(:etcd_delete_options_set_prev_index, Arguments.prev_index(prev_index)) if Arguments.given?(prev_index)
          set.call(:etcd_delete_options_set_recursive, Arguments.flag("recursive", recursive))
          set.call(:etcd_delete_options_set_dir, Arguments.flag("directory", directory))
        end
      end

      def create_in_order(ttl: nil, &block)
        with(:etcd_create_in_order_options_new, :etcd_create_in_order_options_free, block) do |set|
          set.call(:etcd_create_in_order_options_set_ttl_ms, Arguments.milliseconds("ttl", ttl)) unless ttl.nil?
        end
      end

      def watcher(after_index: 0, recursive: false, resync: false, stream: nil, idle_timeout: nil, &block)
        with(:etcd_watcher_options_new, :etcd_watcher_options_free, block) do |set|
          set.call(:etcd_watcher_options_set_after_index, Arguments.index("after_index", after_index))
          set.call(:etcd_watcher_options_set_recursive, Arguments.flag("recursive", recursive))
          set.call(:etcd_watcher_options_set_resync, Arguments.flag("resync", resync))
          set.call(:etcd_watcher_options_set_stream, Arguments.flag("stream", stream)) unless stream.nil?
          set.call(:etcd_watcher_options_set_idle_timeout_ms, Arguments.milliseconds("idle_timeout", idle_timeout)) unless idle_timeout.nil?
        end
      end

      private

      # Makes an options object, has it filled, gives it to the block, and frees it.
      def with(create, free, block)
        Slot.open(free) do |slot|
          options = slot.fill { Native.send(create) }
          yield ->(setter, *values) { check(Native.send(setter, options, *values), setter) }
          block.call(options)
        end
      end

      def check(status, setter)
        Error.check(status, *RULES.fetch(setter[/options_set_(.*)/, 1], &:itself)) unless status.zero?
      end
    end
  end
end
