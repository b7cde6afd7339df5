require_relative "cluster"

# With a large heap Ruby seldom collects garbage by itself. These programs turn that off.
class DroppedTest < V3Test
  def output_of(source)
    with_program("GC.disable; url = #{ENDPOINTS.inspect}; key = #{key.inspect}\n#{source}") do |output, process|
      output.read.tap { process.join }
    end
  end

  def test_dropped_clients_do_not_use_up_the_descriptors
    assert_equal "done", output_of(<<~RUBY)
      Process.setrlimit(:NOFILE, 256)
      150.times { EtcdClient::Client.new(url).keys.set(key, "job") }
      print "done"
    RUBY
  end

  # Over v2 each open watch has a connection. The first watcher is long paused when it is read again.
  def test_a_watcher_for_each_event_does_not_use_up_the_descriptors
    assert_equal "true", output_of(<<~RUBY)
      Process.setrlimit(:NOFILE, 100)
      keys = EtcdClient::Client.new(url).keys
      index = keys.set(key, "before").index
      watchers = Array.new(150) do |number|
        keys.set(key, number.to_s)
        keys.watch(key, after_index: index).tap { |watcher| index = watcher.next(timeout: 30).node.modified_index }
      end
      print watchers.first.first(149).map { |event| event.node.value.to_i } == (1..149).to_a
    RUBY
  end

  def test_dropped_watchers_and_mirrors_are_collected
    assert_operator Integer(output_of(<<~RUBY)), :<, 50
      kv = EtcdClient::Client.new(url).kv
      100.times { [kv.watch(key), kv.mirror(key)] }
      print ObjectSpace.each_object(EtcdClient::KVWatcher).count + ObjectSpace.each_object(EtcdClient::Mirror).count
    RUBY
  end

  def test_what_is_closed_starts_no_collection
    assert_equal "0", output_of(<<~RUBY)
      before = GC.count
      50.times { EtcdClient::Client.open(url) { |client| [client.kv.watch(key).stop, client.kv.mirror(key).close] } }
      print GC.count - before
    RUBY
  end
end
