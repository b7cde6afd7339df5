require_relative "cluster"

class HabitsTest < V3Test
  def test_the_keys_api_has_its_own_name_beside_the_short_ones
    v3.keys.set(key, "1")
    assert_equal %w[1 2], [v3.get(key).node.value, v3.set_async(key, "2", prev_value: "1").value && v3.keys.get(key).node.value]
  end

  def test_a_method_of_kv_on_the_client_says_where_it_is
    assert_includes assert_raises(NoMethodError) { v3.put("a", "1") }.message, "client.kv.put"
    refute_includes assert_raises(NoMethodError) { v3.colour }.message, "client.kv"
    refute_respond_to v3, :put
  end

  def test_inspect_shows_the_endpoints_and_no_secret
    shown = client("http://ann:horse@127.0.0.1:1", username: "bob", password: "horse")
    assert_equal "#<EtcdClient::Client http://127.0.0.1:1>", shown.inspect
    shown.close
    assert_equal "#<EtcdClient::Client http://127.0.0.1:1 (closed)>", shown.inspect
    objects = [kv, v3.keys, v3.leases, v3.auth, v3.maintenance, v3.lock("job"), v3.session, kv.mirror("m/"), kv.watch("a"), v3.watch("/a")]
    objects.each { |object| assert_match(/\A#<EtcdClient::\w+( "[^"]*")?>\z/, object.inspect) }
  end

  def test_the_version_is_that_of_the_gem
    assert_equal Gem::Specification.load(File.expand_path("../libetcd_client.gemspec", __dir__)).version.to_s, EtcdClient::VERSION
  end

  def test_a_mirror_reads_like_a_hash
    %w[m/a m/empty other].zip(["1", "", "2"]) { |name, value| kv.put(name, value) }
    mirror = kv.mirror("m/").wait(:current)
    assert_equal [2, [%w[m/a 1], ["m/empty", ""]]], [mirror.size, mirror.each_pair.to_a]
    assert_equal [true, false], [mirror.key?("m/empty"), mirror.key?("m/b")]
    assert_equal([true, false, false, true], ["m/a", "m/b", "other", mirror.first].map { |item| mirror.include?(item) })
    assert_equal ["1", nil, "m/b!"], [mirror.fetch("m/a", "0"), mirror.fetch("m/b", nil), mirror.fetch("m/b") { |name| "#{name}!" }]
    assert_equal "m/b", assert_raises(KeyError) { mirror.fetch("m/b") }.key
    assert_raises(EtcdClient::InvalidArgument) { mirror["other"] }
  end

  def test_a_mirror_gives_values_of_any_size_and_bytes
    values = [0, 1024, 1025, 100_000, 3].to_h { |size| ["m/é\0#{size}", Random.bytes(size).force_encoding(Encoding::UTF_8)] }
    values.each { |name, value| kv.put(name, value) }
    mirror = kv.mirror("m/").wait(:current)
    assert_equal(values, values.to_h { |name, _| [name, mirror[name.dup.force_encoding(Encoding::US_ASCII)]] })
    v3.close
    assert_raises(EtcdClient::Closed) { mirror["m/a"] }
  end
end
