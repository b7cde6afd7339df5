require_relative "cluster"

class CallbacksTest < V3Test
  COMPACT = "GC.verify_compaction_references(toward: :empty)".freeze

  def assert_prints(line, source)
    with_program(source) { |output, process| assert_equal ["#{line}\n", true], [output.read, process.value.success?] }
  end

  def test_reachability_is_reported_after_the_heap_was_compacted
    assert_prints "false", <<~RUBY
      client = EtcdClient::Client.new(#{ENDPOINTS.dump}, request_timeout: #{PATIENCE})
      reports = client.each_reachability(interval: 0.02)
      # They leave holes, into which the callback can move.
      garbage = Array.new(50_000) { Object.new }
      follower = Thread.new { reports.first.first }
      Thread.pass until follower.stop?
      garbage.clear
      #{COMPACT}
      client.endpoints = #{dead_endpoint.dump}
      p follower.value
    RUBY
  end

  def test_a_callback_is_called_after_the_heap_was_compacted
    assert_prints "[:called]", <<~RUBY
      include EtcdClient
      calls = []
      garbage = Array.new(50_000) { Object.new }
      kept = Thread.new { [Native.callback(%i[pointer pointer]) { calls << :called }] }.value
      context, queue = Context.new, Native.etcd_queue_new
      Native.etcd_context_on_end(context.pointer, queue, kept.first, nil, nil)
      garbage.clear
      #{COMPACT}
      context.cancel
      Native.etcd_queue_poll(queue, -1, 0)
      p calls
    RUBY
  end
end
