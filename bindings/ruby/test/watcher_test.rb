require_relative "cluster"

class WatcherTest < ClusterTest
  def test_a_watch_of_the_client_itself_must_show_that_it_means_the_keys_api
    watching = client
    [watching.keys.watch("greeting"), watching.watch("/greeting"), watching.watch("greeting", recursive: true)].each(&:stop)
    assert_includes assert_raises(EtcdClient::InvalidArgument) { watching.watch("greeting") }.message, "client.kv.watch"
  end

  def test_no_write_of_another_client_is_missed_after_ready
    writer = client
    writer.set(key, "before")
    watcher = client.keys.watch(key).ready(timeout: 30)
    writer.set(key, "after")
    assert_equal "after", watcher.next(timeout: 30).node.value
  end

  def test_a_block_gets_the_watcher_and_stops_it
    index = client.set(key, "value").index
    watcher, event = client.watch(key, after_index: index - 1) { |open| [open, open.next(timeout: 30)] }
    assert_equal "value", event.node.value
    assert_raises(EtcdClient::Closed) { watcher.next(timeout: 30) }
  end

  def test_an_outage_is_reported_as_transient
    watcher = client("unix:///nonexistent/etcd-ruby-test.sock").keys.watch(key)
    assert_predicate assert_raises(EtcdClient::ClusterError) { watcher.ready(timeout: 30) }, :transient?
    assert_predicate assert_raises(EtcdClient::ClusterError) { watcher.next(timeout: 30) }, :transient?
  end

  def test_a_timeout_loses_no_event
    index = client.set(key, "begin").index
    watcher = client.watch(key, after_index: index)
    assert_raises(EtcdClient::DeadlineExceeded) { watcher.next(timeout: 0.25) }
    client.set(key, "1")
    assert_equal "1", watcher.next(timeout: 30).node.value
  end

  # The timer starts before the wait does. So the wait is only known to have taken most of the timer's 450 ms.
  def assert_told_wait(kind, watcher, **options)
    began = Process.clock_gettime(Process::CLOCK_MONOTONIC)
    error = assert_raises(kind) { watcher.next(**options) }
    took = Process.clock_gettime(Process::CLOCK_MONOTONIC) - began
    told = error.message[/after (\d+) ms of waiting for an event of #{key}/, 1]
    assert_includes 240..(took * 1000), told.to_i, error.message
  end

  def test_the_error_tells_how_long_the_whole_wait_was
    watcher = client.watch(key)
    assert_told_wait(EtcdClient::DeadlineExceeded, watcher, timeout: 0.45)
    assert_told_wait(EtcdClient::DeadlineExceeded, watcher, context: EtcdClient::Context.new(timeout: 0.45))
    context = EtcdClient::Context.new
    quiet_thread { sleep 0.45 and context.cancel }
    assert_told_wait(EtcdClient::Canceled, watcher, context: context)
  end

  def test_stop_ends_the_loop_of_another_thread
    watcher = client.watch(key)
    reader = quiet_thread { watcher.to_a }
    watcher.stop
    assert_equal [], reader.value
    assert_raises(EtcdClient::Closed) { watcher.next }
  end

  def test_other_threads_run_while_it_waits
    shared = client
    watcher = shared.watch(key, after_index: shared.set(key, "begin").index)
    reader = quiet_thread { watcher.next(timeout: 30).node.value }
    shared.set(key, "by another thread")
    assert_equal "by another thread", reader.value
  end
end
