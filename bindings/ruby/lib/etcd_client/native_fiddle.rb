require "fiddle"
require_relative "functions"
require_relative "library"

module EtcdClient
  # The C API by Ruby's own Fiddle. What is here, native_ffi.rb has too. A thread of the library cannot call it back.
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

    # Fiddle would convert a pointer by Kernel#Integer, which swallows a Thread#kill, a Timeout or a Ctrl-C that comes at that moment.
    # So it gets addresses.
    ADDRESSES = %i[pointer bytes].freeze
    ARGUMENT_TYPES = TYPES.merge(ADDRESSES.to_h { |type| [type, Fiddle::TYPE_UINTPTR_T] }).freeze

    C = FUNCTIONS.to_h do |name, (arguments, result)|
      keeps_lock = !BLOCKING_FUNCTIONS.include?(name)
      [name, Fiddle::Function.new(HANDLE[name.to_s], ARGUMENT_TYPES.values_at(*arguments), TYPES[result], need_gvl: keeps_lock)]
    rescue Fiddle::DLError
      raise LoadError, Library.too_old(name)
    end.freeze

    FUNCTIONS.each do |name, (types, result)|
      function = C[name]
      pointers = types.each_index.select { |index| ADDRESSES.include?(types[index]) }
      case result
      when :string then define_singleton_method(name) { |*values| invoke(function, values, pointers)&.force_encoding(Encoding::UTF_8) }
      when :pointer then define_singleton_method(name) { |*values| present(invoke(function, values, pointers)) }
      when :bool then define_singleton_method(name) { |*values| invoke(function, values, pointers) != 0 }
      else define_singleton_method(name) { |*values| invoke(function, values, pointers) }
      end
    end

    # `pointers` are the indexes of the values that go as addresses. `values` keeps their memory alive and in place during the call.
    def self.invoke(function, values, pointers)
      arguments = values.dup
      pointers.each do |index|
        values[index] = Fiddle::Pointer[values[index]] if values[index].is_a?(String)
        arguments[index] = values[index].to_i
      end
      function.call(*arguments)
    end
    private_class_method :invoke

    # nil for NULL.
    def self.present(pointer)
      pointer unless pointer.null?
    end

    # A place of memory, zeroed, where a function puts an object, a number or a bool.
    def self.place
      Fiddle::Pointer.malloc(Fiddle::SIZEOF_LONG_LONG, Fiddle::RUBY_FREE).tap { |place| place[0, place.size] = "\0" * place.size }
    end

    # Memory for a function to copy bytes into.
    def self.buffer(size)
      Fiddle::Pointer.malloc(size, Fiddle::RUBY_FREE)
    end

    def self.object_in(place)
      present(place.ptr)
    end

    def self.size_in(place)
      place.ptr.to_i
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
