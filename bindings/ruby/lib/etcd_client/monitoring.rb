module EtcdClient
  # The methods of Client that report on it and on its cluster.
  module Monitoring
    # The client's counters as text for Prometheus. Their names begin with `prefix:`.
    def metrics(prefix: "etcd_client")
      text, length = Native.place, Native.place
      Error.check_call { |error| Native.etcd_client_metrics(@calls.pointer, Arguments.text("prefix", prefix), text, length, error) }
      Output.text(text, length)
    end

    # The statistics of etcd v2, as a Hash. `kind` is "self", "store" or "leader".
    def stats(kind, **limits)
      JSON.parse(@calls.run(:etcd_client_stats, Arguments.text("kind", kind), **limits) { |text, length| Output.text(text, length) })
    end

    # Yields false and an Error when the cluster becomes unreachable, and true and nil when it is reachable again. It checks every
    # `interval:` seconds, and returns when the client is closed.
    def each_reachability(interval: 1, context: nil)
      return to_enum(:each_reachability, interval: interval, context: context) unless block_given?

      limit = Context.new(context)
      changes = []
      callback = Native.callback(%i[pointer bool pointer]) { |_, up, reason| changes << [up, up ? nil : Error.copy_of(reason)] }
      queue = reachability_queue(limit, Arguments.milliseconds("interval", interval), callback)
      until closed?
        raise limit.error if limit.ended?

        polled = Worker.run(nil, nil) { Native.etcd_queue_poll(queue, Future::SLICE_MS, 0) }
        Error.check(-polled) if polled.negative?
        yield(*changes.shift) until changes.empty?
      end
      self
    ensure
      limit&.cancel
    end

    private

    def reachability_queue(limit, interval_ms, callback)
      queue = Native.etcd_queue_new or raise NoMemoryError, "no memory for a queue"
      queue = Native.owned(queue, :etcd_queue_free)
      client = @calls.pointer
      Error.check_call { |error| Native.etcd_client_on_reachability(client, limit.pointer, interval_ms, queue, callback, nil, nil, error) }
      queue
    end
  end
end
