module EtcdClient
  # The reads and writes of one run of the block of KV#transact, for any number of threads. All reads see one revision, and the
  # writes wait for the end of the block. After one of them has failed, the run writes nothing, even if the block rescues the Error.
  class STM
    PUT = KVOptions::Kind.new(KVOptions::PUT.create, KVOptions::PUT.free, KVOptions::PUT.setters.slice(:lease, :ttl)).freeze
    Run = Struct.new(:conflicts, :ended)
    private_constant :PUT, :Run

    # Yields an STM and commits it, until there is no conflict. `lock` is an etcd_lock or nil.
    def self.repeat(calls, lock, context, &block)
      handle = Handle.written(:etcd_kv_stm_free, "transaction") { |*places| Native.etcd_kv_stm_new(calls.pointer, lock, *places) }
      calls = calls.on(handle)
      # Other updates of the key may be waiting for this one.
      Interrupts.ensuring(-> { handle.free }) do
        # Kernel#loop would swallow a StopIteration of the block.
        committed, result = new(calls, context).send(:run, &block) until committed
        result
      end
    end

    def initialize(calls, context)
      @calls = calls
      @context = context
      # A copy of the STM shares it.
      @run = Run.new([], false)
    end

    # The KeyValue of a key, or nil. After a put of the key it has the new value, and 0 for the revisions, the version and the lease.
    def get(key)
      key = Arguments.sized("key", key)
      refuse_when_ended
      finish(:etcd_kv_stm_get_async, *key).first
    rescue ConditionFailed => e
      @run.conflicts << e
      raise
    end

    # The value of a key, or nil.
    def [](key) = get(key)&.value

    # The key keeps its lease, unless lease: or ttl: gives it another, or this run has deleted it.
    def put(key, value, **options)
      KVOptions.new(PUT, options).with { |native| change(:etcd_kv_stm_put, key, *Arguments.sized("value", value), native) }
    end

    def []=(key, value)
      put(key, value)
    end

    def delete(key) = change(:etcd_kv_stm_delete, key)

    private

    # Returns whether the run was committed, and the block's value.
    def run(&block)
      # This return takes the place of the block's exception, break, return or throw.
      confirm = proc { return false if discard && !commit }
      result = @calls.combines_updates? ? Refusals.intercept(confirm) { result_of(&block) } : result_of(&block)
      [commit, result]
    end

    def result_of
      yield self
    rescue ConditionFailed => e
      # After a conflict of a read, the commit begins the next run. That of any other call is the block's own failure.
      raise unless @run.conflicts.any? { |conflict| conflict.equal?(e) }
    ensure
      @run.ended = true
    end

    # Returns whether a commit has to confirm what the run has read.
    def discard = @calls.pointer.use { |stm| Native.etcd_kv_stm_discard(stm) }

    def commit
      finish(:etcd_kv_stm_commit_async)
      true
    rescue ConditionFailed
      false
    end

    def change(function, key, *arguments)
      refuse_when_ended
      status = @calls.pointer.use { |stm| Native.send(function, stm, *Arguments.sized("key", key), *arguments) }
      return if status.zero?

      # A write tells only a status. The next read raises the reason, and sends nothing.
      get(key)
      Error.check(status)
    end

    def finish(function, *arguments)
      @calls.finish(Result::KV_RESPONSE, function, *arguments, context: @context)
    end

    def refuse_when_ended
      raise Closed, "the block of this STM has ended; use an STM only inside the block that gets it" if @run.ended
    end
  end
end
