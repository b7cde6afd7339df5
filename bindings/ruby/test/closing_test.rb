require_relative "cluster"

class ClosingTest < V3Test
  def test_a_second_release_waits_for_the_first
    gate = Queue.new
    etcd = client(namespace: key, request_timeout: PATIENCE, before_call: ->(call) { gate.pop if call.operation == "lock_release" })
    lock = etcd.lock("job")
    first = quiet_thread { lock.release }
    eventually { gate.num_waiting == 1 }
    second = waiting_thread { [lock.release, kv.get("job", prefix: true).count] }
    assert_raises(EtcdClient::DeadlineExceeded) { patiently { lock.release(timeout: 0.01) } }
    gate.close
    assert_equal([nil, [nil, 0]], patiently { [first.value, second.value] })
  end

  def test_each_close_of_a_client_returns_after_its_locks_are_released
    etcd = client(namespace: key, request_timeout: PATIENCE)
    etcd.lock("job")
    watcher = etcd.kv.watch("a").ready
    first = quiet_thread { etcd.close }
    watcher.each { flunk }
    etcd.close
    assert_empty kv.get("job", prefix: true)
    first.join
  end

  def test_dropped_clients_give_back_their_threads_and_descriptors
    skip "no /proc here" unless File.exist?("/proc/self/task")
    with_program(<<~RUBY) { |output, process| assert_equal ["freed\n", true], [output.read, process.value.success?] }
      require "logger"
      # By their name, because Ruby keeps the threads of the system for some seconds.
      ours = -> { Dir["/proc/self/task/*/comm"].count { |file| (File.read(file) rescue "").start_with?("etcd-") } }
      counts = -> { [ours.call, Thread.list.size, Dir.children("/proc/self/fd").size] }
      use = ->(**settings) { EtcdClient::Client.new(#{ENDPOINTS.dump}, request_timeout: #{PATIENCE}, **settings).tap { _1.kv["a"] } }
      all = [{}, { logger: Logger.new(nil) }, { after_call: ->(_) {} }]
      all.each { |settings| use.call(**settings).close }
      before = counts.call
      GC.disable
      Thread.new { all.each { |settings| 3.times { use.call(**settings).kv.mirror("m/").wait } } }.join
      puts "no threads were seen" if ours.call < 9
      GC.enable
      GC.start || sleep(0.01) until counts.call.zip(before).all? { |now, limit| now <= limit }
      puts "freed"
    RUBY
  end
end
