require "monitor"
require "securerandom"
require_relative "../etcd_client"
require_relative "testing/server"

module EtcdClient
  # Gives each test an empty namespace of a private etcd. Include it in a Minitest::Test, or by RSpec's `config.include`.
  #
  # After a test its clients are closed, and the server runs again if the test has stopped it.
  module Testing
    # Threads of a test may be the first to ask for the server or a client, and must all get the same one.
    LAZY = Monitor.new
    private_constant :LAZY

    # The Server that the tests of this process share. It starts at the first call, and is gone when the process ends.
    def self.server
      LAZY.synchronize { @server&.own? ? @server : (@server = Server.new) }
    end

    def self.included(tests)
      tests.after { end_etcd_test } if defined?(::RSpec::Core::ExampleGroup) && tests <= ::RSpec::Core::ExampleGroup
    end

    # The test's Client.
    def etcd = once_in_etcd_test(:client) { new_etcd_client }

    def etcd_server = once_in_etcd_test(:server) { Testing.server }

    # The settings that keep a client in the test's namespace, in both APIs.
    def etcd_settings
      once_in_etcd_test(:settings) { "/test-#{SecureRandom.hex(8)}".then { |root| { namespace: root, v3_root: root }.freeze } }
    end

    # Another Client in the test's namespace, with more settings.
    def new_etcd_client(**settings)
      client = Client.new(etcd_server.url, **etcd_settings, **settings)
      once_in_etcd_test(:clients) { [] } << client
      client
    end

    # The hook of minitest.
    def after_teardown
      end_etcd_test
    ensure
      super
    end

    private

    # One variable with a long name, because the test's own variables are beside it.
    def once_in_etcd_test(name)
      LAZY.synchronize { (@etcd_client_testing ||= {})[name] ||= yield }
    end

    def end_etcd_test
      made = @etcd_client_testing || {}
      # First, so that the clients can release their locks.
      made[:server]&.start
    ensure
      made[:clients]&.each(&:close)
    end
  end
end
