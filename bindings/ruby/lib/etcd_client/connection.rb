module EtcdClient
  # The etcd_client behind a Client. A forked child gets one of its own at its first use, from the same settings.
  class Connection
    # `config` is the Handle of an etcd_config. It has what was read from the environment, so a child does not read that again.
    def initialize(config, logger)
      @config = config
      @logger = logger
      @changes = {}
      @closed = false
      @combines_updates = Config.describe(config).b.match?(/^combine_updates = true\b/)
      @turn = Turn.new
      open
    end

    # The Handle of this process.
    def checked
      @turn.take { open if inherited? } if inherited?
      @handle
    end

    def closed? = @closed
    def combines_updates? = @combines_updates

    # The lock keeps a forked child from changing the log of the settings meanwhile.
    def describe = @turn.take { Config.describe(@config) }

    # Changes a setting, here and in later children. The block gets an etcd_client and a place for an error, and returns a status.
    # A child applies the changes from the lowest rank up.
    def change(setting, rank: 0, &apply)
      client = checked
      Interrupts.deferred do
        Error.check_call { |error| apply.call(client, error) }
        # A copy, because another thread may be going through the old one.
        @changes = @changes.merge(setting => [rank, apply])
      end
      nil
    end

    # What a child has inherited stays as it is.
    def close(timeout_ms)
      Worker.aside { shut_down(timeout_ms) }
      @log&.finish
    end

    # The part of `close` that releases what the client holds. It lets no other fiber run.
    def shut_down(timeout_ms)
      Interrupts.deferred do
        close_client(timeout_ms) unless inherited?
        @closed = true
        Census::CLIENTS.remove(@handle)
      end
    end

    private

    def inherited? = @process != Process.pid

    def open
      log = Log.new(@logger, @config) if @logger
      Interrupts.deferred do
        @log = log
        @handle = new_client
        @log&.start_for(self) unless @closed
        # Last, because it lets other threads use the pointer.
        @process = Process.pid
      end
    end

    def new_client
      client = Handle.written(:etcd_client_free, "client") { |*places| Native.etcd_client_new(@config, *places) }
      if @closed
        Error.check_call { |error| Native.etcd_client_close(client, 0, error) }
      else
        Census::CLIENTS.add(client)
        ranked = @changes.values.sort_by.with_index { |(rank, _), index| [rank, index] }
        ranked.each { |_, apply| Error.check_call { |error| apply.call(client, error) } }
      end
      client
    end

    def close_client(timeout_ms)
      Error.check_call { |error| Native.etcd_client_close(@handle, timeout_ms, error) }
    rescue DeadlineExceeded
      # The client is closed all the same.
    end
  end
  private_constant :Connection
end
