module EtcdClient
  # Copies what C functions return into Ruby's values.
  module Output
    class << self
      # Yields the places for an object and an error, and returns the object.
      def object
        place = Native.place
        Error.check_call { |error| yield place, error }
        Native.object_in(place)
      end

      # Yields the object in a place, and frees it.
      def take(place, free)
        pointer = Native.object_in(place)
        yield pointer
      ensure
        Native.send(free, pointer)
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

      def text(place, length)
        take(place, :etcd_string_free) { |text| Native.read(text, Native.size_in(length)).force_encoding(Encoding::UTF_8) }
      end

      def strings(place)
        take(place, :etcd_strings_free) { |list| Member.strings(list) }
      end
    end
  end
end
