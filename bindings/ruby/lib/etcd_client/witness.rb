require "fiber" unless Fiber.respond_to?(:current)

module EtcdClient
  # Tells an interrupt from a hook's own failure. Ruby does not, and a mask would pass to each thread that the hook starts.
  # So a thread or fiber that runs a hook notes what is sent to it by `raise`, which Timeout uses too, and changes nothing else.
  class Witness
    TIMEOUT = "/timeout.rb".freeze
    # Under a fiber scheduler any other exception stops a task, which the scheduler may raise without Fiber#raise.
    FAILURES = [StandardError, ScriptError, NoMemoryError, SystemStackError].freeze

    # One call of `raise`. `queued` is false until the target has it. `own` is true for a Timeout that the hook has begun.
    Sent = Struct.new(:arguments, :queued, :own) do
      def became?(exception)
        first, message = arguments
        return exception.equal?(first) if own

        case first
        when Class then exception.is_a?(first)
        # With a message, Ruby raises a copy.
        when Exception then exception.equal?(first) || (message && exception.instance_of?(first.class))
        else exception.instance_of?(RuntimeError)
        end
      end
    end

    # Extends the thread or fiber.
    module Notes
      # One interrupt ends a hook, and only the hook's own timeouts can come between it and the end.
      KEPT = 4

      ruby2_keywords def raise(*arguments)
        sent = Sent.new(arguments, is_a?(Fiber), caller_locations(1, 1).first&.path&.end_with?(TIMEOUT) && Witness.timeout_in_hook?(self))
        @etcd_client_sent = [*etcd_client_sent.last(KEPT - 1), sent]
        super
      ensure
        sent&.queued = true
      end

      private

      def etcd_client_sent = @etcd_client_sent ||= []
    end

    def self.timeout_in_hook?(target)
      paths = target.backtrace_locations.to_a.map(&:path)
      paths.take(paths.index(Hook::PATH) || 0).any? { |path| path&.end_with?(TIMEOUT) }
    end

    # Begins to watch the current thread and fiber.
    def initialize
      @targets = Worker.scheduled? ? [Thread.current, Fiber.current] : [Thread.current]
      @targets.each { |target| target.extend(Notes) unless target.is_a?(Notes) }
      @earlier = all
      @arrived = @earlier.select(&:queued)
    end

    # Whether an exception is the end of the program or of a task, or was sent since then.
    def interrupt?(exception)
      return true if exception.is_a?(SystemExit) || exception.is_a?(SignalException)
      return true if Worker.scheduled? && FAILURES.none? { |failure| exception.is_a?(failure) }

      without(@arrived).any? { |sent| sent.became?(exception) }
    end

    # Whether leaving without an exception may be an interrupt: Thread#kill, or a Timeout, which older Rubies deliver by throw.
    def jump? = Thread.current.status == "aborting" || without(@arrived).any?

    # Raises an interrupt again that the hook has rescued.
    def repeat
      rescued = without(@earlier).find { |sent| !sent.own && sent.queued }
      raise(*rescued.arguments) if rescued && !Thread.pending_interrupt?
    end

    private

    def all = @targets.flat_map { |target| target.send(:etcd_client_sent) }
    def without(known) = all.reject { |sent| known.any? { |other| other.equal?(sent) } }
  end
  private_constant :Witness
end
