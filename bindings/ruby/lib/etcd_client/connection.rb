module EtcdClient
  # The etcd_client behind a Client. A forked child gets one of its own at its first use, from the same settings.
  class Connection
    # `config` is an owned etcd_config. It has what was read from the environment, so a child does not read that again.
    def initialize(config, logger)
      @config = config
      @logger = logger
      @changes = {}
      @closed = false
      @mutex = Mutex.new
      open
    end

    def pointer
      @mutex.synchronize { open if inherited? } if inherited?
      @pointer
    end

    def closed? = @closed

    # The lock keeps a forked child from changing the log of the settings meanwhile.
    def describe = @mutex.synchronize { Config.describe(@config) }

    # Changes a setting, here and in later children. The block gets an etcd_client and a place for an error, and returns a status.
    def change(setting, &apply)
      Error.check_call { |error| apply.call(pointer, error) }
      # A copy, because another thread may be going through the old one.
      @changes = @changes.merge(setting => apply)
      nil
    end

    # With `patient`, it waits for the library's threads after the timeout too. What a child has inherited stays as it is.
    def close(timeout_ms, patient:)
      Worker.aside do
        shut_down(timeout_ms, patient) unless inherited?
        @closed = true
      end
      @log&.finish
    end

    private

    def inherited? = @process != Process.pid

    def open
      Thread.handle_interrupt(Object => :never) do
        @log = Log.new(@logger, @config) if @logger
        @pointer = new_client
        @log&.start_for(self) unless @closed
        # Last, because it lets other threads use the pointer.
        @process = Process.pid
      end
    end

    def new_client
      client = Native.owned(Config.client(@config), :etcd_client_free)
      if @closed
        Error.check_call { |error| Native.etcd_client_close(client, 0, error) }
      else
        @changes.each_value { |apply| Error.check_call { |error| apply.call(client, error) } }
      end
      client
    end

    def shut_down(timeout_ms, patient)
      Error.check_call { |error| Native.etcd_client_close(@pointer, timeout_ms, error) }
    rescue DeadlineExceeded
      # The client is closed all the same.
      Error.check_call { |error| Native.etcd_client_close(@pointer, 0, error) } if patient
    end
  end
  private_constant :Connection
end
