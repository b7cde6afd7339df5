require "ffi"
require_relative "functions"
require_relative "library"

module EtcdClient
  # The C API by the ffi gem. What is here, native_fiddle.rb has too.
  module Native
    # The functions as ffi gives them.
    module C
      extend FFI::Library

      begin
        ffi_lib Library.path
      rescue LoadError => e
        raise LoadError, Library.advice(e)
      end

      FUNCTIONS.each do |name, (arguments, result)|
        # blocking: the interpreter's lock is released during the call.
        types = arguments.map { |type| type == :bytes ? :pointer : type }
        attach_function name, types, result, blocking: BLOCKING_FUNCTIONS.include?(name)
      rescue FFI::NotFoundError
        raise LoadError, Library.too_old(name)
      end
    end

    # A function that returns a number or nothing needs no method around it.
    extend C

    # From text, because a method with a fixed number of parameters costs half as much as a block with a list of them.
    FUNCTIONS.each do |name, (arguments, result)|
      next unless %i[string pointer].include?(result)

      list = Array.new(arguments.size) { |index| "value#{index}" }.join(", ")
      module_eval <<~RUBY, __FILE__, __LINE__ + 1
        def self.#{name}(#{list})
          result = C.#{name}(#{list})
          #{result == :string ? 'result&.force_encoding(Encoding::UTF_8)' : 'result unless result.null?'}
        end
      RUBY
    end

    NULL = FFI::Pointer::NULL

    # nil for NULL.
    def self.present(pointer)
      pointer unless pointer.null?
    end

    # A place of memory, zeroed, where a function puts an object, a number or a bool.
    def self.place
      FFI::MemoryPointer.new(8)
    end

    # Memory for a function to copy bytes into.
    def self.buffer(size)
      FFI::MemoryPointer.new(1, size, false)
    end

    def self.object_in(place)
      present(place.read_pointer)
    end

    def self.size_in(place)
      place.read_pointer.address
    end

    def self.bool_in(place)
      place.read_uint8 != 0
    end

    def self.read(pointer, length)
      pointer.read_bytes(length)
    end

    def self.write(pointer, offset, bytes)
      pointer.put_bytes(offset, bytes)
    end

    # The UTF-8 up to the first NUL.
    def self.text(pointer)
      pointer.read_string.force_encoding(Encoding::UTF_8)
    end

    # A C function without a result, which stays valid while Ruby refers to it. Only a thread of Ruby may call it.
    def self.callback(types, &block)
      FFI::Function.new(:void, types, &block)
    end
  end
end
