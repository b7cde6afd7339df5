module EtcdClient
  # Calls the C functions whose first arguments are one object and a context.
  class Calls
    attr_reader :pointer

    # `default_timeout` limits a `run` that has neither a timeout nor a context.
    def initialize(pointer, default_timeout)
      @pointer = pointer
      @default_timeout = default_timeout
    end

    def on(pointer)
      Calls.new(pointer, @default_timeout)
    end

    def unlimited
      Calls.new(@pointer, nil)
    end

    # Calls an asynchronous function, and returns its etcd_future.
    def start(function, *arguments, timeout: nil, context: nil)
      Context.limit(context, timeout) { |limit| Native.send(function, @pointer, limit, *arguments) }
    end

    # Calls a blocking function, with a place for an output for each parameter of the block. After a success the block runs, even if
    # the caller is interrupted, and its value is returned.
    def run(function, *arguments, timeout: nil, context: nil, &read)
      timeout = @default_timeout if timeout.nil? && context.nil?
      Worker.run(context, timeout) do |limit|
        places = Array.new(read ? read.arity : 0) { Native.place }
        Error.check_call { |error| Native.send(function, @pointer, limit, *arguments, *places, error) }
        read&.call(*places)
      end
    end
  end
end
