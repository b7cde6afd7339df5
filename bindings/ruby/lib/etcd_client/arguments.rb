module EtcdClient
  # Ruby's values on their way to C. What is of another type raises a TypeError, a number that does not fit InvalidArgument; both
  # name the argument, and nothing is sent.
  module Arguments
    # The default of a condition. It is not nil, because a condition whose value is missing must not become a write without one.
    ABSENT = Object.new.freeze
    GREATEST_INDEX = (2**64) - 1
    GREATEST_MILLISECONDS = (2**63) - 1
    PREV_EXIST = { true => Constants::PREV_EXIST, false => Constants::PREV_NO_EXIST }.freeze
    FIELDS = {
      key: Constants::KV_KEY,
      version: Constants::KV_VERSION,
      create_revision: Constants::KV_CREATE_REVISION,
      mod_revision: Constants::KV_MOD_REVISION,
      value: Constants::KV_VALUE,
      lease: Constants::KV_LEASE
    }.freeze
    ORDERS = { asc: 0, desc: 1 }.freeze
    PREFIX = Constants::PREFIX

    def self.given?(value) = !value.equal?(ABSENT)

    # A text that ends at its NUL, so that one inside would cut it.
    def self.text(name, text)
      text = bytes(name, text)
      raise InvalidArgument, "#{name}: has a NUL in it" if text.include?("\0".b)

      text
    end

    # The bytes of a String. Its encoding is often only the locale's guess, so nothing is converted. Nothing else is made a String
    # of: nil, as a variable of the environment that is not set, would be the empty value, or the root's key.
    def self.bytes(name, value)
      string(name, value).b
    end

    # The same without a copy, for a C function that neither waits nor calls back, so that no thread can change it meanwhile.
    def self.string(name, value)
      string = String.try_convert(value) or raise wrong_type(name, "a String", value)
      return string if string.encoding.ascii_compatible?

      # No locale has such an encoding, and in it even "a" would be another key.
      raise InvalidArgument, "#{name}: is in #{string.encoding}; call encode(\"UTF-8\") on it for its text, or b for its bytes"
    end

    # The name of a file: a Pathname too.
    def self.path(name, path)
      text(name, path.respond_to?(:to_path) ? path.to_path : path)
    end

    # Of etcd's store. What does not fit into 64 bits without a sign would be cut.
    def self.index(name, number)
      raise wrong_type(name, "an Integer", number) unless number.is_a?(Numeric)
      return number if number.is_a?(Integer) && number.between?(0, GREATEST_INDEX)

      raise InvalidArgument, "#{name}: has to be a whole number from 0 to #{GREATEST_INDEX}, not #{number}"
    end

    # For the library, 0 means no condition.
    def self.prev_index(number)
      return number if index("prev_index", number).positive?

      raise InvalidArgument, "prev_index: is 0, which no key has; to set a key that must not exist, use prev_exist: false"
    end

    def self.prev_value(value)
      string, length = sized("prev_value", value)
      return [string, length] if length.positive?

      raise InvalidArgument, "prev_value: must not be empty, because etcd cannot compare with an empty value; use prev_index: instead"
    end

    # Rounded up: nothing ends sooner than it was asked for.
    def self.milliseconds(name, seconds)
      raise wrong_type(name, "a number of seconds", seconds) unless seconds.is_a?(Numeric) && seconds.real?

      whole = (seconds * 1000).ceil
      return whole if whole.abs <= GREATEST_MILLISECONDS

      raise InvalidArgument, "#{name}: has to be at most #{GREATEST_MILLISECONDS / 1000} seconds, not #{seconds}"
    rescue FloatDomainError
      raise InvalidArgument, "#{name}: has to be a finite number of seconds, not #{seconds}"
    end

    # Reads the library's words for true and false. Anything else is refused, because `prefix: "disabled"` must not delete a prefix.
    def self.on?(name, value)
      return value == true if value == true || !value

      word = word_of(name, value) or raise wrong_type(name, "true or false", value)
      return false if word == "" || Constants::FALSE_WORDS.include?(word)
      return true if Constants::TRUE_WORDS.include?(word)

      raise InvalidArgument, "#{name}: has to be true or false, not #{value.inspect[0, 40]}"
    end

    # Whether a flag is nil or an empty text, as from a variable that is not set.
    def self.unset?(value) = value.to_s.empty?

    def self.flag(name, value)
      on?(name, value) ? 1 : 0
    end

    def self.prev_exist(wanted)
      PREV_EXIST.fetch(wanted) do
        is_word = wanted.is_a?(String) && (Constants::TRUE_WORDS + Constants::FALSE_WORDS).include?(word_of("prev_exist", wanted))
        is_word ? PREV_EXIST[on?("prev_exist", wanted)] : raise(wrong_type("prev_exist", "true or false", wanted))
      end
    end

    def self.word_of(name, value)
      case value
      when String, Symbol, Integer then bytes(name, value.to_s).downcase
      end
    end
    private_class_method :word_of

    # Bytes and their length.
    def self.sized(name, value)
      string = bytes(name, value)
      [string, string.bytesize]
    end

    def self.optional_text(name, value)
      text(name, value) unless value.nil?
    end

    # An etcd_strings, of one String or several.
    def self.strings(name, texts)
      list = Handle.of(:etcd_strings_free, "list") { Native.etcd_strings_new }
      [texts].flatten.each { |entry| Error.check(Native.etcd_strings_add(list, text(name, entry)), name) }
      list
    end

    def self.integer(name, number, bits = 64)
      raise wrong_type(name, "an Integer", number) unless number.is_a?(Integer)
      raise InvalidArgument, "#{name}: #{number} does not fit into #{bits} bits" if number.bit_length >= bits

      number
    end

    def self.choice(name, value, choices)
      choices.fetch(value) { raise InvalidArgument, "#{name}: has to be one of #{choices.keys.inspect}, not #{value.inspect}" }
    end

    # A field, or a field and an order.
    def self.sort(name, sort)
      field, order = sort
      [choice(name, field, FIELDS.except(:lease)), choice(name, order || :asc, ORDERS)]
    end

    # The first and last revision of a Range, with 0 for an open end.
    def self.bounds(name, range)
      raise wrong_type(name, "a Range", range) unless range.is_a?(Range)

      last = range.end && (integer(name, range.end) - (range.exclude_end? ? 1 : 0))
      raise InvalidArgument, "#{name}: #{range} ends before the first revision, which is 1" if last && last < 1

      [integer(name, range.begin || 0), last || 0]
    end

    # The end of a range of keys, and its length.
    def self.range_end(prefix: false, from_key: false, range_end: ABSENT)
      range_end = given?(range_end) && bytes("range_end", range_end)
      prefix = on?("prefix", prefix)
      from_key = on?("from_key", from_key)
      raise InvalidArgument, "prefix, from_key, range_end: give only one" if [prefix, from_key, range_end].count(&:itself) > 1
      return [nil, PREFIX] if prefix

      sized("range_end", from_key ? "\0" : range_end || "")
    end

    # A Lease, a Session or an id.
    def self.lease(name, lease)
      case lease
      when Lease then lease.id
      when Session then Native.etcd_session_lease(lease.pointer)
      else integer(name, lease)
      end
    end

    def self.lock(name, lock)
      instance(name, lock, Lock).pointer
    end

    def self.instance(name, value, type)
      value.is_a?(type) ? value : raise(wrong_type(name, "an #{type}", value))
    end

    def self.wrong_type(name, accepted, value)
      TypeError.new("#{name}: has to be #{accepted}, not #{value.nil? ? 'nil' : value.class}")
    end
    private_class_method :wrong_type
  end
end
