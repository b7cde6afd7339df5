module EtcdClient
  # Reads the events of a watcher of either API. One that an interrupt keeps from its reader comes with the next call.
  class EventReader
    LOST = "a signal's handler has interrupted this watcher just as it began to wait, so it could miss a change; make a new one".freeze

    # `functions` has the C functions to read (:next) and to :stop, and `result` what the first brings.
    def initialize(calls, handle, result, functions)
      @calls = calls.on(handle)
      @handle = handle
      @result = result
      @functions = functions
      @unread = []
      @stopped = @lost = false
    end

    # The oldest event that the library has delivered and the application has not got, or nil.
    def undelivered = @unread.first

    def next(timeout: nil, context: nil)
      raise Closed, @lost ? LOST : "the watcher was stopped" if @stopped

      receive(timeout, context) while @unread.empty?
      @unread.shift || self.next(timeout: timeout, context: context)
    end

    # Like next, but nil once the watcher is stopped or its client closed.
    def next_unless_closed(context)
      self.next(context: context)
    rescue Closed
      raise if @lost
    end

    def stop
      return if @handle.inherited?

      Interrupts.deferred do
        @stopped = true
        Error.check(Native.send(@functions.fetch(:stop), @handle, 0))
      end
    end

    private

    def receive(timeout, context)
      event = nil
      salvage = lambda do |call|
        next lose if call.lost?

        keep(event ||= call.read) if call.succeeded?
      end
      @calls.with_call(@result, salvage) do |call|
        @calls.launch(call, @functions.fetch(:next), [], timeout, context)
        event = call.value
      end
    end

    def keep(event)
      @unread << event unless @unread.last.equal?(event)
    end

    # The future that nobody can free would take the next event with it.
    def lose
      @lost = true
      stop
    end
  end
  private_constant :EventReader
end
