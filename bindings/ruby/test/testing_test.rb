require_relative "cluster"
require_relative "../lib/etcd_client/testing"

# hosts/ has the same helper under RSpec.
class TestingTest < V3Test
  def test_tests_get_empty_namespaces_and_leave_nothing_behind
    source = <<~RUBY
      require "minitest/autorun"
      require "etcd_client/testing"
      # Before the tests, and with a variable that etcd would refuse beside its flag.
      ENV["ETCD_NAME"] = "other"
      puts EtcdClient::Testing.server.url
      class Example < Minitest::Test
        include EtcdClient::Testing
        2.times do |number|
          define_method("test_\#{number}") do
            assert $earlier.nil? || $earlier.closed?
            $earlier = etcd
            assert_empty etcd.kv.get("", prefix: true)
            etcd.keys.create("/a", "1")
            etcd.kv.put("b", "2")
            Process.wait(fork {})
            etcd_server.restart if number.zero?
            assert_equal "2", new_etcd_client.kv["b"]
            etcd_server.stop
            assert_raises(EtcdClient::ClusterError) { new_etcd_client.kv["b"] }
          end
        end
      end
    RUBY
    Dir.mktmpdir do |folder|
      with_program("ENV['TMPDIR'] = #{folder.dump}\n#{source}") do |output, process|
        text = output.read
        assert process.value.success?, text
        assert_match(/^2 runs, \d+ assertions, 0 failures, 0 errors, 0 skips/, text)
        assert_raises(Errno::ECONNREFUSED) { TCPSocket.new("127.0.0.1", text[/127.0.0.1:(\d+)/, 1]) }
        assert_empty Dir.children(folder)
      end
    end
  end

  def test_without_an_etcd_it_says_how_to_get_one
    error = assert_raises(EtcdClient::Testing::ServerError) { EtcdClient::Testing::Server.new(program: "etcd-that-is-not-there") }
    assert_match(/etcd-that-is-not-there.*apt install etcd-server/, error.message)
  end

  def test_an_etcd_that_does_not_start_shows_its_log
    error = assert_raises(EtcdClient::Testing::ServerError) { EtcdClient::Testing::Server.new(program: "echo") }
    assert_match(/ended at its start.*--name=test-/m, error.message)
  end
end
