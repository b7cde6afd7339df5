module EtcdClient
  # What Lock, Session and Registration share: each holds something in etcd until it is closed, or until the end of a block.
  # Only the garbage collector frees the C object, so no thread can use it after that.
  class Held
    # Yields a Method that takes the place with the new C object. Then calls `block` and closes the object, or returns the object
    # if `block` is nil. `owner` is a Hash that keeps it from the garbage collector while it is open.
    def self.open(calls, owner, block)
      held = new(calls, owner)
      yield held.method(:adopt)
      block ? block.call(held) : (returned = held)
    rescue Exception # also Interrupt and SystemExit, which a loss must not replace
      failed = true
      raise
    ensure
      begin
        held&.send(:leave, quietly: failed || Thread.current.status == "aborting") unless returned
      ensure
        # If that was interrupted, this gives the object up without waiting for etcd.
        held&.send(:leave, quietly: true, timeout: 0) unless returned
      end
    end

    def initialize(calls, owner)
      @calls = calls
      @owner = owner
    end

    # Raises Forked in a child that has inherited the object.
    def pointer = @handle.pointer
    def inspect = "#<#{self.class}>"

    # Gives it up; if etcd cannot be reached, the library finishes that in the background. Closing twice does nothing, and neither
    # does closing what a forked child has inherited.
    def close(timeout: nil, context: nil)
      return if !@owner.key?(self) || @handle.inherited?

      @calls.run(self.class::CLOSE, timeout: timeout, context: context)
      forget
    rescue Error => e
      forget unless e.is_a?(InvalidArgument)
      raise
    end

    private

    def adopt(place)
      @handle = Handle.new(Native.object_in(place), self.class::FREE, self.class::NAME)
      # For what a forked child may still ask, such as whether it holds the lock.
      @pointer = @handle.pointer
      @calls = @calls.on(@handle)
      @owner[self] = true
      self
    end

    def forget
      @owner.delete(self)
      nil
    end

    def leave(quietly:, timeout: nil)
      close(timeout: timeout)
    rescue LeaseLost, ConditionFailed
      raise unless quietly
    rescue Error
      # The block's work is done, and the library keeps trying to remove the key.
    end
  end
end
