module EtcdClient
  # A client of one cluster, for any number of threads. Making one does not connect: that is for the first call. After a fork the
  # child makes a client of its own.
  #
  # Every call ends after `timeout:` seconds, or when its `context:` is cancelled; with neither, after the client's
  # `request_timeout:`, which is 5 seconds. Ruby's other threads run while it waits. A twin with `_async` gives a Future at once.
  class Client
    include Coordination
    include Membership
    include Monitoring

    # The parts of the API: a KV, Leases, Auth and Maintenance.
    attr_reader :kv, :leases, :auth, :maintenance

    # With a block, the client is closed at its end.
    def self.open(...)
      client = new(...)
      return client unless block_given?

      begin
        yield client
      ensure
        client.close
      end
    end

    # Like open, with the settings of etcdctl's variables (ETCDCTL_ENDPOINTS, ETCDCTL_USER, ...) and of ETCD_ENDPOINTS. Arguments win
    # over them. The Error for a bad value names its variable. With ETCDCTL_DISCOVERY_SRV it waits for DNS.
    def self.from_env(*endpoints, **settings, &block)
      self.open(**Environment.settings(endpoints, settings), &block)
    end

    # Endpoints are URLs, or lists of them; without an argument, the local one. A list that is given must not be empty.
    # Settings: username:, password:, cert_file:, key_file:, cert_pem:, key_pem:, and those of Config::SETTERS.
    # before_call: and after_call: are called with a Call, on the thread that makes the call or takes the value of its Future.
    def initialize(*endpoints, before_call: nil, after_call: nil, **settings)
      @hook = Hook.of(before_call, after_call)
      @pointer = Native.owned(Config.client(Config.urls(endpoints), @hook, **settings), :etcd_client_free)
      @calls = Calls.new(@pointer, Rational(Native.etcd_client_request_timeout_ms(@pointer), 1000).nonzero?, @hook)
      @kv, @leases, @auth, @maintenance = [KV, Leases, Auth, Maintenance].map { |part| part.new(@calls) }
      @held = {}.compare_by_identity
      @closed = false
    end

    # Ends the calls in flight and the watches, which raise Closed, as later ones do. Closing twice is fine.
    # It releases locks, sessions and registrations; if that takes more than `timeout:` seconds (5), they are left to expire.
    # Without a `timeout:`, it then waits until the library's threads have exited.
    def close(timeout: nil)
      timeout_ms = Arguments.milliseconds("timeout", timeout || 5)
      begin
        Error.check_call { |error| Native.etcd_client_close(@pointer, timeout_ms, error) }
      rescue DeadlineExceeded
        # The client is closed all the same.
        Error.check_call { |error| Native.etcd_client_close(@pointer, 0, error) } unless timeout
      end
      @closed = true
      Trace.end_abandoned if @hook
      nil
    end

    def closed? = @closed

    # Replaces the user name and password, from any thread; an empty name means none. Sessions, locks and watchers go on. It sends
    # nothing, so a wrong password shows in the next call.
    def set_credentials(username, password)
      texts = Arguments.text("username", username), Arguments.text("password", password)
      Error.check_call { |error| Native.etcd_client_set_credentials(@pointer, *texts, error) }
    end

    # Reads a key or lists a directory. Options: recursive:, sort:, quorum:.
    def get_async(key, timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      Options.get(**options) do |native|
        Future.response(@calls.start(:etcd_keys_get_async, key, native, timeout: timeout, context: context))
      end
    end

    # Sets a key to a value, or makes a directory (directory:). Conditions: prev_value:, prev_index:, prev_exist:. ttl: in seconds,
    # rounded up to whole ones; with refresh: it is renewed alone. no_value_on_success: the response has no nodes. resend:
    # overrides the client's resend_sets:.
    def set_async(key, value = "", timeout: nil, context: nil, **options)
      key, value = Arguments.text("key", key), Arguments.bytes("value", value)
      Options.set(**options) do |native|
        Future.response(@calls.start(:etcd_keys_set_async, key, value, value.bytesize, native, timeout: timeout, context: context))
      end
    end

    # Sets a key that must not exist.
    def create_async(key, value, timeout: nil, context: nil)
      key, value = Arguments.text("key", key), Arguments.bytes("value", value)
      Future.response(@calls.start(:etcd_keys_create_async, key, value, value.bytesize, timeout: timeout, context: context))
    end

    # Sets a key that has to exist.
    def update_async(key, value, timeout: nil, context: nil)
      key, value = Arguments.text("key", key), Arguments.bytes("value", value)
      Future.response(@calls.start(:etcd_keys_update_async, key, value, value.bytesize, timeout: timeout, context: context))
    end

    # Creates a key below a directory, whose name is greater than that of every one before. Options: ttl:.
    def create_in_order_async(directory, value, timeout: nil, context: nil, **options)
      directory, value = Arguments.text("directory", directory), Arguments.bytes("value", value)
      Options.create_in_order(**options) do |native|
        arguments = directory, value, value.bytesize, native
        Future.response(@calls.start(:etcd_keys_create_in_order_async, *arguments, timeout: timeout, context: context))
      end
    end

    # Deletes a key, an empty directory (directory:), or one with all that is below it (recursive:). Conditions: prev_value:,
    # prev_index:.
    def delete_async(key, timeout: nil, context: nil, **options)
      key = Arguments.text("key", key)
      Options.delete(**options) do |native|
        Future.response(@calls.start(:etcd_keys_delete_async, key, native, timeout: timeout, context: context))
      end
    end

    # Renews the TTL of an existing key, with prev_value: only while it has that value. It has no default timeout and ends only with
    # an error: Canceled after Future#cancel, KeyNotFound, CompareFailed, or LeaseLost when the key may expire.
    def keep_alive_async(key, ttl:, prev_value: "", **limits)
      arguments = Arguments.text("key", key), *Arguments.sized("prev_value", prev_value), Arguments.milliseconds("ttl", ttl)
      Future.nothing(@calls.start(:etcd_keys_keep_alive_async, *arguments, **limits))
    end

    def members_async(timeout: nil, context: nil)
      Future.members(@calls.start(:etcd_members_list_async, timeout: timeout, context: context))
    end

    def server_version_async(timeout: nil, context: nil)
      Future.version(@calls.start(:etcd_client_version_async, timeout: timeout, context: context))
    end

    # Whether the member at an endpoint has a leader and can commit; nil asks the first that answers.
    def healthy_async(endpoint = nil, timeout: nil, context: nil)
      endpoint = Arguments.text("endpoint", endpoint) unless endpoint.nil?
      Future.bool(@calls.start(:etcd_client_health_async, endpoint, timeout: timeout, context: context))
    end

    # Takes the endpoints that the cluster advertises.
    def sync_async(timeout: nil, context: nil)
      Future.nothing(@calls.start(:etcd_client_sync_async, timeout: timeout, context: context))
    end

    # The same calls, waited for.
    { get: :get_async, set: :set_async, create: :create_async, update: :update_async, create_in_order: :create_in_order_async,
      delete: :delete_async, members: :members_async, server_version: :server_version_async, healthy?: :healthy_async,
      sync: :sync_async, keep_alive: :keep_alive_async }.each do |name, twin|
      define_method(name) { |*arguments, **options| Future.finish { send(twin, *arguments, **options) } }
    end

    # The member that leads.
    def leader(timeout: nil, context: nil)
      Future.finish { Future.members(@calls.start(:etcd_members_leader_async, timeout: timeout, context: context)) }.first
    end

    # The events of a key: a Watcher. Options: after_index:, that of a response, to miss nothing; recursive:; resync:;
    # stream:; idle_timeout:.
    def watch(key, **options)
      Watcher.new(@pointer, key, **options)
    end

    # The API of etcd that the client speaks: 2 or 3, and 0 as long as no call has found out.
    def protocol
      Native.etcd_client_protocol(@pointer)
    end

    # In the order in which they are tried.
    def endpoints
      place = Native.place
      Error.check_call { |error| Native.etcd_client_endpoints(@pointer, place, error) }
      Output.strings(place)
    end

    def endpoints=(urls)
      Error.check_call { |error| Native.etcd_client_set_endpoints(@pointer, Arguments.strings("endpoints", urls), error) }
    end

    # Syncs in the background, every `interval:` seconds.
    def start_auto_sync(interval:)
      Error.check_call { |error| Native.etcd_client_start_auto_sync(@pointer, Arguments.milliseconds("interval", interval), error) }
    end

    def stop_auto_sync
      Error.check(Native.etcd_client_stop_auto_sync(@pointer))
    end
  end
end
