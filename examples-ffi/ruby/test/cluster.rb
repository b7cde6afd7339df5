# What the tests need: the cluster of ETCD_ENDPOINTS, keys of their own, and a server that never answers.
require "minitest/autorun"
require "socket"
require_relative "../lib/etcd_client"

ENDPOINTS = ENV.fetch("ETCD_ENDPOINTS") do
  abort "ETCD_ENDPOINTS is not set: these tests need an etcd. From the top of the source tree, scripts/with-etcd starts one."
end

class ClusterTest < Minitest::Test
  # The hook of minitest for what a class of tests brings: what a test has opened is closed here.
  def teardown
    @open&.each(&:close)
  end

  def opened(object)
    (@open ||= []) << object
    object
  end

  def client(*endpoints, **settings)
    opened EtcdClient::Client.new(*(endpoints.empty? ? [ENDPOINTS] : endpoints), **settings)
  end

  # A key that no other test and no other run has.
  def key
    @key ||= "/ruby-test-#{Process.clock_gettime(Process::CLOCK_REALTIME, :nanosecond)}/#{name}"
  end

  # Takes connections and stays silent, because an etcd in good health answers at once.
  def silent_server
    opened TCPServer.new("127.0.0.1", 0)
  end

  def client_of(server)
    client "http://127.0.0.1:#{server.addr[1]}", request_timeout: 30
  end

  # Waits until a client has connected: from then on a call waits there.
  def accept_from(server)
    opened server.accept
  end

  # A thread whose end a test asks for, by value or exception.
  def quiet_thread(&block)
    Thread.new(&block).tap { |thread| thread.report_on_exception = false }
  end
end
