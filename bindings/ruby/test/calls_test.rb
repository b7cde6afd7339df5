require "timeout"
require_relative "cluster"

class CallsTest < ClusterTest
  def test_the_first_call_finds_out_which_api_it_is
    other = client
    assert_equal 0, other.protocol
    other.set(key, "1")
    assert_includes [2, 3], other.protocol
  end

  def test_a_node_has_its_expiration
    client.set(key, "1", ttl: 59.5)
    node = client.get(key).node
    assert_equal 60, node.ttl
    assert_in_delta Time.now.to_f + 60, node.expiration.to_f, 5
  end

  # Answers the reads that come before a write. Returns the write's head, or nil if the connection ends first.
  def answer_until_a_write(connection)
    body = '{"action":"get","node":{"key":"/a","value":""}}'
    while (head = connection.gets("\r\n\r\n"))&.start_with?("GET")
      connection.write("HTTP/1.1 200 OK\r\nX-Etcd-Index: 1\r\nContent-Length: #{body.size}\r\n\r\n#{body}")
    end
    head
  end

  def test_a_get_is_local_only_on_request
    [{}, { recursive: true }, { quorum: nil }, { quorum: "" }, { quorum: false }].each do |options|
      quorum = options[:quorum] != false
      server = silent_server
      future = client("http://127.0.0.1:#{server.addr[1]}", protocol: 2).get_async("/a", **options)
      assert_includes accept_from(server).gets, "quorum=#{quorum}"
      future.cancel
    end
  end

  # On a busy machine a short timeout can pass before anything is sent, so it grows until the request arrives.
  def test_a_write_that_arrives_and_times_out_is_maybe_applied
    [0.05, 0.5, 5].each do |timeout|
      server = silent_server
      peer = quiet_thread { answer_until_a_write(accept_from(server)) }
      over_v2 = client("http://127.0.0.1:#{server.addr[1]}", protocol: 2)
      error = assert_raises(EtcdClient::DeadlineExceeded) { over_v2.set("/a", "1", timeout: timeout) }
      return assert_equal(:maybe_applied, error.outcome) if !peer.alive? && peer.value

      peer.kill
    end
    flunk "no request has arrived"
  end

  # During a single call of C: were the interpreter's lock held, no other thread would run.
  def test_other_threads_run_while_c_waits
    waiting = client_of(silent_server).get_async("/a")
    ticks = 0
    ticker = quiet_thread { loop { sleep 0.001 and ticks += 1 } }
    before = ticks
    EtcdClient::Native.etcd_future_wait(waiting.instance_variable_get(:@pointer), 500)
    assert_operator ticks - before, :>, 5
  ensure
    ticker.kill
  end

  def test_another_thread_cancels_a_call
    server = silent_server
    context = EtcdClient::Context.new
    waiting = client_of(server)
    call = quiet_thread { waiting.get("/a", context: context) }
    Timeout.timeout(10) { accept_from(server) }
    assert call.alive?
    context.cancel
    assert_raises(EtcdClient::Canceled) { call.value }
    assert_kind_of EtcdClient::Canceled, context.error
  end

  # What Ctrl-C and Thread#kill do as well.
  def test_a_call_can_be_interrupted
    server = silent_server
    waiting = client_of(server)
    call = quiet_thread { Timeout.timeout(0.05) { waiting.get("/a") } }
    connection = accept_from(server)
    assert_raises(Timeout::Error) { call.join(10) or flunk "not within 10 s" }
    Timeout.timeout(10) { connection.read } # it ends: no call waits for the answer any more
  end

  def test_many_futures_at_once
    futures = Array.new(100) { |number| client.set_async("#{key}/#{number}", number.to_s) }
    assert_equal (0...100).map(&:to_s), futures.map { |future| future.value.node.value }
    assert futures.all?(&:ready?)
    assert_same futures.first.value, futures.first.value
  end

  def test_a_future_can_be_cancelled
    server = silent_server
    future = client_of(server).get_async("/a")
    accept_from(server)
    refute future.ready?
    future.cancel
    2.times { assert_raises(EtcdClient::Canceled) { future.value } }
  end

  def test_closing_ends_the_calls_in_flight
    server = silent_server
    waiting = client_of(server)
    call = quiet_thread { waiting.get("/a") }
    accept_from(server)
    2.times { waiting.close }
    assert_raises(EtcdClient::Closed) { call.value }
    assert_raises(EtcdClient::Closed) { waiting.get("/a") }
  end

  def test_a_block_closes_its_client
    leaked = nil
    assert_equal "2", EtcdClient::Client.open(ENDPOINTS) { |client| (leaked = client).set(key, "2").node.value }
    assert_raises(EtcdClient::Closed) { leaked.get(key) }
  end

  def test_an_unknown_option_is_refused
    assert_raises(ArgumentError) { client.get(key, colour: "red") }
  end
end
