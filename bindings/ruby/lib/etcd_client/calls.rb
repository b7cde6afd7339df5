module EtcdClient
  # Calls the C functions whose first arguments are one object and a context.
  class Calls
    # `default_timeout` limits a `run` that has neither a timeout nor a context. The object is the Connection, or else a Handle.
    def initialize(connection, default_timeout, hook, object = connection)
      # Kept in any case, because the client's log ends with it.
      @connection = connection
      @default_timeout = default_timeout
      @hook = hook
      @object = object
    end

    def pointer = @object.pointer
    def inspect = "#<#{self.class}>"

    def on(handle)
      Calls.new(@connection, @default_timeout, @hook, handle)
    end

    def unlimited
      Calls.new(@connection, nil, @hook, @object)
    end

    # Calls an asynchronous function, and returns what Future.new takes.
    def start(function, *arguments, timeout: nil, context: nil)
      object = pointer
      Context.limit(context, timeout) do |limit|
        next Native.send(function, object, limit, *arguments) unless @hook

        Trace.new(@hook).start { Native.send(function, object, limit, *arguments) }
      end
    end

    # Whether a call that is waited for can do without a Future.
    def bare? = !@hook && !Worker.scheduled?

    # Calls an asynchronous function and waits. The block gets the etcd_future, and takes what it has brought.
    def finish(function, *arguments, timeout: nil, context: nil, &take)
      return Future.finish_bare(take) { start(function, *arguments, timeout: timeout, context: context) } if bare?

      Future.finish { Future.new(start(function, *arguments, timeout: timeout, context: context), &take) }
    end

    # Calls a blocking function, with a place for an output for each parameter of the block. After a success the block runs, even if
    # the caller is interrupted, and its value is returned.
    def run(function, *arguments, timeout: nil, context: nil, &read)
      object = pointer
      timeout = @default_timeout if timeout.nil? && context.nil?
      (@hook ? Trace.new(@hook) : Worker).run(context, timeout) do |limit|
        places = Array.new(read ? read.arity : 0) { Native.place }
        Error.check_call { |error| Native.send(function, object, limit, *arguments, *places, error) }
        read&.call(*places)
      end
    end
  end
end
