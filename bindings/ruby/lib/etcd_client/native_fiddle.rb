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

    CONVERSIONS = { string: "result&.force_encoding(Encoding::UTF_8)", pointer: "result unless result.null?", bool: "result != 0" }.freeze

    # From text, because a method with a fixed number of parameters costs half as much as a block with a list of them.
    # The parameters keep their memory alive and in place during the call.
    FUNCTIONS.each do |name, (types, result)|
      values = Array.new(types.size) { |index| "value#{index}" }
      strings = values.zip(types).filter_map { |value, type| "#{value} &&= Fiddle::Pointer[#{value}]" if type == :bytes }
      arguments = values.zip(types).map { |value, type| ADDRESSES.include?(type) ? "#{value}.to_i" : value }
      module_eval <<~RUBY, __FILE__, __LINE__ + 1
        def self.#{name}(#{values.join(', ')})
          #{strings.join('; ')}
          result = C[:#{name}].call(#{arguments.join(', ')})
          #{CONVERSIONS.fetch(result, 'result')}
        end
      RUBY
    end

    NULL = Fiddle::NULL
    ZEROS = ("\0" * 8).freeze

    # nil for NULL.
    def self.present(pointer)
      pointer unless pointer.null?
    end

    # A place of memory, zeroed, where a function puts an object, a number or a bool.
    def self.place
      place = Fiddle::Pointer.malloc(8, Fiddle::RUBY_FREE)
      place[0, 8] = ZEROS
      place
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

    def self.write(pointer, offset, bytes)
      pointer[offset, bytes.bytesize] = bytes
    end

    # The UTF-8 up to the first NUL.
    def self.text(pointer)
      pointer.to_s.force_encoding(Encoding::UTF_8)
    end

    # A C function without a result, which stays valid while Ruby refers to it. Only a thread of Ruby may call it.
    def self.callback(types)
      closure = Fiddle::Closure::BlockCaller.new(TYPES[:void], TYPES.values_at(*types)) do |*values|
        yield(*values.zip(types).map { |value, type| type == :bool ? value != 0 : value })
      end
      # C has the closure's address. GC.compact moves no key of a Hash that compares by identity.
      closure.instance_variable_set(:@pin, {}.compare_by_identity.tap { |pin| pin[closure] = true })
      closure
    end
  end
end
