module EtcdClient
  # Calls the C functions whose first arguments are one object and a context.
  class Calls
    attr_reader :pointer

    # `default_timeout` limits a `run` that has neither a timeout nor a context.
    def initialize(pointer, default_timeout, hook = nil)
      @pointer = pointer
      @default_timeout = default_timeout
      @hook = hook
    end

    def on(pointer)
      Calls.new(pointer, @default_timeout, @hook)
    end

    def unlimited
      Calls.new(@pointer, nil, @hook)
    end

    # Calls an asynchronous function, and returns what Future.new takes.
    def start(function, *arguments, timeout: nil, context: nil)
      Context.limit(context, timeout) do |limit|
        next Native.send(function, @pointer, limit, *arguments) unless @hook

        Trace.new(@hook).start { Native.send(function, @pointer, limit, *arguments) }
      end
    end

    # Calls a blocking function, with a place for an output for each parameter of the block. After a success the block runs, even if
    # the caller is interrupted, and its value is returned.
    def run(function, *arguments, timeout: nil, context: nil, &read)
      timeout = @default_timeout if timeout.nil? && context.nil?
      (@hook ? Trace.new(@hook) : Worker).run(context, timeout) do |limit|
        places = Array.new(read ? read.arity : 0) { Native.place }
        Error.check_call { |error| Native.send(function, @pointer, limit, *arguments, *places, error) }
        read&.call(*places)
      end
    end
  end
end
