module EtcdClient
  # A watch whose events are waited for. An Error does not end it: `next`, or another `each`, goes on from where it was. Closed
  # alone is for ever.
  class Watcher
    include Enumerable

    # As for calls: see Future.
    SLICE = 0.1

    def initialize(calls, key, **options)
      Options.watcher(**options) do |native|
        @key = Arguments.text("key", key).force_encoding(Encoding::UTF_8)
        watcher = Output.object { |*places| Native.etcd_watcher_new(calls.pointer, @key, native, *places) }
        @handle = Handle.new(watcher, :etcd_watcher_free, "watcher")
        @calls = calls.on(@handle)
      end
      # What a worker has read for a fiber. It stays here if that fiber is stopped at the same moment.
      @unread = []
    end

    def inspect = "#<#{self.class} #{@key.inspect}>"

    # Waits for the next event; other threads and fibers run meanwhile. After DeadlineExceeded or Canceled no event is lost: the next
    # call gets it.
    def next(timeout: nil, context: nil)
      watcher = @calls.pointer
      until (event = @unread.shift)
        return next_in_slices(watcher, timeout, context) unless Worker.scheduled?

        Worker.run(context, timeout) { |limit| @unread << next_event(watcher, limit) }
      end
      event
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

    # Ends the watch: a `next` that waits in another thread raises Closed, and so does every later one. In a forked child it does
    # nothing to an inherited watch.
    def stop
      Worker.aside { Error.check(Native.etcd_watcher_stop(@calls.pointer, 0)) } unless @handle.inherited?
      @unread.clear
      nil
    end

    private

    def next_in_slices(watcher, timeout, context)
      began = now
      Context.limit(context, timeout) do |whole|
        loop do
          return Context.limit_pointer(whole, SLICE) { |slice| next_event(watcher, slice) }
        rescue DeadlineExceeded, Canceled
          refuse_when_over(whole, began)
        end
      end
    end

    def next_event(watcher, context)
      place = Native.place
      Error.check_call { |error| Native.etcd_watcher_next(watcher, context, place, error) }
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
