require "forwardable"

module EtcdClient
  # A client of one cluster, for any number of threads. Making one does not connect: that is for the first call. In a forked child it
  # connects again, with the same settings.
  #
  # Every call ends after `timeout:` seconds, or when its `context:` is cancelled; with neither, after the client's
  # `request_timeout:`, which is 5 seconds. Other threads and fibers run while it waits. A twin with `_async` gives a Future at once.
  class Client
    extend Forwardable
    include Coordination
    include Membership
    include Monitoring

    CLOSE_SECONDS = 5
    private_constant :CLOSE_SECONDS

    # The parts of the API: a KV, Keys, Leases, Auth and Maintenance.
    attr_reader :kv, :keys, :leases, :auth, :maintenance

    # These are the keys API too, and not that of `kv`.
    def_delegators :@keys, *(Keys.public_instance_methods(false) - [:watch])

    # With a block, the client is closed at its end.
    def self.open(...)
      client = new(...)
      return client unless block_given?

      Interrupts.ensuring(-> { client.send(:shut_down) }) do
        yield client
      ensure
        client.close
      end
    end

    # Like open, with the settings of etcdctl's variables (ETCDCTL_ENDPOINTS, ETCDCTL_USER, ...) and of ETCD_ENDPOINTS. Arguments win
    # over them. The Error for a bad value names its variable. With ETCDCTL_DISCOVERY_SRV it waits for DNS.
    def self.from_env(*endpoints, **settings, &block)
      self.open(*endpoints, **settings, FROM_ENV => true, &block)
    end

    # Endpoints are URLs, or lists of them; without an argument, the local one. A list that is given must not be empty.
    # The settings are those of EtcdClient.setting_names. Their keys and values may be Strings, as from YAML; a number is seconds.
    # before_call: and after_call: are called with a Call, on the thread that makes the call or takes the value of its Future.
    # logger: gets the library's messages, at the level that it has now.
    def initialize(*endpoints, before_call: nil, after_call: nil, logger: nil, **settings)
      Log.check(logger)
      @hook = Hook.of(before_call, after_call)
      @connection = Connection.new(Config.build(endpoints, @hook, settings), logger)
      @calls = Calls.new(@connection, Rational(Native.etcd_client_request_timeout_ms(@connection.checked), 1000).nonzero?, @hook)
      @kv, @keys, @leases, @auth, @maintenance = [KV, Keys, Leases, Auth, Maintenance].map { |part| part.new(@calls) }
      @held = {}.compare_by_identity
    end

    # Ends the calls in flight and the watches, which raise Closed, as later ones do. Closing twice is fine.
    # It releases locks, sessions and registrations; if that takes more than `timeout:` seconds (5), they are left to expire.
    def close(timeout: nil)
      @connection.close(Arguments.milliseconds("timeout", timeout || CLOSE_SECONDS))
      Trace.end_abandoned if @hook
      nil
    end

    def closed? = @connection.closed?

    # Replaces the user name and password, from any thread; an empty name means none. Sessions, locks and watchers go on. It sends
    # nothing, so a wrong password shows in the next call.
    def set_credentials(username, password)
      texts = Arguments.text("username", username), Arguments.text("password", password)
      @connection.change(:credentials) { |client, error| Native.etcd_client_set_credentials(client, *texts, error) }
    end

    # Replaces the token, or the user name and password, from any thread; an empty one means none. Call it before the old token
    # expires. Sessions, locks and watchers go on.
    def set_token(token)
      text = Arguments.text("token", token)
      @connection.change(:credentials) { |client, error| Native.etcd_client_set_token(client, text, error) }
    end

    # Sets or replaces one of the headers:, from any thread, such as an authorization that is about to expire. An empty value removes
    # it. Sessions, locks and watchers go on.
    def set_header(name, value)
      texts = Arguments.text("name", name.is_a?(Symbol) ? name.to_s : name), Arguments.text("value", value)
      # A login and an authorization exclude each other, so a child must remove the one before it sets the other.
      @connection.change("headers.#{texts.first.downcase}", rank: texts.last.empty? ? -1 : 1) do |client, error|
        Native.etcd_client_set_header(client, *texts, error)
      end
    end

    # This is keys.watch. A watcher of the wrong API would wait in silence, so a leading slash or an option must show that
    # the keys API is meant.
    def watch(key, **options, &block)
      if key.is_a?(String) && !key.b.start_with?("/") && options.except(:idle_timeout).empty?
        raise InvalidArgument, "key: has no leading slash, and client.watch is the keys API, which would miss what client.kv " \
                               "writes to it; call client.kv.watch or client.keys.watch"
      end

      @keys.watch(key, **options, &block)
    end

    # The settings with which the client was created, as lines of "name = value", with defaults and without secrets.
    def describe_settings = @connection.describe

    def members_async(timeout: nil, context: nil)
      @calls.start(Result::MEMBERS, :etcd_members_list_async, timeout: timeout, context: context)
    end

    def server_version_async(timeout: nil, context: nil)
      @calls.start(Result::VERSION, :etcd_client_version_async, timeout: timeout, context: context)
    end

    # Whether the member at an endpoint has a leader and can commit; nil asks the first that answers.
    def healthy_async(endpoint = nil, timeout: nil, context: nil)
      endpoint = Arguments.optional_text("endpoint", endpoint)
      @calls.start(Result::BOOL, :etcd_client_health_async, endpoint, timeout: timeout, context: context)
    end

    # Takes the endpoints that the cluster advertises.
    def sync_async(timeout: nil, context: nil)
      @calls.start(Result::NOTHING, :etcd_client_sync_async, timeout: timeout, context: context)
    end

    # The same calls, waited for.
    def members(**limits) = @calls.finish(Result::MEMBERS, :etcd_members_list_async, **limits)
    def server_version(**limits) = @calls.finish(Result::VERSION, :etcd_client_version_async, **limits)
    def sync(**limits) = @calls.finish(Result::NOTHING, :etcd_client_sync_async, **limits)

    def healthy?(endpoint = nil, **limits)
      @calls.finish(Result::BOOL, :etcd_client_health_async, Arguments.optional_text("endpoint", endpoint), **limits)
    end

    # The member that leads.
    def leader(timeout: nil, context: nil)
      @calls.finish(Result::MEMBERS, :etcd_members_leader_async, timeout: timeout, context: context).first
    end

    # The API of etcd that the client speaks: 2 or 3, and 0 as long as no call has found out.
    def protocol
      Native.etcd_client_protocol(@connection.checked)
    end

    # In the order in which they are tried.
    def endpoints
      Output.of(:etcd_client_endpoints, @connection.checked, free: :etcd_strings_free) { |list| Member.strings(list) }
    end

    def endpoints=(urls)
      list = Arguments.strings("endpoints", urls)
      @connection.change(:endpoints) { |client, error| Native.etcd_client_set_endpoints(client, list, error) }
    end

    # Syncs in the background, every `interval:` seconds.
    def start_auto_sync(interval:)
      interval_ms = Arguments.milliseconds("interval", interval)
      @connection.change(:auto_sync) { |client, error| Native.etcd_client_start_auto_sync(client, interval_ms, error) }
    end

    def stop_auto_sync
      @connection.change(:auto_sync) { |client| Native.etcd_client_stop_auto_sync(client) }
    end

    def inspect
      "#<#{self.class} #{endpoints.sort.join(', ')}#{' (closed)' if closed?}>"
    rescue Error, ThreadError
      # A forked child could not open the client, or not from inside a trap. The message of another error may be waiting for this.
      "#<#{self.class}>"
    end

    private

    # For a `close` that was interrupted before it began.
    def shut_down
      @connection.shut_down(CLOSE_SECONDS * 1000) unless closed?
    end

    # A method of KV does not exist here, but the error says where it is.
    def method_missing(name, *)
      return super unless KV.public_method_defined?(name, false) || ManyKeys.public_method_defined?(name)

      raise NoMethodError.new("undefined method `#{name}' for #{inspect}: use client.kv.#{name}. client.kv is etcd's v3 API, and " \
                              "client.get and client.set are the older keys API, client.keys", name, receiver: self)
    end

    def respond_to_missing?(*) = false
  end
end
