module EtcdClient
  # The v3 API: Client#kv. prefix: true, from_key: true or range_end: make a key the start of a range.
  class KV
    include Part

    NO_LOCK = Object.new.freeze
    RESPONSE = ->(future) { KVResponse.of_future(future) }
    private_constant :NO_LOCK, :RESPONSE

    # Reads a key or a range; a missing key gives an empty KVResponse. Options: after_key:, limit:, revision:, serializable:,
    # keys_only:, count_only:; sort:, such as :value or [:mod_revision, :desc]; mod_revisions: and create_revisions:, which are Ranges.
    def get_async(key, **options)
      start(:etcd_kv_get_async, KVOptions::GET, *Arguments.sized("key", key), **options)
    end

    # Options: lease:, ttl:, prev_kv:, ignore_value:, ignore_lease:. With prev_revision: it raises ConditionFailed unless that is the
    # key's mod_revision (0: no such key). With lock: it raises LeaseLost unless etcd still has that lock.
    def put_async(key, value, **options)
      start(:etcd_kv_put_async, KVOptions::PUT, *Arguments.sized("key", key), *Arguments.sized("value", value), **options)
    end

    # Deletes a key or a range. Options: prev_kv:, prev_revision:, lock:.
    def delete_async(key, **options)
      start(:etcd_kv_delete_async, KVOptions::DELETE, *Arguments.sized("key", key), **options)
    end

    # Runs a Transaction. With lock: neither branch runs unless etcd still has that lock.
    def commit_async(transaction, lock: NO_LOCK, **limits)
      Arguments.instance("transaction", transaction, Transaction).with do |txn|
        Native.etcd_kv_txn_set_lock(txn, Arguments.lock("lock", lock)) unless lock.equal?(NO_LOCK)
        Future.kv_response(@calls.start(:etcd_kv_commit_async, txn, **limits))
      end
    end

    def get(key, **options)
      return KVResponse.take(look_up(key)) if options.empty? && @calls.bare?

      finish(:etcd_kv_get_async, KVOptions::GET, *Arguments.sized("key", key), **options)
    end

    def put(key, value, **options)
      finish(:etcd_kv_put_async, KVOptions::PUT, *Arguments.sized("key", key), *Arguments.sized("value", value), **options)
    end

    def delete(key, **options) = finish(:etcd_kv_delete_async, KVOptions::DELETE, *Arguments.sized("key", key), **options)
    def commit(transaction, **options) = Future.finish { commit_async(transaction, **options) }

    # The value of a key, or nil.
    def [](key) = @calls.bare? ? KVResponse.take_value(look_up(key)) : get(key).value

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
    def transact(lock: NO_LOCK, timeout: nil, context: nil, &block)
      raise ArgumentError, "no block given" unless block

      fence = Arguments.lock("lock", lock) unless lock.equal?(NO_LOCK)
      STM.repeat(@calls, fence, timeout.nil? ? context : Context.new(context, timeout: timeout), &block)
    end

    # Discards the history before a revision. physical: waits until it is gone from the disk.
    def compact(revision, physical: false, **limits)
      @calls.run(:etcd_kv_compact, Arguments.integer("revision", revision), Arguments.flag("physical", physical), **limits)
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
      while (page = Future.finish { Future.kv_response(@calls.on(scan).start(:etcd_kv_scan_next_async, **limits)) })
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
      block_given? ? yield(watcher) : watcher
    ensure
      watcher&.stop if block_given?
    end

    # A Mirror of the keys with a prefix. A block gets it, and closes it at its end.
    def mirror(prefix)
      mirror = Mirror.new(@calls, prefix)
      block_given? ? yield(mirror) : mirror
    ensure
      mirror&.close if block_given?
    end

    private

    def start(function, kind, *arguments, timeout: nil, context: nil, **options)
      KVOptions.new(kind, options).with do |native|
        Future.kv_response(@calls.start(function, *arguments, native, timeout: timeout, context: context))
      end
    end

    def finish(function, kind, *arguments, timeout: nil, context: nil, **options)
      KVOptions.new(kind, options).with do |native|
        @calls.finish(function, *arguments, native, timeout: timeout, context: context) do |future|
          KVResponse.take(KVResponse.of_future(future))
        end
      end
    end

    # The etcd_kv_response for one key. This is the most frequent call, and the general way would add half to its cost.
    def look_up(key)
      key = Arguments.string("key", key)
      client = @calls.pointer
      Future.finish_bare(RESPONSE) { Native.etcd_kv_get_async(client, nil, key, key.bytesize, nil) }
    end

    def new_scan(key, page_size: 0, **options)
      KVOptions.new(KVOptions::GET, options).with do |native|
        arguments = *Arguments.sized("key", key), native, Arguments.integer("page_size", page_size)
        Handle.new(Output.object { |*places| Native.etcd_kv_scan_new(@calls.pointer, *arguments, *places) }, :etcd_kv_scan_free, "scan")
      end
    end
  end
end
