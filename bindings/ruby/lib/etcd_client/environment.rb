module EtcdClient
  # Combines the arguments of Client.from_env with etcdctl's variables, which the library reads.
  module Environment
    HIDING_FLAGS = { cert_file: "--cert=", key_file: "--key=" }.freeze

    class << self
      # Applies the settings, and then the variables that none of them replaces.
      def fill(config, given)
        given = { password: variable("ETCDCTL_PASSWORD") || "" }.merge(given) if given.key?(:username)
        Config.fill(config, given.except(*HIDING_FLAGS.keys))
        # An empty path only hides its variable.
        hidden = HIDING_FLAGS.select { |name, _| given[name] == "" }
        # The other half of each of these may come from a variable.
        given.slice(*HIDING_FLAGS.keys, :password).except(*hidden.keys).each { |name, value| Config.set(config, name, value) }
        flags = Arguments.strings("flags", hidden.values)
        # It may wait for DNS.
        Worker.aside { Error.check_call { |error| Native.etcd_config_fill_from_env(config, flags, error) } }
      end

      private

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
