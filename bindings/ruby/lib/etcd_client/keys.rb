module EtcdClient
  # The keys API, with the files and directories of etcd v2: Client#keys. Over v2 it shares no key with KV.
  class Keys
    include Part

    # Reads a key or lists a directory. Options: recursive:, sort:, quorum:.
    def get_async(key, timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      Options.get(**options) do |native|
        Future.response(@calls.start(:etcd_keys_get_async, key, native, timeout: timeout, context: context))
      end
    end

    # Sets a key to a value, or makes a directory (directory:). Conditions: prev_value:, prev_index:, prev_exist:. ttl: in seconds,
    # rounded up to whole ones; with refresh: it is renewed alone. no_value_on_success: the response has no nodes. resend:
    # overrides the client's resend_sets:.
    def set_async(key, value = "", timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      value = Arguments.bytes("value", value)
      Options.set(**options) do |native|
        Future.response(@calls.start(:etcd_keys_set_async, key, value, value.bytesize, native, timeout: timeout, context: context))
      end
    end

    # Sets a key that must not exist.
    def create_async(key, value, timeout: nil, context: nil)
      key = Arguments.text("key", key)
      value = Arguments.bytes("value", value)
      Future.response(@calls.start(:etcd_keys_create_async, key, value, value.bytesize, timeout: timeout, context: context))
    end

    # Sets a key that has to exist.
    def update_async(key, value, timeout: nil, context: nil)
      key = Arguments.text("key", key)
      value = Arguments.bytes("value", value)
      Future.response(@calls.start(:etcd_keys_update_async, key, value, value.bytesize, timeout: timeout, context: context))
    end

    # Creates a key below a directory, whose name is greater than that of every one before. Options: ttl:.
    def create_in_order_async(directory, value, timeout: nil, context: nil, **options)
      directory = Arguments.text("directory", directory)
      value = Arguments.bytes("value", value)
      Options.create_in_order(**options) do |native|
        arguments = directory, value, value.bytesize, native
        Future.response(@calls.start(:etcd_keys_create_in_order_async, *arguments, timeout: timeout, context: context))
      end
    end

    # Deletes a key, an empty directory (directory:), or one with all that is below it (recursive:). Conditions: prev_value:,
    # prev_index:.
    def delete_async(key, timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      Options.delete(**options) do |native|
        Future.response(@calls.start(:etcd_keys_delete_async, key, native, timeout: timeout, context: context))
      end
    end

    # Renews the TTL of an existing key, with prev_value: only while it has that value. It has no default timeout and ends only with
    # an error: Canceled after Future#cancel, KeyNotFound, CompareFailed, or LeaseLost when the key may expire.
    def keep_alive_async(key, ttl:, prev_value: "", **limits)
      arguments = Arguments.text("key", key), *Arguments.sized("prev_value", prev_value), Arguments.milliseconds("ttl", ttl)
      Future.nothing(@calls.start(:etcd_keys_keep_alive_async, *arguments, **limits))
    end

    def get(key, **options) = Future.finish { get_async(key, **options) }
    def set(key, value = "", **options) = Future.finish { set_async(key, value, **options) }
    def create(key, value, **options) = Future.finish { create_async(key, value, **options) }
    def update(key, value, **options) = Future.finish { update_async(key, value, **options) }
    def create_in_order(directory, value, **options) = Future.finish { create_in_order_async(directory, value, **options) }
    def delete(key, **options) = Future.finish { delete_async(key, **options) }
    def keep_alive(key, **options) = Future.finish { keep_alive_async(key, **options) }

    # The events of a key: a Watcher. Options: after_index:, that of a response, to miss nothing; recursive:; resync:;
    # stream:; idle_timeout:.
    def watch(key, **options)
      Watcher.new(@calls, key, **options)
    end
  end
end
