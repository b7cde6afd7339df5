require_relative "cluster"

class ArgumentsTest < ClusterTest
  NO_INDEX = [2**64, (2**64) + 3, -(2**64), -1, 2.0, 2.9, Float::NAN, Float::INFINITY, 2r].freeze
  NO_SECONDS = [18_446_744_073_709_552, 1e16, 3e16, -1e16, 10**400, Float::INFINITY, -Float::INFINITY, Float::NAN].freeze
  NO_NUMBER = ["2", [2], true, :two].freeze
  NO_STRING = [nil, 5, :text, { a: 1 }, ["/a"]].freeze
  NO_FLAG = [
    "disabled", :flase, 2, " ", " false", "true\r", '"true"', "true,", "true # why", "\uFEFFtrue", "\xFF", "no".encode(Encoding::UTF_16LE)
  ].freeze

  def assert_refused(kind, name, &call)
    error = assert_raises(kind, &call)
    assert error.message.start_with?("#{name}: "), error.message
  end

  def test_an_index_that_does_not_fit_writes_nothing
    client.set(key, "old")
    { EtcdClient::InvalidArgument => NO_INDEX, TypeError => [nil, *NO_NUMBER] }.each do |kind, indexes|
      indexes.each do |index|
        assert_refused(kind, "prev_index") { client.set(key, "new", prev_index: index) }
        assert_refused(kind, "prev_index") { client.delete(key, prev_index: index) }
        assert_refused(kind, "after_index") { client.watch(key, after_index: index) }
      end
    end
    assert_equal "old", client.get(key).node.value
  end

  def test_the_greatest_index_is_compared
    client.set(key, "old")
    error = assert_raises(EtcdClient::CompareFailed) { client.set(key, "new", prev_index: (2**64) - 1) }
    assert_includes error.api_cause, "18446744073709551615"
  end

  def test_a_time_that_does_not_fit_is_named
    { EtcdClient::InvalidArgument => NO_SECONDS, TypeError => NO_NUMBER }.each do |kind, times|
      times.each do |seconds|
        assert_refused(kind, "ttl") { client.set(key, "1", ttl: seconds) }
        assert_refused(kind, "ttl") { client.create_in_order(key, "1", ttl: seconds) }
        assert_refused(kind, "timeout") { client.set(key, "1", timeout: seconds) }
        assert_refused(kind, "timeout") { client.watch(key).next(timeout: seconds) }
        assert_refused(kind, "timeout") { EtcdClient::Context.new(timeout: seconds) }
      end
    end
    assert_raises(EtcdClient::KeyNotFound) { client.get(key) }
  end

  def test_any_kind_of_number_is_a_time
    [9_223_372_036_854_775, 9e15, 9000r / 7].each { |seconds| client.set(key, "1", timeout: seconds) }
    client.set(key, "1", ttl: 299r / 5)
    assert_equal 60, client.get(key).node.ttl
  end

  def test_what_is_no_string_writes_nothing
    client.set(key, "old")
    NO_STRING.each do |other|
      %i[set update].each { |write| assert_refused(TypeError, "value") { client.send(write, key, other) } }
      assert_refused(TypeError, "value") { client.create("#{key}-new", other) }
      assert_refused(TypeError, "value") { client.create_in_order("#{key}-new", other) }
      assert_refused(TypeError, "prev_value") { client.set(key, "new", prev_value: other) }
      assert_refused(TypeError, "prev_value") { client.delete(key, prev_value: other) }
    end
    assert_equal "old", client.get(key).node.value
    assert_raises(EtcdClient::KeyNotFound) { client.get("#{key}-new") }
  end

  def test_a_condition_without_a_value_writes_nothing
    client.set(key, "old", ttl: 600)
    { prev_value: "", prev_index: 0 }.each do |name, nothing|
      assert_refused(EtcdClient::InvalidArgument, name) { client.set(key, "new", name => nothing) }
      assert_refused(EtcdClient::InvalidArgument, name) { client.delete(key, name => nothing) }
    end
    [nil, 2, "", " true"].each { |other| assert_refused(TypeError, "prev_exist") { client.set(key, "new", prev_exist: other) } }
    assert_refused(EtcdClient::InvalidArgument, "prev_value") { client.keep_alive(key, ttl: 600, prev_value: "", timeout: 1) }
    assert_refused(TypeError, "range_end") { EtcdClient::Transaction.new.if(key, :version, :==, 0, range_end: nil) }
    assert_equal "old", client.get(key).node.value
  end

  def test_a_doubtful_flag_deletes_nothing
    kv = client(namespace: key).kv
    kv.put("a/1", "kept")
    client.set("#{key}/a", "kept")
    { EtcdClient::InvalidArgument => NO_FLAG, TypeError => [[], 0.0, Object.new] }.each do |kind, flags|
      flags.each do |flag|
        assert_refused(kind, "prefix") { kv.delete("a/", prefix: flag) }
        assert_refused(kind, "recursive") { client.delete(key, recursive: flag) }
        assert_refused(kind, "insecure_skip_verify") { client(ENDPOINTS, insecure_skip_verify: flag) }
      end
    end
    assert_equal %w[kept kept], [kv["a/1"], client.get("#{key}/a").node.value]
  end

  def test_the_words_for_true_and_false_are_flags
    kv = client(namespace: key).kv
    kv.put("a/1", "kept")
    ["false", "0", "No", "OFF", "", 0, :no].each do |word|
      %i[prefix from_key].each { |flag| kv.delete("a/", flag => word) }
      assert_predicate kv.transaction { |txn| txn.if("a/", :version, :==, 0, prefix: word) }, :succeeded?
    end
    ["true", "Yes", 1, :on].each { |word| assert_equal "kept", kv.get("a/", prefix: word).value }
  end

  def test_what_is_no_string_is_no_key
    NO_STRING.each do |other|
      assert_refused(TypeError, "key") { client.get(other) }
      assert_refused(TypeError, "key") { client.set(other, "1") }
      assert_refused(TypeError, "key") { client.create(other, "1") }
      assert_refused(TypeError, "key") { client.update(other, "1") }
      assert_refused(TypeError, "key") { client.watch(other) }
      assert_refused(TypeError, "directory") { client.create_in_order(other, "1") }
    end
    assert_refused(TypeError, "endpoint") { client.healthy?(5) }
  end

  # With a condition that does not hold: a test that fails must not delete all that others have.
  def test_what_is_no_string_is_no_key_to_delete
    NO_STRING.each { |other| assert_refused(TypeError, "key") { client.delete(other, recursive: true, prev_index: 1) } }
  end
end
