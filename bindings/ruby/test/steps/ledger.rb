require_relative "../cluster"

# Counts the C objects that the library has made and that were not freed. The header says which functions make one.
module Ledger
  HEADER = File.read(File.expand_path("../../../../include/etcd_client.h", __dir__), encoding: Encoding::UTF_8)
  # Pairs of an address and a function. Appending is safe in any thread and in a finalizer.
  MADE = [] # rubocop:disable Style/MutableConstant
  # Pairs of an address and the size of MADE before it was freed.
  FREED = [] # rubocop:disable Style/MutableConstant

  # Yields, and returns a lambda that names the makers of the objects which were made since, and are neither freed once nor kept.
  def self.watch
    first = MADE.size
    yield
    -> { unbalanced(first).map { |address| MADE.drop(first).reverse.assoc(address).last }.tally }
  end

  # Earlier objects at the same address do not count: a signal inside Fiddle's wrapper can keep their free from the Ledger.
  def self.unbalanced(first)
    positions = (first...MADE.size).group_by { |position| MADE[position].first }
    made = positions.transform_values(&:size)
    freed = FREED.filter_map { |address, size| address if positions.key?(address) && size > positions[address].first }.tally
    kept = living_handles
    made.keys.reject { |address| made[address] == freed.fetch(address, 0) + kept.fetch(address, 0) }
  end

  # A stale word on a stack can keep any Handle from the garbage collector, so those that still live count as owners.
  def self.living_handles
    ObjectSpace.each_object(EtcdClient.const_get(:Handle)).map { |handle| handle.contents.to_i }.tally
  end

  def self.count_frees(name)
    define_method(name) do |object|
      address = object.to_i
      size = MADE.size
      super(object).tap { FREED << [address, size] unless address.zero? }
    end
  end

  def self.count_result(name)
    define_method(name) { |*arguments| super(*arguments).tap { |object| MADE << [object.to_i, name] } }
  end

  def self.count_outputs(name, indexes)
    define_method(name) do |*arguments|
      super(*arguments)
    ensure
      # Without the gem's code, in which a Trial would interrupt.
      addresses = arguments.values_at(*indexes).map { |place| (defined?(FFI) ? place.read_pointer : place.ptr).to_i }
      addresses.each { |address| MADE << [address, name] unless address.zero? }
    end
  end

  HEADER.scan(/^ETCD_API\s+([^(;]*?)(etcd_\w+)\(([^;]*)\);/) do |result, name, parameters|
    next if name == "etcd_future_call" # its result is borrowed

    outputs = parameters.split(",").each_with_index.filter_map { |parameter, index| index if parameter.include?("**") }
    if name.end_with?("_free") then count_frees(name.to_sym)
    elsif result.match?(/\Astruct \w+ \*/) then count_result(name.to_sym)
    elsif outputs.any? then count_outputs(name.to_sym, outputs)
    end
  end
  EtcdClient::Native.singleton_class.prepend(self)
end
