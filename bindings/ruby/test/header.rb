# The declarations of include/etcd_client.h, in the form of EtcdClient::FUNCTIONS.
module Header
  TEXT = File.read(File.expand_path("../../../include/etcd_client.h", __dir__), encoding: "UTF-8").gsub(%r{/\*.*?\*/}m, "")
  ENUMS = TEXT.scan(/typedef int32_t (\w+);/).flatten

  class << self
    def functions
      TEXT.scan(/^ETCD_API\s+([^;(]*?)(etcd_\w+)\(([^;]*)\);/).to_h do |result, name, list|
        parameters = list.split(",").map(&:strip) - ["void"]
        types = parameters.zip(parameters.drop(1)).map { |it, following| type(it, following&.match?(/size_t \w*len/) ? :bytes : :string) }
        # JSON has no NUL, so its length is not needed.
        sized = parameters.last == "size_t *len" && name != "etcd_response_json"
        [name.to_sym, [types, type(result, sized ? :pointer : :string)]]
      end
    end

    private

    def type(declaration, text)
      case declaration
      when /\Aconst char \*\w*\z/ then text
      when /\*|_fn / then :pointer
      when /\A(u?int\d+)_t /, /\A(void|bool|int|size_t) / then Regexp.last_match(1).to_sym
      else ENUMS.include?(declaration.split.first) ? :int32 : raise("unknown type: #{declaration}")
      end
    end
  end
end
