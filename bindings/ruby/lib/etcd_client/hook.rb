module EtcdClient
  # One call, as a client's before_call: and after_call: see it. Both get the same object.
  class Call
    # The C function without "etcd_" and "_async", such as "kv_put".
    attr_reader :operation
    # The URL that answered, or else the last one that was tried, without credentials. nil before the call, and if none was tried.
    attr_reader :endpoint
    # The number of attempts at an endpoint: 0 before the call, and 1 for a request without a failover.
    attr_reader :attempts
    # The status of the C API: nil before the call, and 0 after a success.
    attr_reader :status
    # The Error of a call that has failed, or nil. It is NotReady if nobody waited for the end of the call.
    attr_reader :error
    # Set it in before_call: to send this header of W3C Trace Context with the call's requests.
    attr_accessor :traceparent
    # Set it in before_call: to keep anything for after_call:, such as a span.
    attr_accessor :data

    def initialize(operation)
      @operation = operation
      @attempts = 0
    end

    # The status as it is called in C, such as ETCD_OK; nil before the call.
    def status_name = status && Native.etcd_status_name(status)

    private

    def copy_end(pointer)
      @endpoint = Native.etcd_call_endpoint(pointer)
      @attempts = Native.etcd_call_attempts(pointer)
      status = Native.etcd_call_status(pointer)
      error = Native.etcd_call_error(pointer)
      @error = error ? Error.copy_of(error) : Error.of_status(status) unless status.zero?
      # Last, because it tells other threads that the call has ended.
      @status = status
    end
  end

  # Runs the application's before_call: and after_call:, so that neither can change the outcome of a call.
  class Hook
    RUNNING = :etcd_client_hook
    # In a backtrace, the frames above those of this file are the application's hook.
    PATH = __FILE__.freeze

    # nil if there is neither.
    def self.of(before, after)
      { before_call: before, after_call: after }.compact.each do |name, half|
        raise TypeError, "#{name}: has to respond to call, as a Proc does, and #{half.class} does not" unless half.respond_to?(:call)
      end
      new(before, after) if before || after
    end

    # The hook for a call that begins now. A call from inside a hook gets an empty one, or it would call itself for ever.
    def for_next_call = Thread.current[RUNNING] ? Hook.new(nil, nil) : self

    def initialize(before, after)
      @before = before
      @after = after
    end

    # `pointer` is the etcd_call.
    def before(call, pointer)
      run("before_call", call) do
        @before&.call(call)
        text = Arguments.optional_text("traceparent", call.traceparent)
        next if text.nil? || Native.etcd_call_set_traceparent(pointer, text).zero?

        raise InvalidArgument, "traceparent: has to be 2, 32, 16 and 2 lower-case hexadecimal digits, with hyphens between them"
      end
    end

    def after(call)
      run("after_call", call) { @after&.call(call) }
    end

    private

    def run(name, call, &half)
      outer = Thread.current[RUNNING]
      Interrupts.ensuring(-> { Thread.current[RUNNING] = outer }) do
        Thread.current[RUNNING] = true
        witness = Witness.new
        failure = failure_of(witness, &half)
        witness.repeat
        warn "etcd_client: #{name} has failed for #{call.operation}, which does not affect the call: #{failure}" if failure
      end
    end

    # Returns why the block did not end normally, or nil. Only an interrupt and the end of the program or of the thread pass.
    def failure_of(witness)
      jumped = true
      yield
      jumped = nil
    rescue Exception => e # rubocop:disable Lint/RescueException
      jumped = false
      raise if witness.interrupt?(e)

      e.full_message(highlight: false)
    ensure
      # Nothing but a return stops a throw.
      return "it was left by throw, break or return" if jumped && !witness.jump? # rubocop:disable Lint/EnsureReturn
    end
  end
  private_constant :Hook
end
