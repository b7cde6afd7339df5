require "fiber" unless Fiber.respond_to?(:current)

module EtcdClient
  # Tells an interrupt from a hook's own failure. Ruby does not, and a mask would pass to each thread that the hook starts.
  # So a thread or fiber that runs a hook notes what is sent to it by `raise`, which Timeout uses too, and changes nothing else.
  class Witness
    # `queued` is false until `raise` has returned.
    Sent = Struct.new(:arguments, :queued)

    # Extends the thread or fiber.
    module Notes
      # One interrupt ends a hook, and only the hook's own timeouts can come between it and the end.
      KEPT = 4

      ruby2_keywords def raise(*arguments)
        sent = Sent.new(arguments, false)
        @etcd_client_sent = [*etcd_client_sent.last(KEPT - 1), sent]
        super
      ensure
        sent&.queued = true
      end

      private

      def etcd_client_sent = @etcd_client_sent ||= []
    end

    # Begins to watch the current thread and fiber.
    def initialize
      @targets = Worker.scheduled? ? [Thread.current, Fiber.current] : [Thread.current]
      @targets.each { |target| target.extend(Notes) unless target.is_a?(Notes) }
      @earlier = all.select(&:queued)
    end

    # Whether an exception is the end of the program, or was sent since then.
    def interrupt?(exception)
      return true if exception.is_a?(SystemExit) || exception.is_a?(SignalException)

      recent.any? { |sent| becomes?(*sent.arguments.first(2), exception: exception) }
    end

    # Whether leaving without an exception may be an interrupt: Thread#kill, or a Timeout, which older Rubies deliver by throw.
    def jump? = Thread.current.status == "aborting" || recent.any?

    private

    def all = @targets.flat_map { |target| target.send(:etcd_client_sent) }
    def recent = all.reject { |sent| @earlier.any? { |earlier| earlier.equal?(sent) } }

    def becomes?(first = nil, message = nil, exception:)
      case first
      when Class then exception.is_a?(first)
      # With a message, Ruby raises a copy. The copy's class is not enough for a Timeout, whose own block raises a new one.
      when Exception then exception.equal?(first) || (message && exception.instance_of?(first.class) && !timeout?(first))
      else exception.instance_of?(RuntimeError)
      end
    end

    def timeout?(exception) = defined?(Timeout::Error) && exception.is_a?(Timeout::Error)
  end
  private_constant :Witness
end
