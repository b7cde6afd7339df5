module EtcdClient
  # Comparisons, the operations to run if all hold, `else`, and the operations to run otherwise, in that order. Each method returns
  # the transaction, which can be committed many times.
  class Transaction
    OPERATORS = { "==": Constants::EQUAL, ">": Constants::GREATER, "<": Constants::LESS, "!=": Constants::NOT_EQUAL }.freeze

    def initialize
      @steps = []
      yield self if block_given?
    end

    # Compares a key's :value, :version, :create_revision, :mod_revision or :lease, by :==, :!=, :< or :>. A missing key has the
    # number 0, and no comparison of its value holds. prefix:, from_key: or range_end: compare every key in the range.
    def if(key, field, operator, operand, **range)
      key, operator = Arguments.sized("key", key), Arguments.choice("operator", operator, OPERATORS)
      if field == :value
        value = Arguments.sized("value", operand)
        return add(:etcd_kv_txn_if_value, *key, operator, *value) if range.empty?

        return add(:etcd_kv_txn_if_range_value, *key, *Arguments.range_end(**range), operator, *value)
      end
      comparison = Arguments.choice("field", field, Arguments::FIELDS.except(:key)), operator,
                   field == :lease ? Arguments.lease(field, operand) : Arguments.integer(field, operand)
      return add(:etcd_kv_txn_if, *key, *comparison) if range.empty?

      add(:etcd_kv_txn_if_range, *key, *Arguments.range_end(**range), *comparison)
    end

    # The operations have the options of KV's, except prev_revision: and lock:.
    def get(key, **options)
      add(:etcd_kv_txn_get, *Arguments.sized("key", key), last: KVOptions.new(KVOptions::GET, options))
    end

    def put(key, value, **options)
      add(:etcd_kv_txn_put, *Arguments.sized("key", key), *Arguments.sized("value", value), last: KVOptions.new(KVOptions::PUT, options))
    end

    def delete(key, **options)
      add(:etcd_kv_txn_delete, *Arguments.sized("key", key), last: KVOptions.new(KVOptions::DELETE, options))
    end

    # Nests the transaction that the block builds.
    def transaction(&block)
      add(:etcd_kv_txn_txn, last: Transaction.new(&block))
    end

    def else
      add(:etcd_kv_txn_else)
    end

    # Yields an etcd_kv_txn. It remembers a step that failed, and the commit reports that.
    def with
      Slot.open(:etcd_kv_txn_free) do |slot|
        txn = slot.fill { Native.etcd_kv_txn_new }
        @steps.each do |function, arguments, last|
          last ? last.with { |native| Native.send(function, txn, *arguments, native) } : Native.send(function, txn, *arguments)
        end
        yield txn
      end
    end

    private

    def add(function, *arguments, last: nil)
      @steps << [function, arguments, last]
      self
    end
  end
end
