module EtcdClient
  # A key of etcd v3. `key` and `value` have etcd's bytes, marked as UTF-8 whether they are valid or not. `lease` is 0 for none.
  KeyValue = Struct.new(:key, :value, :version, :create_revision, :mod_revision, :lease) do
    # A copy of an etcd_kv, or nil.
    def self.of(pointer)
      return unless pointer

      new(Output.bytes(:etcd_kv_key, pointer), Output.bytes(:etcd_kv_value, pointer), Native.etcd_kv_version(pointer),
          Native.etcd_kv_create_revision(pointer), Native.etcd_kv_mod_revision(pointer), Native.etcd_kv_lease(pointer)).freeze
    end

    # Reads a packed block with `width` numbers for each entry. Maps each key-value, its first number and its index with the block.
    def self.unpack(packed, count, width)
      return [].freeze if count.zero?

      offset = count * width * 8
      raise NoMemoryError, "packed key-values" if packed.bytesize < offset

      numbers = packed.unpack("q#{count * width}")
      Array.new(count) do |index|
        at = ((index + 1) * width) - 6
        key_size = numbers[at]
        value_size = numbers[at + 1]
        kv = new(packed.byteslice(offset, key_size), packed.byteslice(offset + key_size, value_size),
                 numbers[at + 2], numbers[at + 3], numbers[at + 4], numbers[at + 5]).freeze
        offset += key_size + value_size
        yield kv, numbers[index * width], index
      end.freeze
    end
  end

  # The result of a get, put, delete or transaction. It enumerates `kvs`.
  class KVResponse
    include Enumerable

    # The KeyValues that were found, or with prev_kv: the previous ones.
    attr_reader :kvs
    # The store's revision; after a write, the mod_revision that it gave.
    attr_reader :revision
    # A KVResponse for each operation of a transaction that ran.
    attr_reader :parts

    # The value of the first key of an etcd_kv_response, or nil.
    def self.value_of(pointer)
      found = Native.etcd_kv_response_get(pointer, 0) or return
      length = Native.place
      Output.copy(Native.etcd_kv_value(found, length), length)
    end

    # A part gets the `responder` of its transaction.
    def initialize(pointer, responder = nil)
      @responder = responder || [Native.etcd_kv_response_cluster_id(pointer), Native.etcd_kv_response_member_id(pointer),
                                 Native.etcd_kv_response_raft_term(pointer)].freeze
      length = Native.place
      packed = Output.copy(Native.etcd_kv_response_packed(pointer, length), length)
      @kvs = KeyValue.unpack(packed, Native.etcd_kv_response_len(pointer), 6) { |kv| kv }
      @revision = Native.etcd_kv_response_revision(pointer)
      @count = Native.etcd_kv_response_count(pointer)
      @more = Native.etcd_kv_response_more(pointer)
      @succeeded = Native.etcd_kv_response_succeeded(pointer)
      @parts = Array.new(Native.etcd_kv_response_part_count(pointer)) do |index|
        KVResponse.new(Native.etcd_kv_response_part(pointer, index), @responder)
      end.freeze
      freeze
    end

    def each(&block) = kvs.each(&block)
    def empty? = kvs.empty?

    # The value of the first key, or nil.
    def value = kvs.first&.value

    # Who has answered: the ids are hexadecimal, as Member#id is. Each is nil for a response from a Mirror.
    def cluster_id = @responder[0].nonzero?&.to_s(16)
    def member_id = @responder[1].nonzero?&.to_s(16)
    def raft_term = @responder[2].nonzero?

    # Whether limit: has left keys out.
    def more? = @more

    # False if a comparison of the transaction did not hold.
    def succeeded? = @succeeded

    # The number of keys in the range, whatever the limit, or of deleted keys. With an argument or a block, Enumerable's count.
    def count(*item)
      item.empty? && !block_given? ? @count : super
    end

    # Maps keys to values.
    def to_h
      block_given? ? super : kvs.to_h { |kv| [kv.key, kv.value] }
    end
  end
end
