module EtcdClient
  # A watch whose events are waited for. An Error does not end it: `next`, or another `each`, goes on from where it was. Closed
  # alone is for ever. Error#transient? tells whether waiting can cure an error.
  class Watcher
    include Enumerable

    FUNCTIONS = { next: :etcd_watcher_next_async, try_next: :etcd_watcher_try_next, stop: :etcd_watcher_stop }.freeze
    private_constant :FUNCTIONS

    def initialize(calls, key, **options)
      Options.watcher(**options) do |native|
        @key = Arguments.text("key", key).force_encoding(Encoding::UTF_8)
        handle = Handle.written(:etcd_watcher_free, "watcher") { |*places| Native.etcd_watcher_new(calls.pointer, @key, native, *places) }
        @calls = calls.on(handle)
        @reader = EventReader.new(calls, handle, Result::RESPONSE, FUNCTIONS)
      end
    end

    def inspect = "#<#{self.class} #{@key.inspect}>"

    # Waits until etcd has the watch: no later change is missed, whoever makes it.
    def ready(**limits)
      @calls.finish(Result::NOTHING, :etcd_watcher_ready_async, **limits)
      self
    end

    # Waits for the next event; other threads and fibers run meanwhile. After DeadlineExceeded or Canceled no event is lost: the next
    # call gets it.
    def next(timeout: nil, context: nil) = @reader.next(timeout: timeout, context: context)

    # The events until the watch is stopped or the client closed; for ever, if need be.
    def each
      return to_enum unless block_given?

      loop do
        event = @reader.next_unless_closed(nil) or return self
        yield event
      end
    end

    # Ends the watch: a `next` that waits in another thread raises Closed, and so does every later one. In a forked child it does
    # nothing to an inherited watch.
    def stop = @reader.stop
  end
end
