module EtcdClient
  # A Mutex that also works inside a trap, where Ruby refuses to wait for one.
  class Turn
    def initialize
      @mutex = Mutex.new
      @thread = nil
    end

    def taken? = @mutex.locked?

    # Whether its holder cannot go on until the caller has returned, as when a trap has interrupted it.
    def held_below? = @mutex.owned? || (@mutex.locked? && @thread == Thread.current && trapped?)

    def take(&block)
      raise ThreadError, "a trap has interrupted another use of this object; try again outside the trap" if held_below?
      return @mutex.synchronize { hold(&block) } unless trapped?

      Interrupts.ensuring(-> { @mutex.unlock if @mutex.owned? }) do
        sleep 0.001 until @mutex.try_lock
        hold(&block)
      end
    end

    private

    def hold
      @thread = Thread.current
      yield
    ensure
      @thread = nil
    end

    def trapped?
      Mutex.new.synchronize { false }
    rescue ThreadError
      true
    end
  end
  private_constant :Turn
end
