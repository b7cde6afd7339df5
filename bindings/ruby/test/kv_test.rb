require "yaml"
require_relative "cluster"

class KVTest < V3Test
  def fill = %w[a b c].map { |name| kv.put(name, name.upcase).revision }
  def keys(**options) = kv.get("", prefix: true, **options).map(&:key)

  def test_any_bytes_come_back
    values = { "\0\xff" => (0..255).to_a.pack("C*").force_encoding("UTF-8"), "é" => "東京", "empty" => "" }
    values.map { |name, value| kv.put_async(name, value) }.each(&:value)
    assert_equal values, kv.get("", prefix: true).to_h
    assert_nil kv["missing"]
    assert_equal "東京", client(request_timeout: PATIENCE).kv["#{key}é"]
  end

  def test_a_large_response_can_be_stored
    values = (10..49).to_h { |number| ["key#{number}", "v" * 200] }
    kv.put_many(values)
    assert_includes kv.get("", prefix: true).to_yaml, "key: key49"
    assert_equal values, Marshal.load(Marshal.dump(kv.get("", prefix: true))).to_h
  end

  def test_options_of_a_get
    first, second, third = fill
    assert_equal %w[c b a], keys(sort: %i[value desc])
    assert_equal %w[b c], keys(after_key: "a", serializable: true)
    assert_equal %w[a], keys(revision: first)
    assert_equal %w[b], keys(mod_revisions: second...third)
    assert_equal %w[b c], keys(create_revisions: (second..))
    limited = kv.get("a", from_key: true, prefix: false, limit: 2)
    assert_equal [3, 1, true], [limited.count, limited.count { |found| found.key == "a" }, limited.more?]
  end

  def test_options_of_writes
    kv.put("a", "1", ttl: 600)
    lease = kv.get("a").first.lease
    kv.put("a", "2", ignore_lease: true)
    assert_equal ["a"], v3.leases.get(lease, keys: true).keys
    revision = kv.put("a", "", ignore_value: true).revision
    error = assert_raises(EtcdClient::ConditionFailed) { kv.delete("a", prev_revision: revision - 1) }
    assert_equal [kv.get("a").first, :not_applied], [error.kv, error.outcome]
    assert_equal "2", kv.delete("a", prev_revision: revision, prev_kv: true).value
  end

  def test_a_wrong_option_writes_nothing
    %i[lock lease prev_revision ttl].each { |name| assert_raises(TypeError) { kv.put("a", "1", name => nil) } }
    assert_raises(TypeError) { kv.transaction(lock: nil) { |txn| txn.put("a", "1") } }
    assert_raises(TypeError) { kv.put("a", "1", context: v3.session) }
    assert_raises(ArgumentError) { kv.put("a", "1", prefix: true) }
    [{ lease: 0 }, { prev_revision: 2**64 }, { prev_revision: -1 }].each do |options|
      assert_raises(EtcdClient::InvalidArgument) { kv.put("a", "1", **options) }
    end
    assert_raises(EtcdClient::InvalidArgument) { kv.transaction { |txn| txn.put("a", "1").if("a", :version, :>, 0) } }
    assert_raises(EtcdClient::InvalidArgument) { keys(mod_revisions: 0...1) }
    assert_empty keys
  end

  def test_transactions_nest_and_compare_ranges
    fill
    response = kv.transaction do |txn|
      txn.if("", :version, :==, 1, prefix: true).if("a", :version, :<, 2).if("a", :value, :!=, "x")
      txn.transaction { |inner| inner.if("a", :version, :>, 1, range_end: "c").else.delete("b", from_key: true) }
    end
    assert_equal [true, false, 2], [response.succeeded?, response.parts[0].succeeded?, response.parts[0].parts[0].count]
  end

  def test_a_response_says_who_has_sent_it
    response = kv.transaction { |txn| txn.put("a", "1") }
    status = v3.maintenance.status
    [response, response.parts.first].each do |part|
      assert_equal [status.cluster_id, status.member_id, status.raft_term], [part.cluster_id, part.member_id, part.raft_term]
    end
    assert_nil(kv.mirror("a") { |mirror| mirror.wait(timeout: PATIENCE).get("a").member_id })
  end

  def test_a_watch_starts_with_a_revision
    second = fill[1]
    assert_equal "b", kv.watch("", prefix: true, start_revision: second) { |watcher| watcher.next(timeout: PATIENCE).first.key }
  end

  def test_a_scan_shows_one_revision
    fill
    scan = kv.scan("", prefix: true, page_size: 1, timeout: PATIENCE)
    assert_equal "a", scan.first.key
    assert_equal(%w[a b c], scan.map { |found| kv.delete("c") && found.key })
  end

  def test_leases
    lease = v3.leases.grant(ttl: 599.5)
    assert_equal [600, lease], [lease.ttl, v3.leases.keep_alive(lease.id)]
    assert_includes v3.leases.list, lease.id
    error = assert_raises(EtcdClient::ApiError) { v3.leases.grant(ttl: 600, id: lease.id) }
    assert_equal [EtcdClient::Code::LEASE_EXISTS, 9], [error.code, error.grpc_code]
    v3.leases.revoke(lease)
    assert_raises(EtcdClient::LeaseNotFound) { v3.leases.get(lease) }
  end

  def test_the_request_timeout_limits_a_blocking_function
    silent = client("http://127.0.0.1:#{silent_server.addr[1]}", request_timeout: 0.05)
    patiently { assert_raises(EtcdClient::DeadlineExceeded) { silent.leases.list } }
  end

  def test_a_key_of_the_keys_api_is_kept_alive
    v3.set(key, "mine", ttl: 600)
    assert_raises(EtcdClient::CompareFailed) { v3.keep_alive(key, ttl: 6000, prev_value: "other", timeout: PATIENCE) }
    future = v3.keep_alive_async(key, ttl: 6000)
    eventually { v3.get(key).node.ttl > 600 }
    future.cancel
    assert_raises(EtcdClient::Canceled) { future.value }
  end
end
