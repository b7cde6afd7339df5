module EtcdClient
  # Lists of keys and values on their way to C and back, without a call of C for each.
  module KeyList
    WORD = [0].pack("J").bytesize

    class << self
      # An Array of its own, so that the caller may change the list while the call runs.
      def of(name, list, accepted)
        raise TypeError, "#{name}: has to be #{accepted}, not #{list.nil? ? 'nil' : list.class}" unless list.is_a?(Enumerable)

        list.to_a.dup
      end

      # The keys and the values.
      def split(hash)
        pairs = of("hash", hash, "a Hash or an Enumerable of pairs")
        wrong = pairs.index { |pair| !pair.is_a?(Array) || pair.size != 2 }
        raise TypeError, "hash: the item at index #{wrong} is not a pair of a key and a value" if wrong

        [pairs.map(&:first), pairs.map(&:last)]
      end

      # The array of pointers and that of lengths. They are not in Strings, which the garbage collector may move.
      def native(name, items)
        strings = items.map { |item| Arguments.bytes(name, item) }
        lengths = strings.map(&:bytesize)
        [pointers(strings.join, lengths), words(lengths)]
      end

      # A KeyValue or nil for each key of a get_many.
      def found_in(response)
        packed = Output.bytes(:etcd_kv_response_packed, response)
        KeyValue.unpack(packed, Native.etcd_kv_response_len(response), 6) { |kv, key_size| kv unless key_size.zero? }
      end

      private

      # The bytes follow the pointers in the same memory, so that the argument keeps them alive.
      def pointers(joined, lengths)
        start = lengths.size * WORD
        buffer(start + joined.bytesize).tap do |memory|
          address = memory.to_i + start
          Native.write(memory, 0, lengths.map { |length| (address += length) - length }.pack("J*"))
          Native.write(memory, start, joined)
        end
      end

      def words(numbers) = buffer(numbers.size * WORD).tap { |memory| Native.write(memory, 0, numbers.pack("J*")) }

      # An allocation of no bytes may give NULL, to which nothing can be written.
      def buffer(size) = Native.buffer(size + 1)
    end
  end
  private_constant :KeyList
end
