module EtcdClient
  # The key of the settings by which Client.from_env asks for etcdctl's variables. No file of settings can have it.
  FROM_ENV = Object.new.freeze
  private_constant :FROM_ENV

  # How to reach a cluster. This turns Ruby's values into text, which the library reads, checks and combines.
  module Config
    REQUEST_TIMEOUT = 5

    class << self
      # The Handle of an etcd_config. A setting that is nil counts as left out.
      def build(endpoints, hook, settings)
        config = Handle.of(:etcd_config_free, "settings") { Native.etcd_config_new }
        Error.check(Native.etcd_config_set_lazy_futures(config, 1)) if hook
        given = settings.except(FROM_ENV).transform_keys { |keyword| name_of(keyword) }
        set_endpoints(config, endpoints, given.delete(:endpoints))
        given.compact.each { |name, value| set(config, name, value) }
        fill_from_env(config) if settings.key?(FROM_ENV)
        config
      end

      def describe(config)
        Output.of(:etcd_config_describe, config, free: :etcd_string_free) { |lines| Native.text(lines) }
      end

      private

      # The name as SETTERS has it. A file may spell it in another case, or with hyphens.
      def name_of(keyword)
        group, dot, header = keyword.to_s.partition(".")
        :"#{group.downcase.tr('-', '_')}#{dot}#{header}"
      end

      def set_endpoints(config, arguments, keyword)
        raise ArgumentError, "endpoints: are given both as arguments and as a keyword" unless arguments.empty? || keyword.nil?
        return if arguments.empty? && keyword.nil?

        urls = (keyword.nil? ? arguments : [keyword]).flatten
        raise InvalidArgument, "endpoints: the list is empty; leave the argument out for the default" if urls.empty?

        pass(config, :endpoints, urls.map { |url| Arguments.text("endpoint", url) }.join(","))
      end

      def set(config, name, value)
        kind = SETTERS.fetch(name) { dotted?(name) ? :text : refuse_keyword(config, name) }
        if kind == :headers && value.is_a?(Hash)
          value.each { |header, text| set(config, :"headers.#{header}", text) }
        else
          pass(config, ALIASES.fetch(name, name), text_of(kind, name, value))
        end
      end

      # Whether the name is that of a setting with a dot after it, as in headers.NAME or NAME.encoded.
      def dotted?(name) = [*SETTERS.keys, :endpoints].any? { |setting| name.start_with?("#{setting}.") }

      def text_of(kind, name, value)
        return Arguments.bytes(name, value) if value.is_a?(String)

        case kind
        when :flag then Arguments.on?(name, value).to_s
        when :duration then "#{Arguments.milliseconds(name, value)}ms"
        when :integer then Arguments.integer(name, value).to_s
        when :choice then value.to_s
        else text_in_place_of_a_string(kind, name, value)
        end
      end

      def text_in_place_of_a_string(kind, name, value)
        case value
        when Numeric, true, false then text_of_scalar(kind, name, value)
        else kind == :path ? Arguments.path(name, value) : Arguments.bytes(name, value)
        end
      end

      # The text of what YAML or JSON has made a boolean or a number, where that is certain.
      def text_of_scalar(kind, name, value)
        return "false" if value == false && OPTIONAL.key?(name)
        # YAML has already changed a secret such as 0123, and a number is no path.
        return value.to_s if value.is_a?(Integer) && !%i[secret path pem].include?(kind)

        raise TypeError, "#{name}: has to be a String, not #{value.class}; #{cure(kind, name, value)}"
      end

      def cure(kind, name, value)
        return "give #{OPTIONAL[name]}" if value == true && OPTIONAL.key?(name)
        return "put it in quotes" if value.is_a?(Numeric) || !%i[path pem].include?(kind)

        "leave it out, or give an empty cert_file to decline the certificate of the environment"
      end

      def pass(config, name, text)
        name = Arguments.text("name", name.to_s)
        Error.check_call { |error| Native.etcd_config_set(config, name, text, text.bytesize, error) }
      end

      # Ruby's error for an unknown keyword. The library's message suggests a name.
      def refuse_keyword(config, name)
        pass(config, name, "")
        raise ArgumentError, "unknown keyword: #{name.inspect}"
      rescue InvalidArgument => e
        raise ArgumentError, e.message, cause: nil
      end

      # It may wait for DNS.
      def fill_from_env(config)
        Worker.aside { Error.check_call { |error| Native.etcd_config_fill_from_env(config, nil, error) } }
      end
    end
  end
end
