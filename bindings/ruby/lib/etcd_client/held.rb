module EtcdClient
  # What Lock, Session and Registration share: each holds something in etcd until it is closed, or until the end of a block.
  # Only the garbage collector frees the C object, so no thread can use it after that.
  class Held
    # Like open, for an asynchronous function of `calls` that brings the C object.
    def self.acquire(calls, owner, block, function, *arguments, **limits) # rubocop:disable Metrics/ParameterLists
      self.open(calls, owner, block) do |slot|
        calls.sheltered.finish(Result.new(self::TAKE, into: slot) { nil }, function, *arguments, **limits)
      end
    end

    # Yields the Slot for the new C object. Then calls `block` and closes the object, or returns the object if `block` is nil.
    # `owner` is a Hash that keeps it from the garbage collector while it is open.
    def self.open(calls, owner, block, &fill)
      held = new(calls, owner)
      Interrupts.ensuring(-> { held.send(:give_up) }, only_failure: block.nil?) { held.send(:hold, block, &fill) }
    end

    def initialize(calls, owner)
      @handle = Handle.new(Slot.new(self.class::FREE), self.class::NAME)
      @calls = calls.on(@handle)
      @owner = owner
      @closing = Turn.new
    end

    # Raises Forked in a child that has inherited the object.
    def pointer = @handle.checked
    def inspect = "#<#{self.class}>"

    # Gives it up; if etcd cannot be reached, the library finishes that in the background. A second close only waits for the first.
    # Closing what a forked child has inherited does nothing.
    def close(timeout: nil, context: nil)
      return if !open? || @closing.held_below?

      wait_for_first_close(@calls.limit(timeout, context)) if @closing.taken?
      @closing.take { close_once(timeout, context) if open? }
    end

    private

    def open? = @owner.key?(@handle) && @handle.contents.pointer && !@handle.inherited?

    def hold(block)
      @owner[@handle] = self
      yield @handle.contents
      block ? block.call(self) : (returned = self)
    rescue Exception # also Interrupt and SystemExit, which a loss must not replace
      failed = true
      raise
    ensure
      leave(quietly: failed || Thread.current.status == "aborting") unless returned
    end

    def leave(quietly:)
      close
    rescue LeaseLost, ConditionFailed
      raise unless quietly
    rescue Error
      # The block's work is done, and the library keeps trying to remove the key.
    end

    # A Mutex cannot be waited for with a limit.
    def wait_for_first_close(limit)
      nil while @closing.taken? && !limit.wait(timeout: 0.005)
      raise limit.error if @closing.taken? && limit.ended?
    end

    def close_once(timeout, context)
      refused = false
      Interrupts.ensuring(-> { give_up unless refused }) do
        @calls.releasing.finish(Result::NOTHING, self.class::CLOSE, timeout: timeout, context: context)
        forget
      rescue Error, TypeError => e
        refused = e.is_a?(InvalidArgument) || e.is_a?(TypeError)
        forget unless refused
        raise
      end
    end

    # After an interrupt, this leaves the rest to the library without waiting for etcd. It has no hook.
    def give_up
      if open?
        Worker.sheltered { Slot.open(:etcd_future_free) { |future| future.fill { Native.send(self.class::CLOSE, @handle, nil) } } }
      end
      forget
    end

    def forget
      @owner.delete(@handle)
      nil
    end
  end
end
