module EtcdClient
  # What an asynchronous call brings: a C object, or some numbers. `take` is the C function that takes it from the future, and `read`
  # copies it into Ruby's values.
  class Result
    attr_reader :take, :read

    # `read` gets the pointer to an object, which `free` frees later; without `free`, it gets a place for each of its parameters.
    # An object that outlives the call goes `into` a Slot of the caller. `keys` are those of a put_many, for its Error.
    def initialize(take, free = nil, into: nil, keys: nil, &read)
      @take = take
      @free = free
      @into = into
      @keys = keys
      @read = read
    end

    # The Slot for the object of one call, or nil for numbers.
    def slot = @free ? Slot.new(@free) : @into
    def outlives_call? = !@into.nil?

    # Moves the object from a future into its Slot, and returns the status.
    def take_into(slot, future, error) = Native.send(@take, future, slot.place, error)

    def writing(keys) = Result.new(@take, @free, keys: keys, &@read)
    def failure(error) = @keys ? WrittenKeys.add(error, @keys) : error

    # A text, whose length is not needed.
    class Text < Result
      def take_into(slot, future, error) = Native.send(take, future, slot.place, nil, error)
    end

    # Two objects of one kind.
    class Pair < Result
      Slots = Struct.new(:one, :other) do
        def pointer = one.pointer && map(&:pointer)
        def free = each(&:free)
      end

      def slot = Slots.new(super, super)
      def take_into(slots, future, error) = Native.send(take, future, *slots.map(&:place), error)
    end

    NOTHING = new(:etcd_future_take) { nil }
    BOOL = new(:etcd_future_take_bool) { |bool| Native.bool_in(bool) }
    TEXT = Text.new(:etcd_future_take_string, :etcd_string_free) { |text| Native.text(text) }
    STRINGS = new(:etcd_future_take_strings, :etcd_strings_free) { |list| Member.strings(list) }
    REVISION = new(:etcd_future_take_revision) { |revision| Output.number(revision) }
    LEASE = new(:etcd_future_take_lease) { |id, ttl_ms| Lease.new(Output.number(id), Output.number(ttl_ms) / 1000).freeze }
    RESPONSE = new(:etcd_future_take_response, :etcd_response_free) { |response| Response.of(response) }
    MEMBERS = new(:etcd_future_take_members, :etcd_members_free) { |members| Member.list(members) }
    VERSION = new(:etcd_future_take_version, :etcd_server_version_free) { |version| ServerVersion.of(version) }
    KV_RESPONSE = new(:etcd_future_take_kv_response, :etcd_kv_response_free) { |response| KVResponse.new(response) if response }
    KV_VALUE = new(:etcd_future_take_kv_response, :etcd_kv_response_free) { |response| KVResponse.value_of(response) }
    KV_LIST = new(:etcd_future_take_kv_response, :etcd_kv_response_free) { |response| KeyList.found_in(response) }
    BATCH = new(:etcd_future_take_kv_events, :etcd_kv_events_free) { |events| Batch.new(events, false) }
    BATCH_WITH_PREV_KV = new(:etcd_future_take_kv_events, :etcd_kv_events_free) { |events| Batch.new(events, true) }
  end
  private_constant :Result
end
