module EtcdClient
  # The keys API, with the files and directories of etcd v2: Client#keys. Over v2 it shares no key with KV.
  class Keys
    include Part

    # Reads a key or lists a directory. It sees every acknowledged write. Options: recursive:, sort:; quorum: overrides the
    # client's quorum_reads:, and with false one member answers from its own copy, which can be old. no_ttls: saves, over v3,
    # a request for each key with a TTL, which is then left out.
    def get_async(key, **options) = call_get(:start, key, **options)

    # Sets a key to a value, or makes a directory (directory:). Conditions: prev_value:, prev_index:, prev_exist:. ttl: in seconds,
    # rounded up to whole ones; with refresh: it is renewed alone. no_value_on_success: the response has no nodes. resend:
    # overrides the client's resend_sets:.
    def set_async(key, value = "", **options) = call_set(:start, key, value, **options)

    # Sets a key that must not exist.
    def create_async(key, value, **limits) = call_write(:start, :etcd_keys_create_async, key, value, **limits)

    # Sets a key that has to exist.
    def update_async(key, value, **limits) = call_write(:start, :etcd_keys_update_async, key, value, **limits)

    # Creates a key below a directory, whose name is greater than that of every one before. Options: ttl:.
    def create_in_order_async(directory, value, **options) = call_create_in_order(:start, directory, value, **options)

    # Deletes a key, an empty directory (directory:), or one with all that is below it (recursive:). Conditions: prev_value:,
    # prev_index:.
    def delete_async(key, **options) = call_delete(:start, key, **options)

    # Renews the TTL of an existing key, with prev_value: only while it has that value. It has no default timeout and ends only with
    # an error: Canceled after Future#cancel, KeyNotFound, CompareFailed, or LeaseLost when the key may expire.
    def keep_alive_async(key, **options) = call_keep_alive(:start, key, **options)

    def get(key, **options) = call_get(:finish, key, **options)
    def set(key, value = "", **options) = call_set(:finish, key, value, **options)
    def create(key, value, **limits) = call_write(:finish, :etcd_keys_create_async, key, value, **limits)
    def update(key, value, **limits) = call_write(:finish, :etcd_keys_update_async, key, value, **limits)
    def create_in_order(directory, value, **options) = call_create_in_order(:finish, directory, value, **options)
    def delete(key, **options) = call_delete(:finish, key, **options)
    def keep_alive(key, **options) = call_keep_alive(:finish, key, **options)

    # The events of a key: a Watcher. Options: after_index:, that of a response; recursive:; resync:;
    # stream:; idle_timeout:. A block gets it, and stops it at its end.
    def watch(key, **options)
      watcher = Watcher.new(@calls, key, **options)
      block_given? ? Interrupts.ensuring(-> { watcher.stop }) { yield watcher } : watcher
    end

    private

    # `how` is the method of Calls: :start for a Future, or :finish for its value.
    def call_get(how, key, timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      Options.get(**options) { |native| call(how, :etcd_keys_get_async, key, native, timeout: timeout, context: context) }
    end

    def call_set(how, key, value, timeout: nil, context: nil, **options)
      arguments = Arguments.text("key", key), *Arguments.sized("value", value)
      Options.set(**options) { |native| call(how, :etcd_keys_set_async, *arguments, native, timeout: timeout, context: context) }
    end

    def call_write(how, function, key, value, **limits)
      call(how, function, Arguments.text("key", key), *Arguments.sized("value", value), **limits)
    end

    def call_create_in_order(how, directory, value, timeout: nil, context: nil, **options)
      arguments = Arguments.text("directory", directory), *Arguments.sized("value", value)
      Options.create_in_order(**options) do |native|
        call(how, :etcd_keys_create_in_order_async, *arguments, native, timeout: timeout, context: context)
      end
    end

    def call_delete(how, key, timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      Options.delete(**options) { |native| call(how, :etcd_keys_delete_async, key, native, timeout: timeout, context: context) }
    end

    def call_keep_alive(how, key, ttl:, prev_value: Arguments::ABSENT, **limits)
      condition = Arguments.given?(prev_value) ? Arguments.prev_value(prev_value) : ["", 0]
      arguments = Arguments.text("key", key), *condition, Arguments.milliseconds("ttl", ttl)
      @calls.sheltered.send(how, Result::NOTHING, :etcd_keys_keep_alive_async, *arguments, **limits)
    end

    def call(how, function, *arguments, **limits) = @calls.send(how, Result::RESPONSE, function, *arguments, **limits)
  end
end
