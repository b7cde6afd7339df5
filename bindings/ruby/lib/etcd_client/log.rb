module EtcdClient
  # Takes the messages of one etcd_client to the application's logger, on a thread of its own.
  class Log < Poller
    LEVELS = {
      Constants::LOG_DEBUG => :debug, Constants::LOG_INFO => :info, Constants::LOG_WARN => :warn, Constants::LOG_ERROR => :error
    }.freeze
    METHODS = LEVELS.values.flat_map { |name| [name, :"#{name}?"] }.freeze
    # A logger that hangs must not keep a client from closing.
    FINISH_SECONDS = 5

    def self.check(logger)
      missing = METHODS.find { |name| !logger.respond_to?(name) } if logger
      raise TypeError, "logger: has to respond to #{missing}, as a Logger does, and #{logger.class} does not" if missing
    end

    # Makes itself the log of the next client of an etcd_config.
    def initialize(logger, config)
      super(%i[pointer int32 pointer])
      @logger = logger
      @messages = []
      @given_up = false
      level = LEVELS.keys.find { |number| logger.public_send(:"#{LEVELS[number]}?") } || Constants::LOG_ERROR
      Error.check(Native.etcd_config_set_log_language(config, Constants::LANGUAGE_RUBY), "logger")
      Error.check(Native.etcd_config_set_log_on_queue(config, level, @queue, @callback, nil, nil), "logger")
    end

    # The thread ends with `finish`, or when the garbage collector has found `owner`.
    def start_for(owner)
      start("etcd_client log")
      ObjectSpace.define_finalizer(owner, finalizer)
    end

    # Waits until the logger has what was logged so far.
    def finish
      stop
      @given_up = !@thread.join(FINISH_SECONDS) unless @thread.nil? || @thread == Thread.current
    end

    private

    # Made here, where it cannot refer to the owner.
    def finalizer = proc { stop }

    def note(_, level, message)
      @messages << [LEVELS.fetch(level, :debug), Native.text(message)]
    end

    # With interrupts, or a Timeout in the logger would never come, and a thread that it starts would keep Ruby from exiting.
    def polled
      Thread.handle_interrupt(Object => :immediate) do
        # An interrupt that has waited comes here, where it costs no message.
        Thread.pass if Thread.pending_interrupt?
        write(*@messages.shift) until @messages.empty?
      end
    end

    def ended
      poll(0) unless @given_up
    end

    def write(level, message)
      @logger.public_send(level, "etcd_client: #{message}")
    rescue StandardError => e
      warn "etcd_client: the logger has failed, which affects no call: #{e.message} (#{e.class})"
    end
  end
  private_constant :Log
end
