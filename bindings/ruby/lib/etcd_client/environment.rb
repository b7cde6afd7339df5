module EtcdClient
  # Combines the arguments of Client.from_env with etcdctl's variables, which the library reads.
  module Environment
    HIDING_FLAGS = { cert_file: "--cert=", key_file: "--key=" }.freeze

    class << self
      # Applies the settings, and then the variables that none of them replaces.
      def fill(config, given)
        given = { password: variable("ETCDCTL_PASSWORD") || "" }.merge(given) if lacks_password?(given)
        Config.fill(config, given.except(*HIDING_FLAGS.keys))
        # A path that names no file hides its variable, and an empty one does nothing else.
        hidden = HIDING_FLAGS.select { |name, _| Arguments.none?(given[name]) }
        set_halves(config, given.reject { |name, value| hidden.key?(name) && value == "" })
        read(config, Arguments.strings("flags", hidden.values))
      end

      private

      def lacks_password?(given)
        (given.fetch(:username, "") != "" || given.key?(:"username.encoded")) && !given.key?(:"password.encoded")
      end

      # The other half of each of these may come from a variable.
      def set_halves(config, given)
        given.slice(*HIDING_FLAGS.keys).each { |name, value| Config.set(config, name, value) }
      end

      # It may wait for DNS.
      def read(config, flags)
        Worker.aside { Error.check_call { |error| Native.etcd_config_fill_from_env(config, flags, error) } }
      end

      def variable(name)
        Output.of(:etcd_env_variable, name, free: :etcd_string_free) { |text| Native.text(text) if text }
      end
    end
  end
  private_constant :Environment
end
