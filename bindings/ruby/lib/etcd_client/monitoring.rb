require "json"

module EtcdClient
  # The methods of Client that report on it and on its cluster.
  module Monitoring
    # The client's counters as text for Prometheus. Their names begin with `prefix:`.
    def metrics(prefix: "etcd_client")
      arguments = @calls.pointer, Arguments.text("prefix", prefix)
      length = Native.place
      Slot.open(:etcd_string_free) do |text|
        Error.check_call { |error| Native.etcd_client_metrics(*arguments, text.place, length, error) }
        Output.copy(text.pointer, length)
      end
    end

    # The statistics of etcd v2, as a Hash. `kind` is "self", "store" or "leader".
    def stats(kind, **limits)
      JSON.parse(@calls.finish(Result::TEXT, :etcd_client_stats_async, Arguments.text("kind", kind), **limits))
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

        poll_reachability(queue, limit)
        yield(*changes.shift) until changes.empty?
      end
      self
    ensure
      limit&.cancel
    end

    private

    def reachability_queue(limit, interval_ms, callback)
      queue = Handle.of(:etcd_queue_free, "queue") { Native.etcd_queue_new }
      client = @calls.pointer
      Error.check_call { |error| Native.etcd_client_on_reachability(client, limit.pointer, interval_ms, queue, callback, nil, nil, error) }
      queue
    end

    # A fiber waits in Ruby, where others can run.
    def poll_reachability(queue, limit)
      scheduled = Worker.scheduled?
      limit.wait(timeout: Future::SLICE_MS / 1000.0) if scheduled
      polled = Worker.sheltered { Native.etcd_queue_poll(queue, scheduled ? 0 : Future::SLICE_MS, 0) }
      Error.check(-polled) if polled.negative?
    end
  end
end
