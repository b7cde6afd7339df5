require_relative "cluster"

class KVManyTest < V3Test
  KEYS = Array.new(300) { |number| format("key/%03d", number) }.freeze
  TOO_LARGE = ("v" * (3 << 20)).freeze

  def lists_of(error) = [error.written, error.maybe_written, error.not_written]

  def test_each_key_has_its_place
    revision = kv.put_many(KEYS.to_h { |name| [name, name.upcase] }).revision
    stored = kv.get("key/", prefix: true).kvs
    assert_equal [revision, KEYS.map(&:upcase)], [stored.last.mod_revision, stored.map(&:value)]
    assert_equal [nil, *stored.reverse, nil, stored.first], kv.get_many(["no", *KEYS.reverse, "no", KEYS.first].each)
    assert_equal [[], 0], [kv.get_many([]), kv.put_many({}).revision]
  end

  def test_any_bytes_come_back_and_the_later_value_stays
    kv.put_many_async([%w[é first], ["\0\xff".b, "\0"], ["empty", ""], ["é".b, "東京"]]).value
    assert_equal ["東京", "\0", ""], kv.get_many_async(["é", "\0\xff", "empty"]).value.map(&:value)
  end

  def test_options
    lease = v3.leases.grant(ttl: 600)
    first = kv.put_many({ "a" => "1" }, lease: lease, timeout: PATIENCE).revision
    kv.put_many({ "a" => "2", "b" => "2" })
    old, missing = kv.get_many(%w[a b], revision: first, serializable: true, timeout: PATIENCE)
    assert_equal ["1", lease.id, nil], [old.value, old.lease, missing]
    assert_equal ["", ""], kv.get_many(%w[a b], keys_only: true).map(&:value)
    v3.leases.revoke(lease)
  end

  def test_wrong_arguments_send_nothing
    ["ab", nil, ["a", 1]].each { |keys| assert_raises(TypeError) { kv.get_many(keys) } }
    ["ab", nil, %w[ab], [%w[a 1 2]]].each { |hash| assert_raises(TypeError) { kv.put_many(hash) } }
    assert_raises(ArgumentError) { kv.get_many(%w[a], prefix: true) }
    { TypeError => { "a" => "1", "b" => nil }, EtcdClient::InvalidArgument => { "a" => "1", "" => "2" } }.each do |kind, hash|
      assert_equal [[], [], hash.keys], lists_of(assert_raises(kind) { kv.put_many(hash) })
    end
    assert_equal [[], [], %w[a]], lists_of(assert_raises(ArgumentError) { kv.put_many({ "a" => "1" }, ttl: 60) })
    assert_empty kv.get("", prefix: true)
  end

  def test_an_error_divides_the_keys
    hash = KEYS.to_h { |name| [name, ""] }.merge("large" => TOO_LARGE, "last" => "")
    error = assert_raises(EtcdClient::Error) { kv.put_many(hash) }
    [error, Marshal.load(Marshal.dump(error)), assert_raises(EtcdClient::Error) { kv.put_many_async(hash).value }].each do |one|
      assert_equal [KEYS, [], %w[large last]], lists_of(one)
    end
    assert_equal KEYS.size, kv.get("", prefix: true).count
    v3.close
    assert_equal [[], [], %w[a]], lists_of(assert_raises(EtcdClient::Closed) { kv.put_many({ "a" => "" }) })
  end

  # The last case is that of a panic, after which the library knows only the outcome.
  def test_keys_that_may_have_been_written
    { [1, 1] => [%w[a], %w[b], %w[c]], [0, 0] => [[], %w[a b c], []] }.each do |counts, expected|
      error = EtcdClient::Error.new("no response")
      error.instance_variable_set(:@outcome, :maybe_applied)
      error.instance_variable_set(:@written_counts, counts)
      assert_equal expected, lists_of(EtcdClient::WrittenKeys.add(error, %w[a b c]))
    end
  end

  def test_the_client_says_where_the_calls_are
    assert_match "use client.kv.get_many", assert_raises(NoMethodError) { v3.get_many(KEYS) }.message
  end

  def test_the_hook_sees_one_call
    operations = []
    hooked = client(namespace: key, request_timeout: PATIENCE, after_call: ->(call) { operations << call.operation }).kv
    hooked.put_many(KEYS.zip(KEYS))
    assert_equal KEYS, hooked.get_many(KEYS).map(&:value)
    assert_equal %w[kv_put_many kv_get_many], operations
  end
end
