module EtcdClient
  # The key-values of a large response, which stay in one String until they are used. A Hash of them needs no KeyValue, and
  # making those takes more than half of the time.
  class PackedKeyValues
    # Fewer are unpacked at once.
    MIN_COUNT = 16
    # Each entry has six numbers, of which the first two are the sizes of its key and its value.
    WIDTH = 6
    SIZES = "q2x32".freeze

    # A frozen Array of KeyValues, or an object whose `to_a` gives one.
    def self.of(packed, count)
      return KeyValue.unpack(packed, count, WIDTH) { |kv| kv } if count < MIN_COUNT
      raise NoMemoryError, "packed key-values" if packed.bytesize < count * WIDTH * 8

      new(packed, count)
    end

    def initialize(packed, count)
      # The String, and then the Array. As one variable, it needs no lock between threads.
      @contents = packed
      @count = count
    end

    def to_a
      contents = @contents
      return contents if contents.is_a?(Array)

      @contents = KeyValue.unpack(contents, @count, WIDTH) { |kv| kv }
    end

    # Maps keys to values, or returns nil if there are KeyValues already.
    def values_by_key
      packed = @contents
      return if packed.is_a?(Array)

      values = {}
      each_entry(packed) do |offset, key_size, value_size|
        # A Hash would copy a key that is not frozen.
        values[packed.byteslice(offset, key_size).freeze] = packed.byteslice(offset + key_size, value_size)
      end
      values
    end

    def inspect = to_a.inspect

    # Ractor.make_shareable freezes everything that a response holds.
    def freeze
      to_a
      super
    end

    private

    # Yields where each key begins, its size, and that of its value.
    def each_entry(packed)
      sizes = packed.unpack(SIZES * @count)
      offset = @count * WIDTH * 8
      until sizes.empty?
        key_size = sizes.shift
        value_size = sizes.shift
        yield offset, key_size, value_size
        offset += key_size + value_size
      end
    end
  end
  private_constant :PackedKeyValues
end
