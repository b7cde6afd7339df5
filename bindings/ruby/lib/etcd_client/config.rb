module EtcdClient
  # How to reach a cluster. What is left out has the library's default. Every value goes to the library as text.
  module Config
    REQUEST_TIMEOUT = 5
    # The library reads these names: one header, and what a description has after a name.
    DOTTED = /\Aheaders\.|\.(?:encoded|login)\z/
    private_constant :DOTTED

    class << self
      # The URLs in the arguments of Client.new.
      def urls(endpoints)
        urls = endpoints.flatten
        raise InvalidArgument, "endpoints: the list is empty; leave the argument out for the default" if urls.empty? && endpoints.any?

        urls
      end

      # The Handle of an etcd_config. If the settings have the key Environment, etcdctl's variables fill in the rest.
      def build(endpoints, hook, settings)
        config = Handle.of(:etcd_config_free, "settings") { Native.etcd_config_new }
        Trace.install(config) if hook
        given = settings.except(Environment).transform_keys { |keyword| name_of(keyword) }
        set_endpoints(config, endpoints, given.delete(:endpoints))
        settings.key?(Environment) ? Environment.fill(config, given.compact) : fill(config, given)
        config
      end

      def describe(config)
        Output.of(:etcd_config_describe, config, free: :etcd_string_free) { |lines| Native.text(lines) }
      end

      # The login comes first, so that a token replaces it. A key without its certificate is a TypeError.
      def fill(config, given)
        log_in(config, given[:username], given.fetch(:password, "")) unless given[:username].nil?
        given.slice(:"username.encoded", :password).compact.each { |name, value| set(config, name, value) }
        Arguments.path("cert_file", nil) if lacks_certificate?(given, :key_file, :cert_file)
        Arguments.bytes("cert_pem", nil) if lacks_certificate?(given, :key_pem, :cert_pem)
        given.except(:username, :"username.encoded", :password).compact.each { |name, value| set(config, name, value) }
      end

      def set(config, name, value)
        kind = SETTERS.fetch(name) { dotted?(name) ? :text : refuse_keyword(config, name) }
        return value.each { |header, text| set_header(config, "#{name}.#{header}", text) } if kind == :headers && value.is_a?(Hash)

        text = text_of(kind, name, typed_as_text(kind, name, value))
        begin
          pass(config, ALIASES.fetch(name, name), text)
        rescue InvalidArgument => e
          raise reworded(e, name, value), cause: nil
        end
      end

      private

      # A file may spell a name in another case, or with hyphens.
      def name_of(keyword)
        group, dot, header = keyword.to_s.strip.partition(".")
        :"#{group.downcase.tr('-', '_')}#{dot}#{header}"
      end

      def dotted?(name) = name.match?(DOTTED) && [*SETTERS.keys, :endpoints].include?(name.to_s.partition(".").first.to_sym)

      def lacks_certificate?(given, key, certificate)
        given[key] && !Arguments.none?(given[key]) && given.values_at(certificate, :"#{certificate}.encoded").all?(&:nil?)
      end

      # The text of what YAML or JSON has made a boolean or a number, where that is certain. Any other value stays.
      def typed_as_text(kind, name, value)
        return value if %i[flag duration integer choice list].include?(kind) || !(value.is_a?(Numeric) || [true, false].include?(value))
        return "false" if value == false && OPTIONAL.key?(name)
        # YAML has already changed a secret such as 0123, and a number is no path.
        return value.to_s if value.is_a?(Integer) && %i[text prefix bytes headers].include?(kind)

        raise TypeError, "#{name}: has to be a String, not #{value.class}; #{cure(name, value)}"
      end

      def cure(name, value) = value == true && OPTIONAL.key?(name) ? "give #{OPTIONAL[name]}" : "put it in quotes"

      def set_endpoints(config, arguments, keyword)
        raise ArgumentError, "endpoints: are given both as arguments and as a keyword" unless arguments.empty? || keyword.nil?

        all = urls(keyword.nil? ? arguments : [keyword])
        pass(config, :endpoints, all.map { |url| Arguments.text("endpoint", url) }.join(",")) unless all.empty?
      end

      def log_in(config, username, password)
        texts = { username: username, password: password }.map do |name, value|
          Arguments.text(name, typed_as_text(SETTERS[name], name, value))
        end
        %i[username password].zip(texts) { |name, text| pass(config, name, text) }
        # The library has trimmed the name, which could make it that of another user.
        Error.check(Native.etcd_config_set_credentials(config, *texts), "username") unless texts.first.empty?
      end

      def set_header(config, name, value)
        pass(config, name, Arguments.text("headers", value.is_a?(Integer) ? value.to_s : value))
      end

      def text_of(kind, name, value)
        # An empty text is false for other flags, but must not make reads stale.
        return "" if name == :quorum_reads && Arguments.unset?(value)

        case kind
        when :flag then Arguments.on?(name, value).to_s
        when :duration then value.is_a?(String) ? Arguments.text(name, value) : "#{Arguments.milliseconds(name, value)}ms"
        when :integer then value.is_a?(String) ? Arguments.text(name, value) : Arguments.integer(name, value).to_s
        when :choice then Arguments.text(name, value.to_s)
        when :list then [value].flatten.map { |entry| Arguments.text(name, entry) }.join(",")
        when :path then Arguments.path(name, value)
        when :bytes, :pem then Arguments.bytes(name, value)
        else Arguments.text(name, value)
        end
      end

      def pass(config, name, text)
        Error.check_call { |error| Native.etcd_config_set(config, Arguments.text("name", name.to_s), text, text.bytesize, error) }
      end

      # Text that is no time or number is a TypeError, as in the arguments of calls.
      def reworded(error, name, value)
        if RULES.key?(name)
          value.is_a?(String) ? TypeError.new(error.message) : InvalidArgument.new("#{name}: #{RULES[name]}, not #{value}")
        else
          OPENINGS.key?(name) ? InvalidArgument.new(error.message.sub(name.to_s, OPENINGS[name])) : error
        end
      end

      def refuse_keyword(config, name)
        pass(config, name, "")
        raise ArgumentError, "unknown keyword: #{name.inspect}"
      rescue InvalidArgument => e
        raise ArgumentError, "unknown keyword: #{name.inspect}; #{e.message.rpartition('; ').last}", cause: nil
      end
    end
  end
end
