module EtcdClient
  # Reads the events of a watcher of either API. One that an interrupt keeps from its reader comes with the next call.
  class EventReader
    LOST = "this watcher could miss a change, because a signal's handler or a lack of memory has cut a wait short; make a new one".freeze

    # `functions` has the C functions for :next and :stop, and for :try_next and the :position if there are any.
    # `result` is what the first brings.
    def initialize(calls, handle, result, functions)
      @calls = calls.on(handle)
      @handle = handle
      @result = result
      @functions = functions
      @unread = []
      @stopped = @lost = false
      @position_before = 0
    end

    # The library counts an event as delivered that the application may not have got.
    def position = @unread.empty? ? Native.send(@functions.fetch(:position), @handle.checked) : @position_before

    def next(timeout: nil, context: nil)
      @handle.checked if @stopped || !@unread.empty?
      raise Closed, @lost ? LOST : "the watcher was stopped" if @stopped

      fetch(timeout, context) while @unread.empty?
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
        Census::WATCHES.remove(@handle)
        Error.check(Native.send(@functions.fetch(:stop), @handle, 0))
      end
    end

    private

    def fetch(timeout, context)
      try_receive(timeout, context) if @functions.key?(:try_next)
      receive(timeout, context) if @unread.empty?
    end

    # An event of a backlog needs no future, which would cost more than the event.
    def try_receive(timeout, context)
      slot = @result.slot
      event = nil
      Interrupts.ensuring(-> { empty(slot) { event ||= copy(slot) } }) do
        @handle.checked.use do |watcher|
          Context.limit(context, timeout) { |limit| Native.send(@functions.fetch(:try_next), watcher, limit, slot.place) }
        end
        event = copy(slot) if slot.pointer
      end
    end

    def copy(slot) = @result.read.call(slot.pointer)

    # Keeps the event that the block reads from the Slot, and frees that.
    def empty(slot, &event)
      keep(read(&event)) if slot.pointer && !@lost
      slot.free
    end

    def receive(timeout, context)
      event = nil
      @position_before = position if @functions.key?(:position)
      # The event is assigned before it is kept, so that a second attempt keeps no copy of it.
      @calls.with_call(@result, ->(call) { keep(event ||= read { call.read }) if brought?(call) }) do |call|
        @calls.launch(call, @functions.fetch(:next), [], timeout, context)
        event = call.value
      end
    end

    def brought?(call)
      lose if call.lost?
      call.succeeded? && !@lost
    end

    def keep(event)
      @unread << event unless @unread.last.equal?(event)
    end

    def read
      yield
    rescue StandardError, NoMemoryError, SystemStackError
      lose
      raise
    end

    # Going on would skip an event.
    def lose
      @lost = true
      stop
    end
  end
  private_constant :EventReader
end
