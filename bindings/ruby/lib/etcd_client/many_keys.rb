module EtcdClient
  # The calls of KV that take any number of keys. timeout: limits the whole call; without it, each request has the request timeout.
  module ManyKeys
    # Reads an Enumerable of keys at one revision. The Array has a KeyValue for each key in order, or nil if it is missing.
    # Options: revision:, serializable:, keys_only:.
    def get_many(keys, **options) = read_many(:finish, keys, **options)
    def get_many_async(keys, **options) = read_many(:start, keys, **options)

    # Writes a Hash or an Enumerable of pairs in order. The KVResponse has the revision of the last key. Options: lease:, lock:.
    # Once the lock is no longer held, it writes no further key, and raises LeaseLost.
    # It is not atomic: an error has the keys in `written`, `maybe_written` and `not_written`.
    def put_many(hash, **options) = write_many(:finish, hash, **options)
    def put_many_async(hash, **options) = write_many(:start, hash, **options)

    private

    def read_many(how, keys, timeout: nil, context: nil, **options)
      keys = KeyList.of("keys", keys, "an Enumerable of keys")
      arguments = *KeyList.native("keys", keys), keys.size
      KVOptions.new(KVOptions::GET_MANY, options).with do |native|
        @calls.send(how, Result::KV_LIST, :etcd_kv_get_many_async, *arguments, native, timeout: timeout, context: context)
      end
    end

    def write_many(how, hash, timeout: nil, context: nil, **options)
      keys, values = KeyList.split(hash)
      arguments = *KeyList.native("keys", keys), *KeyList.native("values", values), keys.size
      result = Result::KV_RESPONSE.writing(keys)
      KVOptions.new(KVOptions::PUT_MANY, options).with do |native|
        @calls.send(how, result, :etcd_kv_put_many_async, *arguments, native, timeout: timeout, context: context)
      end
    rescue Error, TypeError, ArgumentError => e
      raise WrittenKeys.add(e, keys || [])
    end
  end
  private_constant :ManyKeys
end
