# What the tests need: the cluster of ETCD_ENDPOINTS, keys of their own, and a server that never answers.
require "minitest/autorun"
require "monitor"
require "open3"
require "socket"
require "timeout"
require_relative "../lib/etcd_client"

ENDPOINTS = ENV.fetch("ETCD_ENDPOINTS") do
  abort "ETCD_ENDPOINTS is not set: these tests need an etcd. From the top of the source tree, scripts/with-etcd starts one."
end

# Ruby keeps the native thread of a Thread for three seconds after its end, and cannot be asked about it. Before 3.3, it crashes
# if one that has used the ffi gem goes just as the process exits (Ruby's bug 19580).
Minitest.after_run { sleep 3.5 } if defined?(FFI) && RUBY_VERSION < "3.3"

class ClusterTest < Minitest::Test
  # Threads of a test may be the first to ask for its key or client, and must all get the same one.
  LAZY = Monitor.new

  # The hook of minitest for what a class of tests brings: what a test has opened is closed here.
  def teardown
    @open&.each(&:close)
  end

  def opened(object)
    LAZY.synchronize { (@open ||= []) << object }
    object
  end

  def client(*endpoints, **settings)
    opened EtcdClient::Client.new(*(endpoints.empty? ? [ENDPOINTS] : endpoints), **settings)
  end

  # A key that no other test and no other run has.
  def key
    @key || LAZY.synchronize { @key ||= "/ruby-test-#{Process.clock_gettime(Process::CLOCK_REALTIME, :nanosecond)}/#{name}" }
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

# Each test has a namespace of its own.
class V3Test < ClusterTest
  PATIENCE = 60
  # What no message may contain.
  C_NAME = /etcd_[a-z]+_[a-z]|_set_|ETCD_[A-Z]|\u00ab/

  def v3 = @v3 || LAZY.synchronize { @v3 ||= client(namespace: key, request_timeout: PATIENCE) }
  def kv = v3.kv
  def patiently(&block) = Timeout.timeout(PATIENCE, &block)
  def dead_endpoint = "unix:///nonexistent/etcd-ruby-test.sock"

  def eventually
    patiently { sleep 0.005 until yield }
    pass
  end

  # The head of the first request of a client with these settings. The block gets the client beforehand.
  def request_over_v2(**settings)
    server = silent_server
    over_v2 = client("http://127.0.0.1:#{server.addr[1]}", protocol: "v2", **settings)
    yield over_v2 if block_given?
    future = over_v2.get_async("/a")
    patiently { accept_from(server).gets("\r\n\r\n") }.tap { future.cancel }
  end

  # A thread that has begun to wait, or has ended.
  def waiting_thread(&block)
    quiet_thread(&block).tap { |thread| eventually { thread.stop? } }
  end

  # Yields the output and the waiting thread of a program that runs with this process's back end.
  def with_program(source)
    form = defined?(FFI) ? "etcd_client" : "etcd_client/fiddle"
    command = RbConfig.ruby, "-w", "-I", File.expand_path("../lib", __dir__), "-r", form, "-e", "$stdout.sync = true", "-e", source
    Open3.popen2e(*command) do |_, output, process|
      patiently { yield output, process }
    ensure
      Process.kill("KILL", process.pid) if process.alive?
    end
  end
end
