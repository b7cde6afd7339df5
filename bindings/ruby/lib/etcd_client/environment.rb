module EtcdClient
  # Combines the arguments of Client.from_env with etcdctl's variables, which the library reads.
  module Environment
    FILES = %i[cert_file key_file].freeze

    class << self
      # Applies the settings, and then the variables that none of them replaces.
      def fill(config, given)
        given = { password: variable("ETCDCTL_PASSWORD") || "" }.merge(given) if given.key?(:username)
        Config.fill(config, given.except(*FILES))
        # The other half of each of these may come from a variable.
        halves(given).each { |name, value| Config.set(config, name, value) }
        # It may wait for DNS.
        Worker.aside { Error.check_call { |error| Native.etcd_config_fill_from_env(config, error) } }
        restore(config, given)
      end

      private

      # An empty path only hides its variable.
      def halves(given)
        files = given.slice(*FILES)
        files[:key_file] = files.fetch(:cert_file, "") if files[:key_file] == ""
        files.reject { |_, path| path == "" }.merge(given.slice(:password))
      end

      # The library cannot tell an empty path from none.
      def restore(config, given)
        return unless given[:cert_file] == "" && !given.key?(:cert_pem) && variable("ETCDCTL_CERT")

        Error.check(Native.etcd_config_set_client_cert_files(config, nil, nil), "cert_file")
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
