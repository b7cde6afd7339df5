require_relative "cluster"

class STMTest < V3Test
  def test_threads_count_exactly
    threads = Array.new(4) { quiet_thread { Array.new(5) { kv.update("n") { |value| value.to_i.succ.to_s }.to_i } } }
    assert_equal [(1..20).to_a, "20"], [threads.flat_map(&:value).sort, kv["n"]]
  end

  def test_an_empty_value_is_not_a_missing_one_and_nil_deletes
    seen = []
    results = ["", "\0", nil, nil].map { |stored| kv.update("a") { |value| seen.push(value) && stored } }
    assert_equal [[nil, "", "\0", nil], ["", "\0", nil, nil]], [seen, results]
    assert_empty kv.get("a")
  end

  def test_a_key_keeps_its_lease_unless_it_gets_another
    first, second = Array.new(2) { v3.leases.grant(ttl: 600) }
    kv.put("a", "1", lease: first)
    kv.update("a") { "2" }
    assert_equal ["2", first.id], kv.get("a").first.to_h.values_at(:value, :lease)
    kv.transact { |stm| stm.put("a", "3", lease: second) }
    assert_equal(second.id, kv.transact { |stm| stm.get("a").lease })
  end

  def test_reads_see_one_revision_and_a_conflict_runs_the_block_again
    kv.transaction { |txn| txn.put("a", "1").put("b", "1") }
    seen = []
    result = kv.transact do |stm|
      first = stm["a"]
      kv.transaction { |txn| txn.put("a", "2").put("b", "2") } if seen.empty?
      seen << [first, stm["b"], Thread.current]
      stm["sum"] = first + stm["b"]
      stm.delete("a")
      [stm["a"], stm["sum"]]
    end
    assert_equal [["1", "1", Thread.current], ["2", "2", Thread.current]], seen
    assert_equal [[nil, "22"], { "b" => "2", "sum" => "22" }], [result, kv.get("", prefix: true).to_h]
  end

  def after_a_write
    kv.transact do |stm|
      stm["a"] = "1"
      yield stm
    end
  end

  def test_leaving_the_block_writes_nothing
    assert_equal(:left, after_a_write { break :left })
    assert_equal :thrown, catch(:out) { after_a_write { throw :out, :thrown } }
    assert_raises(StopIteration) { after_a_write { raise StopIteration } }
    assert_raises(Timeout::Error) { Timeout.timeout(0.02) { after_a_write { sleep } } }
    quiet_thread { after_a_write { Thread.exit } }.join
    assert_raises(TypeError) { kv.update("a") { 1 } }
    assert_nil kv["a"]
  end

  def test_the_failed_condition_of_another_call_is_not_a_conflict
    patiently { assert_raises(EtcdClient::ConditionFailed) { after_a_write { kv.put("b", "", prev_revision: 1) } } }
    assert_nil kv["a"]
  end

  def test_a_failure_that_the_block_rescues_still_writes_nothing
    [->(stm) { stm[""] }, ->(stm) { stm[""] = "1" }].each do |wrong|
      assert_raises(EtcdClient::InvalidArgument) do
        after_a_write { |stm| assert_includes assert_raises(EtcdClient::InvalidArgument) { wrong.call(stm) }.message, "key" }
      end
    end
    assert_nil kv["a"]
  end

  def test_a_lost_lock_writes_nothing
    lock = v3.lock("job")
    kv.update("a", lock: lock) { "1" }
    assert_raises(EtcdClient::LeaseLost) { kv.update("a", lock: lock) { kv.delete(lock.key) && "2" } }
    assert_raises(TypeError) { kv.update("a", lock: nil) { "3" } }
    assert_equal "1", kv["a"]
  end

  def test_one_deadline_covers_all_runs
    hasty = client(namespace: key, request_timeout: 0.1).kv
    [[kv, { timeout: 0.1 }], [hasty, {}]].each do |limited, options|
      patiently { assert_raises(EtcdClient::DeadlineExceeded) { limited.update("a", **options) { kv.put("a", "other") && "mine" } } }
    end
    refute_equal "mine", kv["a"]
  end

  def test_an_stm_ends_with_its_block
    leaked = after_a_write { |stm| break stm }
    assert_raises(EtcdClient::Closed) { leaked["a"] }
    assert_raises(EtcdClient::Closed) { leaked.delete("a") }
  end
end
