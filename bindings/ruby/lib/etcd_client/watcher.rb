module EtcdClient
  # A watch whose events are waited for. An Error does not end it: `next`, or another `each`, goes on from where it was. Closed
  # alone is for ever.
  class Watcher
    include Enumerable

    # As for calls: see Future.
    SLICE = 0.1

    def initialize(client, key, **options)
      Options.watcher(**options) do |native|
        place = Native.place
        @key = Arguments.text("key", key).force_encoding(Encoding::UTF_8)
        Error.check_call { |error| Native.etcd_watcher_new(client, @key, native, place, error) }
        @pointer = Native.owned(Native.object_in(place), :etcd_watcher_free)
      end
    end

    # Waits for the next event; Ruby's other threads run meanwhile. After DeadlineExceeded or Canceled no event is lost: the next
    # call gets it.
    def next(timeout: nil, context: nil)
      began = now
      Context.limit(context, timeout) do |whole|
        loop do
          return Context.limit_pointer(whole, SLICE) { |slice| next_event(slice) }
        rescue DeadlineExceeded, Canceled
          refuse_when_over(whole, began)
        end
      end
    end

    # The events until the watch is stopped or the client closed; for ever, if need be.
    def each
      return to_enum unless block_given?

      loop do
        event = begin
          self.next
        rescue Closed
          return self
        end
        yield event
      end
    end

    # Ends the watch: a `next` that waits in another thread raises Closed, and so does every later one.
    def stop
      Error.check(Native.etcd_watcher_stop(@pointer, 0))
    end

    private

    def next_event(context)
      place = Native.place
      Error.check_call { |error| Native.etcd_watcher_next(@pointer, context, place, error) }
      Response.take(Native.object_in(place))
    end

    # As the library says it, which has seen the last slice of the wait and not the whole.
    def refuse_when_over(context, began)
      waited = "after #{((now - began) * 1000).to_i} ms of waiting for an event of #{@key}"
      case context ? Native.etcd_context_status(context) : Constants::OK
      when Canceled::STATUS then raise Canceled, "the context was cancelled #{waited}"
      when DeadlineExceeded::STATUS then raise DeadlineExceeded, "the deadline passed #{waited}"
      end
    end

    def now
      Process.clock_gettime(Process::CLOCK_MONOTONIC)
    end
  end
end
