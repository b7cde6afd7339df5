require "json"
require "strscan"

module EtcdClient
  # Reads the library's JSON at any depth. JSON.parse recurses, and a listing can be deeper than the stack of a fiber.
  module DeepJSON
    # The library's JSON is valid, so the commas and colons say nothing.
    TOKEN = /[\s,:]*+([\[\]{}]|"(?:[^"\\]++|\\.)*+"|[^\s,\]}]++)/m

    class << self
      def parse(text)
        JSON.parse(text)
      rescue JSON::NestingError
        parse_without_recursion(StringScanner.new(text))
      end

      private

      # Each container that is still open has a list of its items; those of an object are its names and values in turn.
      def parse_without_recursion(scanner)
        lists = [[]]
        while scanner.scan(TOKEN)
          case (token = scanner[1])
          when "{", "[" then lists << []
          when "}", "]" then lists.pop.then { |items| lists.last << (token == "}" ? items.each_slice(2).to_h : items) }
          else lists.last << JSON.parse(token)
          end
        end
        lists.first.first
      end
    end
  end
  private_constant :DeepJSON
end
