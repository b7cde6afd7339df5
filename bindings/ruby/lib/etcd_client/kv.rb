module EtcdClient
  # The v3 API: Client#kv. prefix: true, from_key: true or range_end: make a key the start of a range.
  class KV
    include Part
    include ManyKeys

    # Reads a key or a range; a missing key gives an empty KVResponse. Options: after_key:, limit:, revision:, serializable:,
    # keys_only:, count_only:; sort:, such as :value or [:mod_revision, :desc]; mod_revisions: and create_revisions:, which are Ranges.
    def get_async(key, **options)
      call(:start, :etcd_kv_get_async, KVOptions::GET, *Arguments.sized("key", key), **options)
    end

    # Options: lease:, ttl:, prev_kv:, ignore_value:, ignore_lease:. With prev_revision: it raises ConditionFailed unless that is the
    # key's mod_revision (0: no such key). With lock: it raises LeaseLost unless etcd still has that lock.
    def put_async(key, value, **options)
      call(:start, :etcd_kv_put_async, KVOptions::PUT, *Arguments.sized("key", key), *Arguments.sized("value", value), **options)
    end

    # Deletes a key or a range. Options: prev_kv:, prev_revision:, lock:.
    def delete_async(key, **options)
      call(:start, :etcd_kv_delete_async, KVOptions::DELETE, *Arguments.sized("key", key), **options)
    end

    # Runs a Transaction. With lock: neither branch runs unless etcd still has that lock.
    def commit_async(transaction, **options) = call_commit(:start, transaction, **options)

    def get(key, **options)
      return look_up(Result::KV_RESPONSE, key) if options.empty?

      call(:finish, :etcd_kv_get_async, KVOptions::GET, *Arguments.sized("key", key), **options)
    end

    def put(key, value, **options)
      return write(key, value) if options.empty?

      call(:finish, :etcd_kv_put_async, KVOptions::PUT, *Arguments.sized("key", key), *Arguments.sized("value", value), **options)
    end

    def delete(key, **options) = call(:finish, :etcd_kv_delete_async, KVOptions::DELETE, *Arguments.sized("key", key), **options)
    def commit(transaction, **options) = call_commit(:finish, transaction, **options)

    # The value of a key, or nil.
    def [](key) = look_up(Result::KV_VALUE, key)

    # Commits the Transaction that the block builds.
    def transaction(**options, &block)
      raise ArgumentError, "no block given; to chain calls, use Transaction.new and commit" unless block

      commit(Transaction.new(&block), **options)
    end

    # Yields the value of a key, or nil, and stores the block's String with the key's lease; nil deletes the key. Returns what it has
    # stored. Otherwise like transact.
    def update(key, **options)
      raise ArgumentError, "no block given" unless block_given?

      key = Arguments.bytes("key", key)
      transact(**options) do |stm|
        value = yield stm[key]
        value.nil? ? stm.delete(key) : stm.put(key, value)
        value
      end
    end

    # Yields an STM on the calling thread, applies its writes together, and returns the block's value. If a key that was read has
    # changed, it pauses and runs the block again; timeout: limits all runs together. Nothing is written if the block is left by an
    # exception, break, return or throw. With lock: it raises LeaseLost unless etcd still has that lock.
    #
    # With combine_updates: the block may read the uncommitted result of another update, whose revisions and version are 0. Then a
    # StandardError, break, return or throw waits for that commit. If that fails, the block runs again or the commit's Error is raised.
    # Timeout::Error, Thread#kill and other exceptions pass at once. A StandardError from Thread#raise counts as the block's own.
    def transact(lock: Arguments::ABSENT, timeout: nil, context: nil, &block)
      raise ArgumentError, "no block given" unless block

      fence = Arguments.lock("lock", lock) if Arguments.given?(lock)
      STM.repeat(@calls, fence, timeout.nil? ? context : Context.new(context, timeout: timeout), &block)
    end

    # Discards the history before a revision. physical: waits until it is gone from the disk.
    def compact(revision, physical: false, **limits)
      arguments = Arguments.integer("revision", revision), Arguments.flag("physical", physical)
      @calls.finish(Result::NOTHING, :etcd_kv_compact_async, *arguments, **limits)
    end

    # Yields each KeyValue of a range of any size; see scan_pages.
    def scan(key, **options, &block)
      return to_enum(:scan, key, **options) unless block

      scan_pages(key, **options) { |page| page.each(&block) }
    end

    # Yields a KVResponse for each page of a range, all of one revision. timeout: limits each page. Options: those of get, except
    # sort: and count_only:; page_size:, where 0 lets the library choose.
    def scan_pages(key, **options)
      return to_enum(:scan_pages, key, **options) unless block_given?

      scan = new_scan(key, **options.except(:timeout, :context))
      limits = options.slice(:timeout, :context)
      while (page = @calls.on(scan).finish(Result::KV_RESPONSE, :etcd_kv_scan_next_async, **limits))
        yield page
      end
    ensure
      scan&.free
    end

    # A KVWatcher of a key or a range. A block gets it, and stops it at its end. Options: after_revision:, or start_revision:,
    # which includes that revision; prev_kv:, skip_puts:, skip_deletes:, idle_timeout:; state:, for a batch of all keys at the start and
    # after a lost history.
    def watch(key, **options)
      watcher = KVWatcher.new(@calls, key, **options)
      block_given? ? Interrupts.ensuring(-> { watcher.stop }) { yield watcher } : watcher
    end

    # A Mirror of the keys with a prefix. A block gets it, and closes it at its end.
    def mirror(prefix)
      mirror = Mirror.new(@calls, prefix)
      block_given? ? Interrupts.ensuring(-> { mirror.close }) { yield mirror } : mirror
    end

    private

    # `how` is the method of Calls: :start for a Future, or :finish for its value.
    def call(how, function, kind, *arguments, timeout: nil, context: nil, **options)
      KVOptions.new(kind, options).with do |native|
        @calls.send(how, Result::KV_RESPONSE, function, *arguments, native, timeout: timeout, context: context)
      end
    end

    def call_commit(how, transaction, lock: Arguments::ABSENT, **limits)
      Arguments.instance("transaction", transaction, Transaction).with do |txn|
        Native.etcd_kv_txn_set_lock(txn, Arguments.lock("lock", lock)) if Arguments.given?(lock)
        @calls.send(how, Result::KV_RESPONSE, :etcd_kv_commit_async, txn, **limits)
      end
    end

    # These two are the most frequent calls, and the general way would add half to their cost.
    def look_up(result, key)
      key = Arguments.bytes("key", key)
      @calls.finish_directly(result) { |client| Native.etcd_kv_get_async(client, nil, key, key.bytesize, nil) }
    end

    def write(key, value)
      key = Arguments.bytes("key", key)
      value = Arguments.bytes("value", value)
      @calls.finish_directly(Result::KV_RESPONSE) do |client|
        Native.etcd_kv_put_async(client, nil, key, key.bytesize, value, value.bytesize, nil)
      end
    end

    def new_scan(key, page_size: 0, **options)
      KVOptions.new(KVOptions::GET, options).with do |native|
        arguments = *Arguments.sized("key", key), native, Arguments.integer("page_size", page_size)
        Handle.written(:etcd_kv_scan_free, "scan") { |*places| Native.etcd_kv_scan_new(@calls.pointer, *arguments, *places) }
      end
    end
  end
end
