module EtcdClient
  # Calls the C functions whose first arguments are one object and a context.
  class Calls
    # `default_timeout` is that of a call with neither a timeout nor a context. The object is the Connection, or else a Handle.
    def initialize(connection, default_timeout, hook, object = connection, sheltered: false)
      # Kept in any case, because the client's log ends with it.
      @connection = connection
      @default_timeout = default_timeout
      @hook = hook
      @object = object
      @sheltered = sheltered
    end

    # The object's Handle.
    def pointer = @object.checked
    def combines_updates? = @connection.combines_updates?
    def inspect = "#<#{self.class}>"

    def on(handle) = Calls.new(@connection, @default_timeout, @hook, handle)

    # For a call that holds something in etcd: see PendingCall#start.
    def sheltered = Calls.new(@connection, @default_timeout, @hook, @object, sheltered: true)

    # For a call that releases something in etcd. With a hook its future is lazy, and would never start if it were lost.
    def releasing = @hook ? sheltered : self

    # A Context with the limits that a call with these arguments has.
    def limit(timeout, context) = Context.new(context, timeout: timeout || (@default_timeout unless context))

    # Calls an asynchronous function that brings a Result, and returns a Future.
    def start(result, function, *arguments, timeout: nil, context: nil)
      call = PendingCall.new(result, @hook && Trace.new(@hook))
      future = Future.new(call)
      Interrupts.ensuring(-> { call.discard }, only_failure: true) { launch(call, function, arguments, timeout, context) }
      future
    ensure
      call&.end_hook
    end

    # The same, but it waits and returns the value. However the caller leaves, the call has ended by then.
    def finish(result, function, *arguments, timeout: nil, context: nil)
      with_call(result) do |call|
        launch(call, function, arguments, timeout, context)
        call.value
      end
    end

    # The same for a call of the client without limits, which the block makes.
    def finish_directly(result)
      client = @object.checked.contents.pointer
      return with_call(result) { |call| call.start(false) { yield client }.value } if @hook || Fiber.scheduler

      call = PendingCall.new(result, nil)
      Interrupts.ensuring(-> { call.discard }) { call.fill { yield client } && call.value }
    end

    # Yields a PendingCall to launch. At the end of the block it is ended and freed. `salvage` gets it between the two.
    def with_call(result, salvage = nil)
      call = PendingCall.new(result, @hook && Trace.new(@hook))
      Interrupts.ensuring(-> { call.discard(salvage) }) do
        yield call
      ensure
        # So that other fibers run until the call of a stopped one has ended.
        call.wind_down if Worker.scheduled?
      end
    ensure
      call&.end_hook if @hook
    end

    def launch(call, function, arguments, timeout, context)
      @object.checked.use do |object|
        Context.limit(context, timeout) { |limit| call.start(@sheltered) { Native.send(function, object, limit, *arguments) } }
      end
    end
  end
end
