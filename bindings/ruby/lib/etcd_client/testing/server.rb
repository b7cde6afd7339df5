require "securerandom"
require "socket"
require_relative "../../etcd_client"
require_relative "child"

module EtcdClient
  module Testing
    # There is no etcd, or it did not start.
    class ServerError < StandardError; end

    # A private etcd of one member, on free ports of this machine and with its data in a temporary folder.
    class Server
      # Below the ports that the system gives to outgoing connections, which could take one while the server is stopped.
      PORTS = (10_000...32_000)
      ATTEMPTS = 5
      START_SECONDS = 60
      # The garbage collector must not stop a server of which a program has kept only the URL.
      ALL = Queue.new
      private_constant :PORTS, :ATTEMPTS, :START_SECONDS, :ALL

      # It stays the same after a restart.
      attr_reader :url

      # Starts the server, and waits until it answers. `program` is a path, or a name in PATH.
      def initialize(program: "etcd")
        @child = Child.new(program)
        ALL << self
        # A finalizer runs after every at_exit, and so after the tests that minitest runs there.
        ObjectSpace.define_finalizer(self, @child.method(:remove))
        start_on_free_ports
        started = true
      ensure
        @child&.remove unless started
      end

      # Kills it, as a crash would. Its data stay.
      def stop = tap { @child.kill }

      # Starts it again after `stop`, and waits until it answers.
      def start
        raise failure("ended at its start") unless running? || launch

        self
      end

      def restart = stop.start
      def running? = @child.running?

      # Stops it for good, and deletes its data. The end of the process does that too.
      def close = @child.remove

      # False in a forked child, which leaves the server alone.
      def own? = @child.own?

      def inspect = "#<#{self.class} #{url}>"

      private

      # Another program may take a port before etcd has it.
      def start_on_free_ports
        ATTEMPTS.times do
          @name = "test-#{SecureRandom.hex(8)}"
          @url, @peer_url = Array.new(2) { "http://127.0.0.1:#{free_port}" }
          return if launch
        end
        raise failure("ended at its start")
      end

      def free_port
        SecureRandom.random_number(PORTS).tap { |port| TCPServer.new("127.0.0.1", port).close }
      rescue Errno::EADDRINUSE, Errno::EACCES
        retry
      end

      # Returns false if etcd has ended.
      def launch
        @child.spawn(flags)
        deadline = Context.new(timeout: START_SECONDS)
        until (ready = answers?) || !running?
          raise failure("did not answer within #{START_SECONDS} seconds") if deadline.wait(timeout: 0.02)
        end
        ready
      ensure
        stop unless ready
      end

      # One member has nobody to wait for, so its election may be short.
      def flags
        %W[--name=#{@name} --data-dir=#{File.join(@child.folder, @name)} --heartbeat-interval=10 --election-timeout=100
           --listen-client-urls=#{@url} --advertise-client-urls=#{@url} --listen-peer-urls=#{@peer_url}
           --initial-advertise-peer-urls=#{@peer_url} --initial-cluster=#{@name}=#{@peer_url}]
      end

      # By the name, because the etcd of other tests may have taken the port.
      def answers?
        Client.open(@url, request_timeout: 1) { |client| client.members.map(&:name) == [@name] && client.healthy? }
      rescue Error
        false
      end

      def failure(what) = ServerError.new("etcd #{what}. The end of its log:\n#{@child.log.lines.last(20).join}")
    end
  end
end
