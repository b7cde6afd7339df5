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

    FUNCTIONS.each do |name, (_, result)|
      case result
      when :string then define_singleton_method(name) { |*arguments| C.send(name, *arguments)&.force_encoding(Encoding::UTF_8) }
      when :pointer then define_singleton_method(name) { |*arguments| present(C.send(name, *arguments)) }
      else define_singleton_method(name) { |*arguments| C.send(name, *arguments) }
      end
    end

    # nil for NULL.
    def self.present(pointer)
      pointer unless pointer.null?
    end

    # A place of memory, zeroed, where a function puts an object, a number or a bool.
    def self.place
      FFI::MemoryPointer.new(:int64)
    end

    def self.object_in(place)
      present(place.read_pointer)
    end

    def self.bool_in(place)
      place.read_uint8 != 0
    end

    def self.read(pointer, length)
      pointer.read_bytes(length)
    end

    # The UTF-8 up to the first NUL.
    def self.text(pointer)
      pointer.read_string.force_encoding(Encoding::UTF_8)
    end

    # A C function without a result. Only a thread of Ruby may call it.
    def self.callback(types, &block)
      FFI::Function.new(:void, types, &block)
    end

    # A pointer that is freed by the garbage collector, or by Native.free.
    def self.owned(pointer, free)
      FFI::AutoPointer.new(pointer, C.method(free))
    end

    def self.free(owned)
      owned.free
    end
  end
end
