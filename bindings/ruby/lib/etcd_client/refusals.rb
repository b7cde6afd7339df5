module EtcdClient
  # Tells a block that gives up, by a StandardError, break, return or throw, from one that is interrupted.
  module Refusals
    THROWS = :etcd_client_timeout_throws

    # Before its version 0.4, Timeout ends a block by a throw, which an `ensure` cannot tell from a break. So this counts them.
    module TimeoutThrow
      def exception(*) = Refusals.counting_throws(1) { super }
    end

    # A timeout that has ended inside the block does not count.
    module TimeoutCatch
      def catch(*) = Refusals.counting_throws(0) { super }
    end

    class << self
      # Returns the block's value. If the block gives up, it calls `handler` on the way out.
      def intercept(handler)
        observe_timeouts
        before = silent_interrupts
        result = yield
        returned = true
        result
      rescue Exception => e # rubocop:disable Lint/RescueException -- it is raised again
        interrupted = interrupt?(e)
        raise
      ensure
        handler.call if !returned && !interrupted && before == silent_interrupts
      end

      # Adds to this fiber's count, and restores it if the block returns.
      def counting_throws(added)
        before = throws
        Thread.current[THROWS] = before + added
        yield.tap { Thread.current[THROWS] = before }
      end

      private

      def throws = Thread.current[THROWS] || 0
      def interrupt?(error) = !error.is_a?(StandardError) || (defined?(::Timeout::Error) && error.is_a?(::Timeout::Error))

      # Changes with each interrupt that comes without an exception.
      def silent_interrupts = [throws, Thread.current.status == "aborting"]

      def observe_timeouts
        return unless defined?(::Timeout::Error) && ::Timeout::Error.respond_to?(:catch) && !::Timeout::Error.include?(TimeoutThrow)

        ::Timeout::Error.singleton_class.prepend(TimeoutCatch)
        ::Timeout::Error.prepend(TimeoutThrow)
      end
    end
  end
  private_constant :Refusals
end
