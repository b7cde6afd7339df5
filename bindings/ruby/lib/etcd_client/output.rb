module EtcdClient
  # Copies what C functions return into Ruby's values.
  module Output
    class << self
      # Calls a function with `arguments` and the places for an object and an error. Yields the object, and frees it with `free`.
      def of(function, *arguments, free:)
        Slot.open(free) do |slot|
          Error.check_call { |error| Native.send(function, *arguments, slot.place, error) }
          yield slot.pointer
        end
      end

      # `type` is a directive of String#unpack.
      def number(place, type = "q")
        Native.read(place, 8).unpack1(type)
      end

      # Calls a function that returns bytes and writes their length to its last argument.
      def bytes(function, *arguments)
        length = Native.place
        copy(Native.send(function, *arguments, length), length)
      end

      # The bytes at a pointer, or none for nil. `length` is the place with their number.
      def copy(pointer, length)
        (pointer ? Native.read(pointer, Native.size_in(length)) : +"").force_encoding(Encoding::UTF_8)
      end
    end
  end
end
