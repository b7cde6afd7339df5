module EtcdClient
  # How to reach a cluster. What is left out has the library's default; times are in seconds.
  module Config
    REQUEST_TIMEOUT = 5
    # The C function of each setting that has one value, and the type of that value.
    SETTERS = {
      request_timeout: %i[etcd_config_set_request_timeout_ms milliseconds],
      connect_timeout: %i[etcd_config_set_connect_timeout_ms milliseconds],
      header_timeout: %i[etcd_config_set_header_timeout_ms milliseconds],
      max_mirror_age: %i[etcd_config_set_max_mirror_age_ms milliseconds],
      cluster_id: %i[etcd_config_set_cluster_id hexadecimal],
      token: %i[etcd_config_set_token text],
      server_name: %i[etcd_config_set_server_name text],
      v3_root: %i[etcd_config_set_v3_root text],
      keys_prefix: %i[etcd_config_set_keys_prefix text],
      proxy: %i[etcd_config_set_proxy text],
      ca_file: %i[etcd_config_add_ca_file path],
      ca_pem: %i[etcd_config_add_ca_pem sized],
      namespace: %i[etcd_config_set_namespace sized],
      receipts: %i[etcd_config_set_receipts sized],
      wait_for_ready: %i[etcd_config_set_wait_for_ready flag],
      operation_label: %i[etcd_config_set_operation_label flag],
      quorum_reads: %i[etcd_config_set_quorum_reads flag],
      system_roots: %i[etcd_config_set_system_roots flag],
      insecure_skip_verify: %i[etcd_config_set_insecure_skip_verify flag],
      refuse_isolated: %i[etcd_config_set_refuse_isolated flag],
      resend_sets: %i[etcd_config_set_resend_sets flag],
      new_keys_as_set: %i[etcd_config_set_new_keys_as_set flag],
      max_response_bytes: %i[etcd_config_set_max_response_bytes integer],
      max_redirects: %i[etcd_config_set_max_redirects int32],
      protocol: %i[etcd_config_set_protocol choice],
      selection: %i[etcd_config_set_selection_mode choice],
      selection_mode: %i[etcd_config_set_selection_mode choice]
    }.freeze
    # What the settings accept for which the library gives no reason.
    RULES = {
      **%i[request_timeout connect_timeout header_timeout].to_h { |name| [name, "must not be negative; 0 means no timeout"] },
      max_mirror_age: "has to be from 5 to 3600 seconds",
      max_response_bytes: "has to be more than 0",
      max_redirects: "must not be negative"
    }.freeze
    SELECTIONS = { random: Constants::SELECT_RANDOM, leader: Constants::SELECT_LEADER, nearest: Constants::SELECT_NEAREST }.freeze
    CHOICES = {
      protocol: { :auto => Constants::PROTOCOL_AUTO, 2 => Constants::PROTOCOL_V2, 3 => Constants::PROTOCOL_V3 },
      selection: SELECTIONS,
      selection_mode: SELECTIONS
    }.freeze

    class << self
      # The URLs in the arguments of Client.new.
      def urls(endpoints)
        urls = endpoints.flatten
        raise InvalidArgument, "endpoints: the list is empty; leave the argument out for the default" if urls.empty? && endpoints.any?

        urls
      end

      # An owned etcd_config. With `etcdctl_flags`, it begins with etcdctl's variables.
      def build(endpoints, hook = nil, etcdctl_flags: nil, **settings)
        config = Native.owned(Native.etcd_config_new || raise(NoMemoryError, "no memory for the settings"), :etcd_config_free)
        read_environment(config, Arguments.strings("flags", etcdctl_flags)) if etcdctl_flags
        Trace.install(config) if hook
        urls = endpoints.map { |url| Arguments.text("endpoint", url) }.join(",")
        check(config, Native.etcd_config_add_endpoint(config, urls), "endpoints") unless endpoints.empty?
        fill(config, **settings)
        config
      end

      # A new etcd_client.
      def client(config)
        Output.object { |*places| Native.etcd_client_new(config, *places) }
      end

      private

      # It may wait for DNS.
      def read_environment(config, flags)
        Worker.aside { Error.check_call { |error| Native.etcd_config_read_env(config, flags, error) } }
      end

      # Raises what a setter has refused. It tells a status alone, and the library the reason where a client would be made.
      def check(config, status, about)
        return if status.zero?

        Native.etcd_client_free(client(config))
        Error.check(status, about, RULES[about.to_sym])
      end

      def fill(config, username: nil, password: "", cert_file: nil, key_file: nil, cert_pem: nil, key_pem: nil, **others)
        credentials(config, username, password) unless username.nil?
        client_certificate(config, cert_file, key_file) unless cert_file.nil? && key_file.nil?
        client_certificate_pem(config, cert_pem, key_pem) unless cert_pem.nil? && key_pem.nil?
        # An empty token, as from an unset variable, would also drop the login.
        others.delete(:token) if others[:token] == ""
        others.compact.each do |name, value|
          setter, type = SETTERS.fetch(name) { raise ArgumentError, "unknown keyword: #{name.inspect}" }
          check(config, Native.send(setter, config, *convert(type, name, value)), name.to_s)
        end
      end

      def convert(type, name, value)
        case type
        when :flag then Arguments.flag(value)
        when :int32 then Arguments.integer(name, value, 32)
        when :choice then Arguments.choice(name, value, CHOICES.fetch(name))
        else Arguments.send(type, name, value)
        end
      end

      def client_certificate_pem(config, cert_pem, key_pem)
        texts = Arguments.sized("cert_pem", cert_pem) + Arguments.sized("key_pem", key_pem || cert_pem)
        check(config, Native.etcd_config_set_client_cert_pem(config, *texts), "cert_pem")
      end

      def credentials(config, username, password)
        texts = Arguments.text("username", username), Arguments.text("password", password)
        check(config, Native.etcd_config_set_credentials(config, *texts), "username")
      end

      # Without key_file:, the key is in cert_file: too.
      def client_certificate(config, cert_file, key_file)
        key = Arguments.path("key_file", key_file) unless key_file.nil?
        paths = Arguments.path("cert_file", cert_file), key
        check(config, Native.etcd_config_set_client_cert_files(config, *paths), "cert_file")
      end
    end
  end
end
