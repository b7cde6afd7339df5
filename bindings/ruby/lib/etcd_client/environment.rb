module EtcdClient
  # Combines the arguments of Client.from_env with etcdctl's variables, which the library reads.
  module Environment
    # The flags of etcdctl that each setting replaces. An empty flag hides its variable, which then cannot fail or add a CA.
    REPLACED = {
      username: %w[user], ca_file: %w[cacert], ca_pem: %w[cacert], cert_pem: %w[cert key], request_timeout: %w[command-timeout],
      connect_timeout: %w[dial-timeout], insecure_skip_verify: %w[insecure-skip-tls-verify], token: %w[user]
    }.freeze

    class << self
      # The keywords for Client.new.
      def settings(endpoints, given)
        given = present(given)
        flags = given.keys.flat_map { |name| REPLACED.fetch(name, []) }.map { |flag| "--#{flag}=" }
        settings = given.except(:cert_file, :key_file).merge(etcdctl_flags: flags + endpoint_flags(endpoints) + pair_flags(given))
        settings[:password] ||= variable("ETCDCTL_PASSWORD") || "" if given.key?(:username)
        settings
      end

      private

      # An empty token, as from an unset variable, replaces no login.
      def present(given)
        given.compact.reject { |name, value| name == :token && value == "" }
      end

      def endpoint_flags(endpoints)
        urls = Config.urls(endpoints)
        urls.empty? ? [] : ["--discovery-srv=", "--endpoints=#{urls.map { |url| Arguments.text('endpoint', url) }.join(',')}"]
      end

      # The other half of each of these may come from a variable.
      def pair_flags(given)
        { password: %i[password text], cert_file: %i[cert path], key_file: %i[key path] }.filter_map do |name, (flag, type)|
          "--#{flag}=#{Arguments.send(type, name, given[name])}" if given.key?(name)
        end
      end

      def variable(name)
        text = Output.object { |*places| Native.etcd_env_variable(name, *places) }
        Native.text(text) if text
      ensure
        Native.etcd_string_free(text)
      end
    end
  end
  private_constant :Environment
end
