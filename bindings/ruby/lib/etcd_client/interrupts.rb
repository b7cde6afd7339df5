module EtcdClient
  # Keeps short steps whole, although Thread#raise, Thread#kill, Timeout or a signal may come anywhere.
  #
  # No block here may run the application's code, or let other fibers run: the mask is that of the whole thread, and a new thread
  # inherits it. No mask holds back a signal's handler, nor Ctrl-C on older Rubies. Worker.sheltered does.
  module Interrupts
    NEVER = { Object => :never }.freeze

    class << self
      def deferred(&step) = Thread.handle_interrupt(NEVER, &step)

      # Like `ensure`, for a `cleanup` that must not be cut short. It may be called again, so it has to be idempotent.
      # With `only_failure`, it is not called if the block returns.
      # rubocop:disable Metrics, Style/Semicolon -- a method for the attempts could itself be interrupted
      def ensuring(cleanup, only_failure: false)
        begin
          begin
            value = yield
            cleanup = nil if only_failure
            value
          ensure
            Thread.handle_interrupt(NEVER) { cleanup.call; cleanup = nil } if cleanup
          end
        ensure
          # Each of two interrupts in a row can end one attempt.
          Thread.handle_interrupt(NEVER) { cleanup.call; cleanup = nil } if cleanup
        end
      ensure
        Thread.handle_interrupt(NEVER) { cleanup.call } if cleanup
      end
      # rubocop:enable Metrics, Style/Semicolon
    end
  end
  private_constant :Interrupts
end
