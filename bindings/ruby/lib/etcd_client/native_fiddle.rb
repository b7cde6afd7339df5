require "fiddle"
require_relative "functions"
require_relative "library"

module EtcdClient
  # The C API by Ruby's own Fiddle. What is here, native_ffi.rb has too. Fiddle releases the interpreter's lock during every call;
  # a thread of the library cannot call it back.
  module Native
    begin
      HANDLE = Fiddle.dlopen(Library.path)
    rescue Fiddle::DLError => e
      raise LoadError, Library.advice(e)
    end

    TYPES = {
      void: Fiddle::TYPE_VOID,
      pointer: Fiddle::TYPE_VOIDP,
      bytes: Fiddle::TYPE_VOIDP,
      string: Fiddle::TYPE_CONST_STRING,
      bool: Fiddle::TYPE_CHAR,
      int: Fiddle::TYPE_INT,
      int32: Fiddle::TYPE_INT,
      uint32: -Fiddle::TYPE_INT,
      int64: Fiddle::TYPE_LONG_LONG,
      uint64: -Fiddle::TYPE_LONG_LONG,
      size_t: Fiddle::TYPE_SIZE_T
    }.freeze

    C = FUNCTIONS.to_h do |name, (arguments, result)|
      [name, Fiddle::Function.new(HANDLE[name.to_s], TYPES.values_at(*arguments), TYPES[result])]
    rescue Fiddle::DLError
      raise LoadError, Library.too_old(name)
    end.freeze

    FUNCTIONS.each do |name, (_, result)|
      function = C[name]
      case result
      when :string then define_singleton_method(name) { |*arguments| function.call(*arguments)&.force_encoding(Encoding::UTF_8) }
      when :pointer then define_singleton_method(name) { |*arguments| present(function.call(*arguments)) }
      when :bool then define_singleton_method(name) { |*arguments| function.call(*arguments) != 0 }
      else define_singleton_method(name) { |*arguments| function.call(*arguments) }
      end
    end

    # nil for NULL.
    def self.present(pointer)
      pointer unless pointer.null?
    end

    # A place of memory, zeroed, where a function puts an object, a number or a bool.
    def self.place
      Fiddle::Pointer.malloc(Fiddle::SIZEOF_LONG_LONG, Fiddle::RUBY_FREE).tap { |place| place[0, place.size] = "\0" * place.size }
    end

    def self.object_in(place)
      present(place.ptr)
    end

    def self.bool_in(place)
      place[0] != 0
    end

    def self.read(pointer, length)
      pointer[0, length]
    end

    # The UTF-8 up to the first NUL.
    def self.text(pointer)
      pointer.to_s.force_encoding(Encoding::UTF_8)
    end

    # A C function without a result. Only a thread of Ruby may call it.
    def self.callback(types)
      Fiddle::Closure::BlockCaller.new(TYPES[:void], TYPES.values_at(*types)) do |*values|
        yield(*values.zip(types).map { |value, type| type == :bool ? value != 0 : value })
      end
    end

    # A pointer that is freed by the garbage collector, or by Native.free.
    def self.owned(pointer, free)
      Fiddle::Pointer.new(pointer.to_i, 0, C.fetch(free).to_i)
    end

    def self.free(owned)
      owned.call_free
    end
  end
end
